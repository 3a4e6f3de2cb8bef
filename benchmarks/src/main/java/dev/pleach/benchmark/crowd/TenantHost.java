package dev.pleach.benchmark.crowd;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Runs a server with one private database for each user, in a separate process on loopback. All
 * methods block. Different devices may be used concurrently.
 */
interface TenantHost extends AutoCloseable {
  /** The number of documents of a new user. */
  int INITIAL_DOCUMENTS = 10;

  /** Starts the process with the existing data, and waits until the server answers. */
  void start() throws IOException;

  ProcessHandle process();

  /** Returns the folder that contains the databases. */
  Path data();

  /** Creates a user with a database and its documents, and returns the disconnected device. */
  Device signUp(String user);

  /** Reads the metrics, as Prometheus would. */
  void scrape();

  /** Stops the process cleanly, if the process runs. */
  void stop();

  @Override
  void close() throws IOException;

  /** The device of one user, which replicates in both directions while it is connected. */
  interface Device {
    /** Connects, and waits until nothing is left to replicate. */
    void connect();

    /** Inserts a document, and waits until the server has acknowledged the document. */
    void write();

    /** Closes the connection, if there is one. */
    void disconnect();
  }

  /** Returns a document of about 200 bytes. */
  static Document note(int number) {
    Random random = ThreadLocalRandom.current();
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 150; i++) {
      text.append(i % 6 == 5 ? ' ' : (char) ('a' + random.nextInt(26)));
    }
    return Document.of("_id", "n" + number)
        .with("text", text.toString())
        .with("done", false)
        .with("rank", random.nextInt(1_000));
  }
}
