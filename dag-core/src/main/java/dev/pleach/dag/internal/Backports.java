package dev.pleach.dag.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.Arrays;

/** Replaces JDK methods that Android lacks at API level 26, even with core library desugaring. */
public final class Backports {
  private static final int FIRST_BUFFER_BYTES = 8192;

  private Backports() {}

  /** Replaces {@link Arrays#compareUnsigned(byte[], byte[])}. */
  public static int compareUnsigned(byte[] a, byte[] b) {
    int at = commonPrefix(a, 0, b, 0, Math.min(a.length, b.length));
    return at < a.length && at < b.length ? (a[at] & 0xFF) - (b[at] & 0xFF) : a.length - b.length;
  }

  /** Replaces {@link Arrays#compareUnsigned(byte[], int, int, byte[], int, int)}. */
  public static int compareUnsigned(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
    int aLength = rangeLength(a, aFrom, aTo);
    int bLength = rangeLength(b, bFrom, bTo);
    int at = commonPrefix(a, aFrom, b, bFrom, Math.min(aLength, bLength));
    return at < aLength && at < bLength
        ? (a[aFrom + at] & 0xFF) - (b[bFrom + at] & 0xFF)
        : aLength - bLength;
  }

  /** Replaces {@link Arrays#equals(byte[], int, int, byte[], int, int)}. */
  public static boolean rangeEquals(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
    int length = rangeLength(a, aFrom, aTo);
    return length == rangeLength(b, bFrom, bTo)
        && commonPrefix(a, aFrom, b, bFrom, length) == length;
  }

  /** Replaces {@link Arrays#mismatch(byte[], byte[])}. */
  public static int mismatch(byte[] a, byte[] b) {
    int at = commonPrefix(a, 0, b, 0, Math.min(a.length, b.length));
    return at == a.length && at == b.length ? -1 : at;
  }

  private static int commonPrefix(byte[] a, int aFrom, byte[] b, int bFrom, int length) {
    for (int i = 0; i < length; i++) {
      if (a[aFrom + i] != b[bFrom + i]) {
        return i;
      }
    }
    return length;
  }

  private static int rangeLength(byte[] bytes, int from, int to) {
    if (from > to) {
      throw new IllegalArgumentException("the range from " + from + " ends at " + to);
    }
    if (from < 0 || to > bytes.length) {
      throw new ArrayIndexOutOfBoundsException(from + " to " + to + " of " + bytes.length);
    }
    return to - from;
  }

  /** Replaces {@link ByteArrayOutputStream#writeBytes}. */
  public static void writeBytes(ByteArrayOutputStream out, byte[] bytes) {
    out.write(bytes, 0, bytes.length);
  }

  /**
   * Replaces {@link InputStream#readNBytes(int)}. Allocates memory in proportion to the bytes that
   * arrive, so the limit may come from untrusted input.
   */
  public static byte[] readNBytes(InputStream in, int limit) throws IOException {
    if (limit < 0) {
      throw new IllegalArgumentException("the limit " + limit + " is negative");
    }
    byte[] bytes = new byte[Math.min(limit, FIRST_BUFFER_BYTES)];
    int length = 0;
    while (length < limit) {
      if (length == bytes.length) {
        bytes = Arrays.copyOf(bytes, (int) Math.min(limit, 2L * length));
      }
      int read = in.read(bytes, length, bytes.length - length);
      if (read < 0) {
        return Arrays.copyOf(bytes, length);
      }
      length += read;
    }
    return bytes;
  }

  /** Replaces {@link BigInteger#longValueExact}. */
  public static long longValueExact(BigInteger number) {
    if (number.bitLength() >= Long.SIZE) {
      throw new ArithmeticException("BigInteger out of long range");
    }
    return number.longValue();
  }
}
