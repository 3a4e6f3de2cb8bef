package dev.pleach.dag;

/** Reads big-endian numbers from byte arrays, and copies and concatenates byte arrays. */
final class Bytes {
  private Bytes() {}

  static long int64(byte[] bytes, int offset) {
    return (long) int32(bytes, offset) << 32 | (int32(bytes, offset + 4) & 0xFFFFFFFFL);
  }

  static int int32(byte[] bytes, int offset) {
    return bytes[offset] << 24
        | (bytes[offset + 1] & 0xFF) << 16
        | (bytes[offset + 2] & 0xFF) << 8
        | (bytes[offset + 3] & 0xFF);
  }

  /**
   * Returns a copy of the array, deliberately made with a loop. The C2 compiler of HotSpot has read
   * wrong bytes from a copy that System.arraycopy, clone or copyOf made of the result of
   * Arrays.copyOfRange, if the compiler finds that neither array escapes the method. {@code
   * X.of(Arrays.copyOfRange(…))} is exactly that pattern. Nobody has shown that Java 25 is free of
   * the fault.
   */
  static byte[] copy(byte[] bytes) {
    byte[] copy = new byte[bytes.length];
    for (int i = 0; i < copy.length; i++) {
      copy[i] = bytes[i];
    }
    return copy;
  }

  static byte[] concat(byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    byte[] joined = new byte[length];
    int offset = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, joined, offset, part.length);
      offset += part.length;
    }
    return joined;
  }
}
