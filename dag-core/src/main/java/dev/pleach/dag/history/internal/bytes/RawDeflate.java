package dev.pleach.dag.history.internal.bytes;

import dev.pleach.dag.codec.MalformedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Compresses and decompresses raw deflate data (RFC 1951) with a bounded compression ratio, so that
 * a reader knows the maximum output size in advance.
 */
public final class RawDeflate {
  /** The maximum number of bytes that one deflated byte may expand to. */
  public static final int RATIO_MAX = 64;

  /** An empty, non-final stored block (RFC 1951, 3.2.4). */
  private static final byte[] EMPTY_BLOCK = {0, 0, 0, -1, -1};

  private RawDeflate() {}

  /**
   * Deflates bytes so that the result stays within the maximum ratio.
   *
   * @param level the level of the JDK's deflater: -1, or 0 to 9
   */
  public static byte[] deflate(byte[] raw, int level) {
    return deflate(raw, level, raw.length);
  }

  /**
   * Deflates bytes whose {@link RepeatCodec} were removed. The result stays within the maximum
   * ratio even for {@code length}, the size after the repeats are restored.
   */
  public static byte[] deflate(byte[] raw, int level, int length) {
    byte[] deflated = deflateUnpadded(raw, level);
    // The deflater in browsers has no other strategy, so output that is too short is padded.
    int paddingBytes = (Math.max(raw.length, length) + RATIO_MAX - 1) / RATIO_MAX - deflated.length;
    int blocks = Math.max(0, (paddingBytes + EMPTY_BLOCK.length - 1) / EMPTY_BLOCK.length);
    ByteBuffer out = ByteBuffer.allocate(blocks * EMPTY_BLOCK.length + deflated.length);
    for (int i = 0; i < blocks; i++) {
      out.put(EMPTY_BLOCK);
    }
    return out.put(deflated).array();
  }

  private static byte[] deflateUnpadded(byte[] raw, int level) {
    if (level == Deflater.NO_COMPRESSION && raw.length <= 0xff) {
      // One final stored block (RFC 1951, 3.2.4).
      return ByteBuffer.allocate(EMPTY_BLOCK.length + raw.length)
          .put(new byte[] {1, (byte) raw.length, 0, (byte) ~raw.length, -1})
          .put(raw)
          .array();
    }
    Deflater deflater = new Deflater(level, true);
    try {
      deflater.setInput(raw);
      deflater.finish();
      byte[] out = new byte[raw.length / 2 + 64];
      int length = 0;
      while (!deflater.finished()) {
        if (length == out.length) {
          out = Arrays.copyOf(out, 2 * length);
        }
        length += deflater.deflate(out, length, out.length - length);
      }
      return Arrays.copyOf(out, length);
    } finally {
      deflater.end();
    }
  }

  /**
   * Inflates untrusted bytes. A declared length that exceeds the ratio or the limit is rejected
   * before anything is inflated, and the output never exceeds the declared length.
   *
   * @throws MalformedException if the data does not end exactly at the declared length
   */
  public static byte[] inflate(byte[] deflated, long rawLength, int rawLengthMax) {
    if (rawLength > Math.min((long) RATIO_MAX * deflated.length, rawLengthMax)) {
      throw new MalformedException(
          deflated.length + " bytes that claim to inflate to " + rawLength);
    }
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(deflated);
      byte[] raw = new byte[(int) rawLength];
      int length = fill(inflater, raw);
      boolean isExact = length == rawLength && inflater.inflate(new byte[1]) == 0;
      if (!isExact || !inflater.finished() || inflater.getRemaining() > 0) {
        throw new MalformedException("deflated bytes that do not end at " + rawLength);
      }
      return raw;
    } catch (DataFormatException e) {
      throw new MalformedException("not deflated: " + e.getMessage());
    } finally {
      inflater.end();
    }
  }

  /**
   * Inflates untrusted bytes and restores their {@link RepeatCodec}. The ratio and the limit also
   * apply to the restored bytes.
   */
  public static byte[] inflateWithRepeats(byte[] deflated, long rawLength, int lengthMax) {
    return RepeatCodec.restoreRepeats(
        inflate(deflated, rawLength, lengthMax),
        Math.min((long) RATIO_MAX * deflated.length, lengthMax));
  }

  private static int fill(Inflater inflater, byte[] raw) throws DataFormatException {
    int length = 0;
    while (length < raw.length) {
      int more = inflater.inflate(raw, length, raw.length - length);
      if (more == 0) {
        return length;
      }
      length += more;
    }
    return length;
  }
}
