package dev.pleach.node.chaos;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** A PostgreSQL server that keeps its port and its data across restarts. */
final class PostgresProcess implements AutoCloseable {
  private final Path data;
  private final int port = Processes.freePort();
  private Optional<EmbeddedPostgres> server = Optional.empty();

  PostgresProcess(Path data) {
    this.data = data;
  }

  /** Returns the value for a node's option {@code --store}. */
  String store() {
    return "postgres,url=jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres";
  }

  void start() throws IOException {
    server =
        Optional.of(
            EmbeddedPostgres.builder()
                .setServerConfig("fsync", "on") // The library turns both settings off.
                .setServerConfig("synchronous_commit", "on")
                .setPort(port)
                .setDataDirectory(data)
                .setCleanDataDirectory(false)
                .setPGStartupWait(Duration.ofMinutes(2))
                .start());
  }

  /** Performs a fast shutdown, which aborts the open transactions. */
  void stop() throws IOException {
    ProcessHandle process = process();
    close();
    process.onExit().join();
  }

  /** Performs an immediate shutdown, after which the server must replay its write-ahead log. */
  void crash() throws IOException, InterruptedException {
    ProcessHandle process = process();
    Processes.signal("QUIT", process.pid());
    process.onExit().join();
    close(); // The library releases its lock, and logs that the server has already stopped.
  }

  private ProcessHandle process() throws IOException {
    String pid = Files.readAllLines(data.resolve("postmaster.pid")).get(0);
    return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
  }

  @Override
  public void close() throws IOException {
    if (server.isPresent()) {
      server.get().close();
    }
  }
}
