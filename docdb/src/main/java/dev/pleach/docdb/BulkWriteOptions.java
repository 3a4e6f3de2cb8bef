package dev.pleach.docdb;

/**
 * How {@link Collection#bulkWrite} makes its writes.
 *
 * @param isOrdered whether each begins once the one before it is done, and none after a failure;
 *     else many are made at once, which is faster, and one that fails keeps no other back
 * @param isAtomic whether all are one transaction, as of {@link Database#commit}; they are in order
 *     then
 */
public record BulkWriteOptions(boolean isOrdered, boolean isAtomic) {
  /** Options under which what was written before a failure stays. */
  public BulkWriteOptions(boolean isOrdered) {
    this(isOrdered, false);
  }

  /** Returns the options under which all writes are made or none, here and for peers. */
  public static BulkWriteOptions atomic() {
    return new BulkWriteOptions(true, true);
  }

  /** Returns the options under which writes are made in order. */
  public static BulkWriteOptions defaults() {
    return new BulkWriteOptions(true);
  }

  /** Returns the options under which writes are made in any order. */
  public static BulkWriteOptions unordered() {
    return new BulkWriteOptions(false);
  }
}
