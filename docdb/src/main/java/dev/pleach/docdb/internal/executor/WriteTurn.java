package dev.pleach.docdb.internal.executor;

/** The position of a running write among the writes of its thread. Thread-safe. */
public interface WriteTurn {
  /** The turn of a write that is not concurrent with an earlier or later write of its thread. */
  WriteTurn EXCLUSIVE = new WriteTurn() {};

  /** Returns true if the store may still lack an earlier write to a document of this write. */
  default boolean followsUncommittedWrite() {
    return false;
  }

  /**
   * Returns true if all earlier writes have been applied or have ended. Otherwise the write must
   * end without changing anything, and is started again later.
   */
  default boolean tryAcquire() {
    return true;
  }

  /** Reports that the last edit has been applied, so the next write may join the same commit. */
  default void release() {}
}
