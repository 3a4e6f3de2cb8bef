package dev.pleach.verification.synctools;

import dev.pleach.build.manual.CodeBlocks;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Runs {@code rclone bisync} for each computer in turn, against one WebDAV server. */
final class RcloneBisync implements SyncTool {
  private final IsolatedHost host;
  private final String vendor;
  private final List<String> scripts = CodeBlocks.read(GUIDE, "rclone");
  private final Set<String> configured = new HashSet<>();
  private final Set<String> connected = new LinkedHashSet<>();

  /**
   * Starts the server.
   *
   * @param vendor {@code rclone} for a server that keeps modification times, or {@code other}
   */
  RcloneBisync(IsolatedHost host, String vendor) throws IOException {
    this.host = host;
    this.vendor = vendor;
    host.start("server", "exec rclone serve webdav Cloud --addr 127.0.0.1:8080");
    host.awaitPort(8080);
  }

  @Override
  public void connect(String computer) throws IOException {
    if (configured.add(computer)) {
      host.run(
          computer,
          "rclone config create cloud webdav url=http://127.0.0.1:8080 pacer_min_sleep=1ms vendor="
              + vendor);
      host.run(computer, scripts.get(0));
    }
    connected.add(computer);
  }

  @Override
  public void disconnect(String computer) {
    connected.remove(computer);
  }

  /** A run may fail if Pleach changes a file meanwhile. A later run must then succeed. */
  @Override
  public void transfer() throws IOException {
    for (String computer : connected) {
      host.tryRun(computer, scripts.get(1));
    }
  }
}
