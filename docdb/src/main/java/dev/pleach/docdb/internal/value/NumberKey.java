package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes numbers of all types as bytes that sort by numeric value.
 *
 * <p>The encoding starts with the greatest 64-bit float that does not exceed the number, with the
 * sign bit inverted (all bits, if the float is negative). The whole remainder above that float
 * follows (2 bytes). If these bytes are exact, their trailing zeros are omitted. Otherwise the
 * decimal exponent (4 bytes), the digits and a terminator follow, all inverted if the number is
 * negative.
 */
final class NumberKey {
  private static final int HEAD_BYTES = Long.BYTES + Short.BYTES;
  private static final long EXACT_DOUBLE_MAX = 1L << 53;
  private static final BigDecimal REMAINDER_MAX = BigDecimal.valueOf(0x7fff);

  private NumberKey() {}

  static byte[] of(Value value) {
    if (value instanceof Value.Float64 number) {
      return trim(head(number.value(), 0));
    }
    if (value instanceof Value.Int number
        && number.isInt64()
        && number.int64() > -EXACT_DOUBLE_MAX
        && number.int64() < EXACT_DOUBLE_MAX) {
      return trim(head((double) number.int64(), 0));
    }
    BigDecimal exact = TypedValue.number(value).orElseThrow();
    double floor = floor(exact);
    if (Double.isInfinite(floor)) {
      return OrderedKey.join(head(floor, 0), digits(exact));
    }
    BigDecimal remainder = exact.subtract(new BigDecimal(floor));
    int whole = remainder.min(REMAINDER_MAX).intValue();
    return remainder.compareTo(BigDecimal.valueOf(whole)) == 0
        ? trim(head(floor, whole))
        : OrderedKey.join(head(floor, whole), digits(exact));
  }

  /** Returns the greatest 64-bit float that does not exceed the number with the given encoding. */
  static double floor(byte[] encoded) {
    long bits = ByteBuffer.wrap(Arrays.copyOf(encoded, Long.BYTES)).getLong();
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
  }

  private static double floor(BigDecimal exact) {
    double near = exact.doubleValue();
    if (Double.isInfinite(near)) {
      return near > 0 ? Double.MAX_VALUE : near;
    }
    return new BigDecimal(near).compareTo(exact) > 0 ? Math.nextDown(near) : near;
  }

  private static byte[] head(double floor, int remainder) {
    long bits = Double.doubleToLongBits(floor + 0.0); // -0.0 must equal 0.0.
    return ByteBuffer.allocate(HEAD_BYTES)
        .putLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE)
        .putShort((short) remainder)
        .array();
  }

  private static byte[] trim(byte[] head) {
    int length = head.length;
    while (length > 0 && head[length - 1] == 0) {
      length--;
    }
    return Arrays.copyOf(head, length);
  }

  private static byte[] digits(BigDecimal number) {
    BigDecimal shortest = number.abs().stripTrailingZeros();
    byte[] digits = shortest.unscaledValue().toString().getBytes(StandardCharsets.UTF_8);
    byte[] bytes =
        ByteBuffer.allocate(Integer.BYTES + digits.length + 1)
            .putInt((digits.length - shortest.scale()) ^ Integer.MIN_VALUE)
            .put(digits)
            .array();
    if (number.signum() < 0) {
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) ~bytes[i];
      }
    }
    return bytes;
  }
}
