package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Backports;
import dev.pleach.dag.Value;
import java.util.Arrays;

/**
 * A range of index keys, from a first key up to and including all keys with a given prefix. Both
 * bounds consist of {@link OrderedKey} parts.
 *
 * @param from the first key in the range
 * @param to the prefix of the last keys in the range
 */
@SuppressWarnings(
    "ArrayRecordComponent") // The arrays are only passed to the reader, and ranges are never
// compared.
public record KeyRange(byte[] from, byte[] to) {
  /** Returns the range of all keys that have the given prefix. */
  public static KeyRange of(byte[] prefix) {
    return new KeyRange(prefix, prefix);
  }

  /** Returns a range that contains every value for which a comparison can be true. */
  public static KeyRange of(Comparison comparison, Value operand) {
    byte[] part = OrderedKey.of(operand);
    byte[] bracket = OrderedKey.bracketOf(operand);
    return switch (comparison) {
      case EQ -> new KeyRange(part, part);
      case GT, GTE -> new KeyRange(part, bracket);
      case LT, LTE -> new KeyRange(bracket, part);
    };
  }

  /** Returns this range with a prefix prepended to both bounds. */
  public KeyRange withPrefix(byte[] prefix) {
    return new KeyRange(OrderedKey.join(prefix, from), OrderedKey.join(prefix, to));
  }

  /**
   * Returns the intersection of two ranges. The intersection is empty if its start lies after its
   * end.
   */
  public KeyRange intersect(KeyRange other) {
    byte[] first = Backports.compareUnsigned(from, other.from) >= 0 ? from : other.from;
    // An end that is a prefix of another end covers more keys.
    boolean endsLater = isAfter(to, other.to) || Backports.mismatch(to, other.to) == to.length;
    return new KeyRange(first, endsLater ? other.to : to);
  }

  public boolean isPoint() {
    return Arrays.equals(from, to);
  }

  /** Returns true if a key sorts after the end of this range. */
  public boolean endsBefore(byte[] key) {
    return isAfter(key, to);
  }

  private static boolean isAfter(byte[] key, byte[] end) {
    int shared = Backports.mismatch(key, end);
    return shared >= 0 && shared < end.length && Backports.compareUnsigned(key, end) > 0;
  }
}
