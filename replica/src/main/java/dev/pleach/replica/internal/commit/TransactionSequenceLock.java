package dev.pleach.replica.internal.commit;

/**
 * A sequence lock that lets readers detect whether a transaction became visible during a read.
 * Counts the batches that make transactions visible. Written on the engine thread, and may be read
 * from any thread.
 */
public final class TransactionSequenceLock {
  private int depth;
  private long completed;
  private volatile long sequence;

  TransactionSequenceLock() {}

  void begin() {
    depth++;
    sequence = -1;
  }

  void end() {
    if (--depth == 0) {
      sequence = ++completed;
    }
  }

  /** Returns the number of written batches, or -1 while a batch is being written. */
  public long get() {
    return sequence;
  }
}
