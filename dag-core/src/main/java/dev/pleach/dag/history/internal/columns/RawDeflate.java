package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.codec.MalformedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Raw deflate (RFC 1951) of which a reader knows beforehand how much it can become. */
public final class RawDeflate {
  /** Most bytes that one deflated byte may become. */
  public static final int RATIO_MAX = 64;

  /** A stored block of no bytes that is not the last (RFC 1951, 3.2.4). */
  private static final byte[] EMPTY_BLOCK = {0, 0, 0, -1, -1};

  private RawDeflate() {}

  /**
   * Returns the bytes deflated, so that they inflate within the ratio.
   *
   * @param level of the JDK's deflater: -1, or 0 to 9
   */
  public static byte[] deflate(byte[] raw, int level) {
    return deflate(raw, level, raw.length);
  }

  /** The same for bytes that become longer yet, by their {@link Repeats}, up to a length. */
  public static byte[] deflate(byte[] raw, int level, int length) {
    byte[] deflated = shortest(raw, level);
    // The deflater of web pages knows no other strategy, so what is too short is filled up.
    int lacking = (Math.max(raw.length, length) + RATIO_MAX - 1) / RATIO_MAX - deflated.length;
    int blocks = Math.max(0, (lacking + EMPTY_BLOCK.length - 1) / EMPTY_BLOCK.length);
    ByteBuffer out = ByteBuffer.allocate(blocks * EMPTY_BLOCK.length + deflated.length);
    for (int i = 0; i < blocks; i++) {
      out.put(EMPTY_BLOCK);
    }
    return out.put(deflated).array();
  }

  private static byte[] shortest(byte[] raw, int level) {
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
   * Inflates a stranger's bytes. The stated length is refused before anything is inflated if it
   * passes the ratio or the limit; not a byte more than it is written.
   *
   * @throws MalformedException if the bytes do not end exactly at the stated length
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

  /** The same for bytes that lack their {@link Repeats}: ratio and limit hold with them, too. */
  public static byte[] inflateWithRepeats(byte[] deflated, long rawLength, int lengthMax) {
    return Repeats.putBack(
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
