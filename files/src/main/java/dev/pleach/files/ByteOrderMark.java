package dev.pleach.files;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What the first bytes of a text may say of it.
 *
 * @param charset in which the rest is written
 * @param length of the mark, in bytes
 */
public record ByteOrderMark(Charset charset, int length) {
  /** Bytes of the longest. */
  public static final int LENGTH_MAX = 3;

  /** Returns the one that bytes begin with. */
  public static Optional<ByteOrderMark> of(byte[] bytes) {
    if (begins(bytes, 0xef, 0xbb, 0xbf)) {
      return Optional.of(new ByteOrderMark(StandardCharsets.UTF_8, 3));
    }
    if (begins(bytes, 0xff, 0xfe)) {
      return Optional.of(new ByteOrderMark(StandardCharsets.UTF_16LE, 2));
    }
    return begins(bytes, 0xfe, 0xff)
        ? Optional.of(new ByteOrderMark(StandardCharsets.UTF_16BE, 2))
        : Optional.empty();
  }

  private static boolean begins(byte[] bytes, int... mark) {
    for (int i = 0; i < mark.length; i++) {
      if (i >= bytes.length || (bytes[i] & 0xff) != mark[i]) {
        return false;
      }
    }
    return true;
  }
}
