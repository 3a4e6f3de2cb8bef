package dev.pleach.dag.member.internal;

import dev.pleach.dag.block.Block;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Deflates long plaintexts (RFC 1951) before encryption if that makes them shorter, because
 * ciphertext cannot be compressed later. A deflated plaintext starts with the bytes 80 00, which no
 * encoded payload type starts with.
 */
final class PlaintextCompressor {
  /** The minimum length to deflate. For shorter input, the saved space is not worth the time. */
  private static final int DEFLATE_BYTES_MIN = 1_000;

  private static final int MARKER_BYTES = 2;

  /** The maximum length of a plaintext, which is a payload preceded by its type. */
  private static final int PLAINTEXT_BYTES_MAX = Block.PAYLOAD_BYTES_MAX + 9;

  private PlaintextCompressor() {}

  static byte[] compress(byte[] plaintext) {
    if (plaintext.length < DEFLATE_BYTES_MIN) {
      return plaintext;
    }
    Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
    try {
      deflater.setInput(plaintext);
      deflater.finish();
      byte[] out = new byte[plaintext.length];
      out[0] = (byte) 0x80;
      int length = MARKER_BYTES + deflater.deflate(out, MARKER_BYTES, out.length - MARKER_BYTES);
      return deflater.finished() ? Arrays.copyOf(out, length) : plaintext;
    } finally {
      deflater.end();
    }
  }

  /**
   * Returns the plaintext, inflating it if necessary. Returns empty if the bytes cannot be
   * inflated.
   */
  static Optional<byte[]> decompress(byte[] stored) {
    boolean isDeflated =
        stored.length >= MARKER_BYTES && stored[0] == (byte) 0x80 && stored[1] == 0;
    return isDeflated ? inflate(stored) : Optional.of(stored);
  }

  private static Optional<byte[]> inflate(byte[] stored) {
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(stored, MARKER_BYTES, stored.length - MARKER_BYTES);
      ByteArrayOutputStream out = new ByteArrayOutputStream(4 * stored.length);
      byte[] part = new byte[8_192];
      while (!inflater.finished() && out.size() <= PLAINTEXT_BYTES_MAX) {
        int length = inflater.inflate(part);
        if (length == 0 && !inflater.finished()) {
          return Optional.empty();
        }
        out.write(part, 0, length);
      }
      return out.size() <= PLAINTEXT_BYTES_MAX ? Optional.of(out.toByteArray()) : Optional.empty();
    } catch (DataFormatException _) {
      return Optional.empty();
    } finally {
      inflater.end();
    }
  }
}
