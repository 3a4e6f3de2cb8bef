package dev.pleach.browser.instead.dev.pleach.dag;

/** Reads big-endian integers from byte arrays, and copies and concatenates byte arrays. */
final class Bytes {

  private Bytes() {}

  public static long int64(byte[] bytes, int at) {
    return ((long) int32(bytes, at) << 32) | (int32(bytes, at + 4) & 0xffffffffL);
  }

  public static int int32(byte[] bytes, int at) {
    return bytes[at] << 24
        | (bytes[at + 1] & 0xff) << 16
        | (bytes[at + 2] & 0xff) << 8
        | bytes[at + 3] & 0xff;
  }

  /**
   * Returns a copy. The loop is intentional. The C2 compiler of Java 17 reads wrong bytes from a
   * copy that System.arraycopy, clone or copyOf made of an Arrays.copyOfRange result, if neither
   * array escapes the method. {@code X.of(Arrays.copyOfRange(…))} is such a case.
   */
  public static byte[] copy(byte[] bytes) {
    byte[] copy = new byte[bytes.length];
    for (int i = 0; i < copy.length; i++) {
      copy[i] = bytes[i];
    }
    return copy;
  }

  public static byte[] concat(byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    byte[] joined = new byte[length];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, joined, at, part.length);
      at += part.length;
    }
    return joined;
  }
}
