package dev.pleach.dag;

import java.math.BigInteger;
import java.util.Arrays;

/** Converts the public scalars of Ed25519, which are encoded in little-endian byte order. */
final class Scalars {
  /** The group order L. */
  static final BigInteger ORDER =
      BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));

  private static final int BYTES = 32;

  private Scalars() {}

  /** Decodes an unsigned number of any length. */
  static BigInteger decode(byte[] littleEndian) {
    return new BigInteger(1, reversed(littleEndian));
  }

  /** Returns the 32 bytes of a number modulo the group order. */
  static byte[] reduce(BigInteger number) {
    return Arrays.copyOf(reversed(number.mod(ORDER).toByteArray()), BYTES);
  }

  /**
   * Splits a scalar into digits from -2^(bits-1) to 2^(bits-1), the least significant digit first.
   *
   * @param bits the width of a digit, at most 8
   * @param count the number of digits; {@code count * bits} must exceed the scalar's bit length
   */
  static int[] signedDigits(byte[] scalar, int bits, int count) {
    int[] digits = new int[count];
    int carry = 0;
    for (int i = 0; i < count; i++) {
      int offset = i * bits / Byte.SIZE;
      int twoBytes = byteAt(scalar, offset + 1) << Byte.SIZE | byteAt(scalar, offset);
      int digit = ((twoBytes >> (i * bits % Byte.SIZE)) & ((1 << bits) - 1)) + carry;
      carry = digit > 1 << (bits - 1) ? 1 : 0;
      digits[i] = digit - (carry << bits);
    }
    return digits;
  }

  private static int byteAt(byte[] scalar, int offset) {
    return offset < scalar.length ? scalar[offset] & 0xff : 0;
  }

  private static byte[] reversed(byte[] bytes) {
    byte[] reversed = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      reversed[i] = bytes[bytes.length - 1 - i];
    }
    return reversed;
  }
}
