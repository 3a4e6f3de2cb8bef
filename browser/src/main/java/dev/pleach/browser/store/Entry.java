package dev.pleach.browser.store;

/**
 * A key with its value, or with a tombstone.
 *
 * @param value the value, or an empty array for a tombstone
 * @param freed {@link #NOT_A_TOMBSTONE} for a value; for a tombstone, the bytes that the previous
 *     value occupies in segments, or 0 if there is no such value
 */
@SuppressWarnings(
    "ArrayRecordComponent") // only carries data to and from disk, and is never compared
record Entry(byte[] key, byte[] value, int freed) {
  private static final int NOT_A_TOMBSTONE = -1;
  private static final byte[] EMPTY = {};

  static Entry value(byte[] key, byte[] value) {
    return new Entry(key, value, NOT_A_TOMBSTONE);
  }

  static Entry tombstone(byte[] key, int freed) {
    return new Entry(key, EMPTY, freed);
  }

  boolean isTombstone() {
    return freed != NOT_A_TOMBSTONE;
  }

  /** Returns an upper bound of the entry's size on disk. */
  int bytes() {
    return EntryBuffer.HEADER_BYTES + key.length + value.length;
  }
}
