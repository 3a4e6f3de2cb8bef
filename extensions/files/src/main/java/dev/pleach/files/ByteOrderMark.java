package dev.pleach.files;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The byte-order mark at the start of a text file, which identifies the file's encoding.
 *
 * @param charset the encoding of the text after the mark
 * @param length the length of the mark in bytes
 */
public record ByteOrderMark(Charset charset, int length) {
  /** The length of the longest byte-order mark, in bytes. */
  public static final int LENGTH_MAX = 3;

  /** Returns the byte-order mark that the bytes start with, or empty if there is none. */
  public static Optional<ByteOrderMark> of(byte[] bytes) {
    if (startsWith(bytes, 0xef, 0xbb, 0xbf)) {
      return Optional.of(new ByteOrderMark(StandardCharsets.UTF_8, 3));
    }
    if (startsWith(bytes, 0xff, 0xfe)) {
      return Optional.of(new ByteOrderMark(StandardCharsets.UTF_16LE, 2));
    }
    return startsWith(bytes, 0xfe, 0xff)
        ? Optional.of(new ByteOrderMark(StandardCharsets.UTF_16BE, 2))
        : Optional.empty();
  }

  private static boolean startsWith(byte[] bytes, int... mark) {
    for (int i = 0; i < mark.length; i++) {
      if (i >= bytes.length || (bytes[i] & 0xff) != mark[i]) {
        return false;
      }
    }
    return true;
  }
}
