package dev.pleach.dag.sketch.internal;

/**
 * Maps an item to the indexes of the symbols that contain the item. An item belongs to symbol i
 * with probability 1/(1 + i/2), as determined by the item's hash H. The mapping uses only IEEE-754
 * multiplication, division, square root and rounding up on doubles, so every runtime computes the
 * same indexes. Changing any step changes the wire format.
 *
 * <pre>
 * i = 0; z = H or 1
 * next:  z = z * 0xda942042e4dd58b5 mod 2^64;  u = ((z >>> 11) + 1) * 2^-53
 *        i = i + max(1, ceil((i + 1.5) * (1 / sqrt(u) - 1)))
 * </pre>
 *
 * <p>The maximum matters once in 2^53 steps, when u is exactly 1. Without the maximum, an item
 * would be added to the same symbol twice.
 */
final class IndexMapping {
  /** The exclusive upper bound of symbol indexes. */
  static final int INDEX_END = Integer.MAX_VALUE;

  private static final long MULTIPLIER = 0xda942042e4dd58b5L;
  private static final double UNIT = 0x1p-53;

  private IndexMapping() {}

  static long start(long hash) {
    return hash | 1;
  }

  static long step(long state) {
    return state * MULTIPLIER;
  }

  /** Returns the index after {@code index}. The caller must already have stepped {@code state}. */
  static int nextIndex(int index, long state) {
    double next = nextIndex((double) index, state);
    return next < INDEX_END ? (int) next : INDEX_END;
  }

  /**
   * Returns the index after {@code index}, with integers represented as doubles and without an
   * upper bound. A caller that iterates over many indexes thus avoids the conversions between int
   * and double, which would make each step wait for the previous step.
   */
  static double nextIndex(double index, long state) {
    double u = ((state >>> 11) + 1) * UNIT;
    double gap = Math.ceil((index + 1.5) * (1 / Math.sqrt(u) - 1));
    return index + (gap < 1 ? 1 : gap);
  }
}
