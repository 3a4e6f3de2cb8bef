package dev.pleach.replica.internal.commit;

/** Counts the batches that show transactions. Written on the engine's lane, read by any thread. */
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

  /** Returns how many were written, or -1 while one is. */
  public long get() {
    return stamp;
  }
}
