package dev.pleach.adapter.jdbc;

import static org.junit.jupiter.api.Assumptions.abort;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Runs an embedded PostgreSQL server for the tests on loopback. The server stops when the test
 * process ends.
 */
final class PostgresServer {
  private PostgresServer() {}

  /**
   * Starts the server on first use. Tests are skipped if no server can be started on the platform.
   */
  private static final class Shared {
    static final String URL = start();

    private static String start() {
      try {
        return start(Map.of("fsync", "on")).getJdbcUrl("postgres", "postgres");
      } catch (IOException | RuntimeException e) {
        String reason = "no PostgreSQL server can be started: " + e;
        System.err.println("Tests of the store in PostgreSQL are skipped: " + reason);
        return reason;
      }
    }

    private static EmbeddedPostgres start(Map<String, String> settings) throws IOException {
      EmbeddedPostgres.Builder builder = EmbeddedPostgres.builder();
      settings.forEach(builder::setServerConfig);
      return builder.start();
    }
  }

  static String url() {
    return Shared.URL.startsWith("jdbc:") ? Shared.URL : abort(Shared.URL);
  }

  /**
   * Opens the store for a test directory. The server URL is recorded in the directory, so that
   * other processes can open the same store.
   */
  static JdbcStore open(Path directory) {
    try {
      Path urlFile = directory.resolve("url");
      if (!Files.exists(urlFile)) {
        Files.writeString(urlFile, url());
      }
      String schema = "s" + directory.getFileName().toString().replaceAll("[^0-9a-z]", "_");
      return JdbcStore.open(Files.readString(urlFile), schema);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
