package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;

/**
 * The options that control the ordering and atomicity of {@link Collection#bulkWrite}.
 *
 * @param isOrdered if true, each write starts after the previous write has completed, and the first
 *     failure stops the remaining writes; if false, many writes run at once, which is faster, and a
 *     failure does not affect the other writes
 * @param isAtomic whether all writes form one {@linkplain Database#runInTransaction transaction};
 *     atomic writes are always ordered
 */
public record BulkWriteOptions(boolean isOrdered, boolean isAtomic) {
  /**
   * Creates non-atomic options, with which writes that completed before a failure remain in effect.
   */
  public BulkWriteOptions(boolean isOrdered) {
    this(isOrdered, false);
  }

  /**
   * Returns options with which either all writes take effect or none does, both locally and on
   * peers.
   */
  @CheckReturnValue
  public static BulkWriteOptions atomic() {
    return new BulkWriteOptions(true, true);
  }

  /** Returns the default options, with which the writes run in order and are not atomic. */
  @CheckReturnValue
  public static BulkWriteOptions defaults() {
    return new BulkWriteOptions(true);
  }

  /** Returns options with which the writes may run in any order. */
  @CheckReturnValue
  public static BulkWriteOptions unordered() {
    return new BulkWriteOptions(false);
  }
}
