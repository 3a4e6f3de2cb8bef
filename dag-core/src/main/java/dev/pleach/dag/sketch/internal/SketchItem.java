package dev.pleach.dag.sketch.internal;

/**
 * An item of a sketched set, whose 16 or 20 bytes are stored as big-endian words. Items are
 * comparable, so that items that an untrusted peer crafted to collide in a hash table are found in
 * logarithmic instead of linear time.
 *
 * @param first bytes 0 to 7
 * @param second bytes 8 to 15
 * @param third bytes 16 to 19; 0 if items have 16 bytes
 */
public record SketchItem(long first, long second, int third) implements Comparable<SketchItem> {
  /** Returns an item of 16 bytes. */
  public static SketchItem of(long first, long second) {
    return new SketchItem(first, second, 0);
  }

  @Override
  public int compareTo(SketchItem other) {
    int byFirst = Long.compareUnsigned(first, other.first);
    int bySecond = byFirst != 0 ? byFirst : Long.compareUnsigned(second, other.second);
    return bySecond != 0 ? bySecond : Integer.compareUnsigned(third, other.third);
  }
}
