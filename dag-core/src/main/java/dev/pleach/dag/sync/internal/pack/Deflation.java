package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.columns.RawDeflate;
import java.util.Optional;
import java.util.zip.Deflater;

/** Deflated bodies, within the limits of the wire. */
final class Deflation {
  /** Longest body, inflated. */
  static final int RAW_BYTES_MAX = 4 << 20;

  /**
   * Shorter ones lose some bytes at best, and a deflater takes as long to begin as to send them.
   */
  private static final int WORTH_BYTES = 384;

  private Deflation() {}

  /**
   * Returns the body deflated, or empty if that saves nothing or passes a limit of the receiver.
   */
  static Optional<byte[]> deflate(byte[] body) {
    if (body.length < WORTH_BYTES || body.length > RAW_BYTES_MAX) {
      return Optional.empty();
    }
    byte[] deflated = RawDeflate.deflate(body, Deflater.DEFAULT_COMPRESSION);
    boolean isWorthIt = deflated.length + Column.numberLength(body.length) < body.length;
    return isWorthIt ? Optional.of(deflated) : Optional.empty();
  }

  /** The same for a body whose repeats are taken out; with them it has a length. */
  static Optional<byte[]> deflate(byte[] shorter, int length) {
    if (length > RAW_BYTES_MAX) {
      return Optional.empty();
    }
    byte[] deflated = RawDeflate.deflate(shorter, Deflater.DEFAULT_COMPRESSION, length);
    return deflated.length < length ? Optional.of(deflated) : Optional.empty();
  }

  /** Inflates a stranger's body as {@link #inflate} does, and puts its repeats back. */
  static byte[] inflateWithRepeats(byte[] body, long rawLength) {
    return RawDeflate.inflateWithRepeats(body, rawLength, RAW_BYTES_MAX);
  }

  /**
   * Inflates a stranger's body.
   *
   * @throws MalformedException if the stated length passes a limit or is another
   */
  static byte[] inflate(byte[] body, long rawLength) {
    return RawDeflate.inflate(body, rawLength, RAW_BYTES_MAX);
  }
}
