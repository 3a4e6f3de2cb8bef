package dev.pleach.crdt;

import dev.pleach.dag.Digest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Generates the keys that order sibling nodes in a tree, using fractional indexing. Keys are
 * compared as unsigned bytes, and there is always another key between any two keys.
 *
 * <p>A key consists of a four-byte number, a fraction, and two bytes derived from the node id. The
 * last two bytes give different keys to two nodes that are inserted concurrently into the same gap.
 * A node inserted at either end takes the next number, so keys stay short there. Between two nodes,
 * the fraction grows by one bit each time the gap is halved.
 */
final class SiblingKey {
  private static final int NUMBER_BYTES = 4;

  /** The number of the first node, which leaves equally many numbers before and after it. */
  private static final long MIDDLE = 1L << 31;

  private SiblingKey() {}

  /**
   * Returns a key between two other keys.
   *
   * @param before the lower key, or null for the start
   * @param after the upper key, which is greater than {@code before}, or null for the end
   * @param id the id of the node that gets the key
   */
  static byte[] between(byte @Nullable [] before, byte @Nullable [] after, String id) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    if (before == null || after == null) {
      long number =
          before != null ? number(before) + 1 : after != null ? number(after) - 1 : MIDDLE;
      if (number >= 0 && number < 2 * MIDDLE) {
        for (int shift = 24; shift >= 0; shift -= 8) {
          key.write((int) (number >>> shift));
        }
        return withIdSuffix(key, id);
      }
    }
    byte[] lower = before == null ? new byte[0] : before;
    byte[] upper = after == null ? new byte[0] : after;
    for (int i = 0; ; i++) {
      int low = i < lower.length ? lower[i] & 0xff : 0;
      int high = i < upper.length ? upper[i] & 0xff : 256;
      if (high - low > 1) {
        key.write((low + high) / 2);
        return withIdSuffix(key, id);
      }
      key.write(low);
      if (high != low) {
        upper = new byte[0]; // any suffix is below the upper bound
      }
    }
  }

  private static long number(byte[] key) {
    long number = 0;
    for (int i = 0; i < NUMBER_BYTES; i++) {
      number = number << 8 | (i < key.length ? key[i] & 0xff : 0);
    }
    return number;
  }

  private static byte[] withIdSuffix(ByteArrayOutputStream key, String id) {
    byte[] idHash = Digest.sha256(id.getBytes(StandardCharsets.UTF_8)).bytes();
    key.write(idHash[0]);
    key.write(idHash[1] | 1); // there might be no free key before a key that ends in 0
    return key.toByteArray();
  }
}
