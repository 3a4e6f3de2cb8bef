package dev.pleach.benchmark.scenario;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;

/**
 * Updates one document repeatedly on a background thread, waits for each write, and records the
 * slowest write.
 */
final class BackgroundWriter implements AutoCloseable {
  private static final int PAUSE_MILLIS = 20;

  private final Collection collection;
  private final String id;
  private final Thread thread;
  private volatile boolean isClosed;
  private volatile long writeStartNanos = System.nanoTime();
  private volatile long slowestNanos;
  private volatile int count;

  /**
   * Starts the writer thread.
   *
   * @param id the id of the document that is created for the writes
   */
  BackgroundWriter(Collection collection, String id) {
    this.collection = collection;
    this.id = id;
    collection.insertOne(Document.of("_id", id).with("own", 0));
    thread = new Thread(this::write, "writer");
    thread.setDaemon(true);
    thread.start();
  }

  private void write() {
    while (!isClosed) {
      writeStartNanos = System.nanoTime();
      collection.updateOne(Filter.eq("_id", id), Update.inc("own", 1));
      slowestNanos = Math.max(slowestNanos, System.nanoTime() - writeStartNanos);
      count++;
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /**
   * Returns a summary of the number of writes and the time of the slowest write, and resets both
   * values.
   */
  String summarizeAndReset() {
    double millis =
        Math.max(slowestNanos, isClosed ? 0 : System.nanoTime() - writeStartNanos) / 1e6;
    String text = String.format("%d local writes %.0f ms", count, millis);
    slowestNanos = 0;
    count = 0;
    return text;
  }

  @Override
  public void close() throws InterruptedException {
    isClosed = true;
    thread.join();
  }
}
