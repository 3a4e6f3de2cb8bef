package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Compresses bytes as their length (4 bytes, big-endian), followed by raw deflate (RFC 1951). */
public final class Compression {
  private Compression() {}

  public static byte[] deflate(byte[] bytes) {
    return deflate(bytes, Deflater.DEFAULT_COMPRESSION);
  }

  public static byte[] deflate(byte[] bytes, int level) {
    Deflater deflater = new Deflater(level, true);
    try {
      deflater.setInput(bytes);
      deflater.finish();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      Backports.writeBytes(out, ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
      byte[] buffer = new byte[8_192];
      while (!deflater.finished()) {
        out.write(buffer, 0, deflater.deflate(buffer));
      }
      return out.toByteArray();
    } finally {
      deflater.end();
    }
  }

  /**
   * Inflates the bytes from an offset on. Returns empty if they are malformed or the result exceeds
   * {@code bytesMax}.
   */
  public static Optional<byte[]> inflate(byte[] all, int offset, int bytesMax) {
    int start = offset + Integer.BYTES;
    int length = all.length < start ? -1 : ByteBuffer.wrap(all).getInt(offset);
    if (length < 0 || length > bytesMax) {
      return Optional.empty();
    }
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(all, start, all.length - start);
      byte[] bytes = new byte[length];
      return inflater.inflate(bytes) == length ? Optional.of(bytes) : Optional.empty();
    } catch (DataFormatException _) {
      return Optional.empty();
    } finally {
      inflater.end();
    }
  }
}
