package dev.pleach.adapter.rocksdb;

import java.util.Arrays;

/**
 * A half-open range of keys.
 *
 * @param from the inclusive lower bound
 * @param below the exclusive upper bound, or empty if the range has no upper bound
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record KeyRange(byte[] from, byte[] below) {

  /** Returns the range of keys that begin with the prefix and are not less than {@code from}. */
  static KeyRange within(byte[] prefix, byte[] from) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xff) {
      length--;
    }
    byte[] below = Arrays.copyOf(prefix, length);
    if (length > 0) {
      below[length - 1]++;
    }
    return new KeyRange(from, below);
  }
}
