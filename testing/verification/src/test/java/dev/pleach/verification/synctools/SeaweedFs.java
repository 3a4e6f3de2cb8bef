package dev.pleach.verification.synctools;

import dev.pleach.build.manual.CodeBlocks;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs one SeaweedFS server without telemetry. Each computer has an S3 gateway of its own, so that
 * one computer can lose its connection.
 */
final class SeaweedFs implements SyncTool {
  private static final int S3_PORT = 8333;

  private final IsolatedHost host;
  private final String address = CodeBlocks.lines(GUIDE, "SeaweedFS").get(0);
  private final Map<String, Process> gateways = new HashMap<>();

  SeaweedFs(IsolatedHost host) throws IOException {
    this.host = host;
    host.start(
        "server",
        "exec weed server -dir Cloud -ip 127.0.0.1 -ip.bind 127.0.0.1 -master.telemetry=false"
            + " -master.volumeSizeLimitMB=64 -volume.max=20 -filer");
    host.awaitPort(8888);
    host.run("server", "echo s3.bucket.create -name my-bucket | weed shell -master 127.0.0.1:9333");
  }

  private static int port(String computer) {
    return S3_PORT + COMPUTERS.indexOf(computer);
  }

  /** The server stands for another computer, although the gateway listens on loopback. */
  @Override
  public String address(String computer) {
    return address.replace(":" + S3_PORT, ":" + port(computer)) + "&saved=written";
  }

  @Override
  public boolean isBucket() {
    return true;
  }

  @Override
  public void connect(String computer) throws IOException {
    String command =
        "exec weed s3 -filer 127.0.0.1:8888 -ip.bind 127.0.0.1 -port.iceberg 0"
            + " -localSocket s3.sock -port ";
    gateways.put(computer, host.start(computer, command + port(computer)));
    host.awaitPort(port(computer));
    host.run(
        computer,
        "rclone config create bucket s3 provider=SeaweedFS env_auth=true endpoint=http://127.0.0.1:"
            + port(computer));
  }

  @Override
  public void disconnect(String computer) {
    IsolatedHost.kill(gateways.remove(computer));
  }

  @Override
  public String location() {
    return "bucket:my-bucket/notes";
  }
}
