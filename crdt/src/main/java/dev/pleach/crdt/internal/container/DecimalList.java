package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.LongList;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A growable list of decimals. A decimal with at most 16 digits and a small scale takes 8 bytes,
 * instead of 44 bytes as an object.
 */
final class DecimalList {
  private static final int DIGITS_MAX = 16;

  /** The scale that marks a decimal in {@link #large}. The upper bits are then its index there. */
  private static final byte LARGE = Byte.MIN_VALUE;

  /** The unscaled value of each decimal in the upper 56 bits, and the scale in the lowest byte. */
  private LongList encoded = new LongList();

  /**
   * For each other decimal, its scale and its number of bytes in one number, followed by the bytes
   * of its unscaled value.
   */
  private LongList large = new LongList();

  DecimalList copy() {
    DecimalList copy = new DecimalList();
    copy.encoded = encoded.copy();
    copy.large = large.copy();
    return copy;
  }

  void add(BigDecimal value) {
    int scale = value.scale();
    if (scale == (byte) scale && scale != LARGE && value.precision() <= DIGITS_MAX) {
      encoded.add((value.scaleByPowerOfTen(scale).longValue() << Byte.SIZE) | (scale & 0xff));
      return;
    }
    encoded.add(((long) large.size() << Byte.SIZE) | (LARGE & 0xff));
    byte[] unscaled = value.unscaledValue().toByteArray();
    large.add(((long) scale << Integer.SIZE) | unscaled.length);
    ByteBuffer words = ByteBuffer.wrap(Arrays.copyOf(unscaled, unscaled.length + Long.BYTES));
    while (words.position() < unscaled.length) {
      large.add(words.getLong());
    }
  }

  /** Returns a decimal that equals the added decimal, also in its scale. */
  BigDecimal get(int index) {
    long number = encoded.get(index);
    if ((byte) number != LARGE) {
      return BigDecimal.valueOf(number >> Byte.SIZE, (byte) number);
    }
    int at = (int) (number >> Byte.SIZE);
    long header = large.get(at);
    ByteBuffer words = ByteBuffer.allocate((int) header + Long.BYTES);
    while (words.position() < (int) header) {
      words.putLong(large.get(++at));
    }
    return new BigDecimal(
        new BigInteger(Arrays.copyOf(words.array(), (int) header)), (int) (header >> Integer.SIZE));
  }

  void transfer(StateCodec codec) {
    encoded.transfer(codec);
    large.transfer(codec);
  }
}
