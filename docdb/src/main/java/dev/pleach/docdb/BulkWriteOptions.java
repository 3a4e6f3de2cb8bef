package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;

/** The options that control the ordering and atomicity of {@link Collection#bulkWrite}. */
public sealed interface BulkWriteOptions permits BulkWriteMode {
  /**
   * Returns the default options. Each write starts after the previous write has completed. The
   * first failure stops the remaining writes, and the completed writes remain in effect.
   */
  @CheckReturnValue
  static BulkWriteOptions defaults() {
    return BulkWriteMode.ORDERED;
  }

  /**
   * Returns options with which many writes run at once, in any order. That is faster, and a failure
   * does not affect the other writes.
   */
  @CheckReturnValue
  static BulkWriteOptions unordered() {
    return BulkWriteMode.UNORDERED;
  }

  /**
   * Returns options with which the writes run in order in one {@linkplain Database#runInTransaction
   * transaction}. Either all writes take effect or none does, both locally and on peers.
   */
  @CheckReturnValue
  static BulkWriteOptions atomic() {
    return BulkWriteMode.ATOMIC;
  }

  /** Returns true unless these options are {@link #unordered}. */
  boolean isOrdered();

  /** Returns true if these options are {@link #atomic}. */
  boolean isAtomic();
}
