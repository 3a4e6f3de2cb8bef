package dev.pleach.browser.store;

import java.util.Arrays;
import java.util.List;

/**
 * Compares and searches keys. Keys are ordered lexicographically by their unsigned bytes, so a
 * prefix precedes the longer key.
 */
final class Keys {
  static final byte[] LEAST = {};

  private Keys() {}

  static int compare(byte[] a, byte[] b) {
    int at = Arrays.mismatch(a, b);
    if (at < 0) {
      return 0;
    }
    return at == a.length || at == b.length ? a.length - b.length : (a[at] & 0xff) - (b[at] & 0xff);
  }

  static boolean startsWith(byte[] key, byte[] prefix) {
    return commonPrefixLength(key, prefix) == prefix.length;
  }

  /** Returns the length of the common prefix of two keys. */
  static int commonPrefixLength(byte[] a, byte[] b) {
    int at = Arrays.mismatch(a, b);
    return at < 0 ? a.length : at;
  }

  /**
   * Returns the index of the first entry in a sorted list whose key is not less than the given key.
   */
  static int ceiling(List<Entry> entries, byte[] key) {
    int low = 0;
    int high = entries.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(entries.get(middle).key(), key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns the index of the last entry in a sorted list whose key is not greater than the given
   * key, or -1 if there is none.
   */
  static int floor(List<Entry> entries, byte[] key) {
    int at = ceiling(entries, key);
    return at < entries.size() && Arrays.equals(entries.get(at).key(), key) ? at : at - 1;
  }
}
