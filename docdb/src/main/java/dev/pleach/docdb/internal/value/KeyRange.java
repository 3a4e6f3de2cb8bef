package dev.pleach.docdb.internal.value;

import dev.pleach.dag.internal.Backports;
import java.util.Arrays;

/**
 * A range of index keys, which consist of {@link OrderedKey} parts.
 *
 * @param from the inclusive lower bound
 * @param below the exclusive upper bound
 */
@SuppressWarnings("ArrayRecordComponent") // Nobody modifies the arrays or calls equals.
public record KeyRange(byte[] from, byte[] below) {
  /** Returns the range of all keys that have the given prefix. */
  public static KeyRange of(byte[] prefix) {
    return new KeyRange(prefix, OrderedKey.afterPrefix(prefix));
  }

  /** Returns this range with a prefix prepended to both bounds. */
  public KeyRange withPrefix(byte[] prefix) {
    return new KeyRange(OrderedKey.join(prefix, from), OrderedKey.join(prefix, below));
  }

  public boolean isEmpty() {
    return endsBefore(from);
  }

  /** Returns true if {@code from} is a complete part, and the only part in this range. */
  public boolean isPoint() {
    return (from[from.length - 1] == 0 || OrderedKey.isTruncated(from))
        && Arrays.equals(below, OrderedKey.afterPrefix(from));
  }

  /** Returns true if a key sorts after the end of this range. */
  public boolean endsBefore(byte[] key) {
    return Backports.compareUnsigned(key, below) >= 0;
  }
}
