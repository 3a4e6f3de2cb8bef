package dev.pleach.replica.internal.commit;

/**
 * A sequence lock that lets readers detect whether a transaction became visible during a read.
 * Counts the batches that make transactions visible. Written on the engine thread, and may be read
 * from any thread.
 */
public final class TransactionStamp {
  private int open;
  private long ended;
  private volatile long stamp;

  TransactionStamp() {}

  void begin() {
    open++;
    stamp = -1;
  }

  void end() {
    if (--open == 0) {
      stamp = ++ended;
    }
  }

  /** Returns the number of written batches, or -1 while a batch is being written. */
  public long get() {
    return stamp;
  }
}
