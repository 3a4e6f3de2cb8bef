package files;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a Mosquitto broker on a free loopback port, for the tests of one class. */
final class Mosquitto implements BeforeAllCallback, AfterAllCallback {
  private Path program;
  private int port;
  private Process process;

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    Optional<Path> found =
        Stream.concat(
                Stream.of(System.getenv("PATH").split(File.pathSeparator)), Stream.of("/usr/sbin"))
            .map(folder -> Path.of(folder, "mosquitto"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(found.isPresent(), "mosquitto is not installed");
    program = found.get();
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = probe.getLocalPort();
    }
    start();
  }

  @Override
  public void afterAll(ExtensionContext context) throws InterruptedException {
    if (process != null) {
      kill();
    }
  }

  String uri() {
    return "tcp://127.0.0.1:" + port;
  }

  /** Starts the broker, and waits until the broker listens. */
  void start() throws IOException {
    Path config = Files.createTempFile("mosquitto", ".conf");
    Files.write(
        config,
        List.of(
            "listener " + port + " 127.0.0.1",
            "allow_anonymous true",
            "set_tcp_nodelay true",
            "connection_messages false"));
    process = new ProcessBuilder(program.toString(), "-c", config.toString()).start();
    boolean isRunning = process.errorReader().lines().anyMatch(line -> line.endsWith(" running"));
    Files.delete(config);
    if (!isRunning) {
      throw new IOException("mosquitto did not start on port " + port);
    }
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
