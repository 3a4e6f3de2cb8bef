package dev.pleach.crdt.internal.container;

import java.math.BigDecimal;
import java.util.Arrays;

/**
 * A growable list of decimals. A decimal with at most 16 digits and a small scale takes 8 bytes,
 * instead of 44 bytes as an object.
 */
final class DecimalList {
  private static final int DIGITS_MAX = 16;
  private static final BigDecimal[] NONE = {};

  /** The unscaled value of each decimal in the upper 56 bits, and the scale in the lowest byte. */
  private long[] encoded = new long[2];

  /** The decimals that cannot be encoded, by index. All other elements are null. */
  private BigDecimal[] large = NONE;

  private int size;

  DecimalList copy() {
    DecimalList copy = new DecimalList();
    copy.encoded = encoded.clone();
    copy.large = large.clone();
    copy.size = size;
    return copy;
  }

  void add(BigDecimal value) {
    if (size == encoded.length) {
      encoded = Arrays.copyOf(encoded, size + Math.max(2, size / 2));
    }
    int scale = value.scale();
    if (scale == (byte) scale && value.precision() <= DIGITS_MAX) {
      encoded[size] = (value.scaleByPowerOfTen(scale).longValue() << Byte.SIZE) | (scale & 0xff);
    } else {
      if (size >= large.length) {
        large = Arrays.copyOf(large, encoded.length);
      }
      large[size] = value;
    }
    size++;
  }

  /** Returns a decimal that equals the added decimal, also in its scale. */
  BigDecimal get(int index) {
    if (index < large.length && large[index] != null) {
      return large[index];
    }
    return BigDecimal.valueOf(encoded[index] >> Byte.SIZE, (byte) encoded[index]);
  }
}
