package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.bytes.RawDeflate;
import java.util.Optional;
import java.util.zip.Deflater;

/** Deflates and inflates pack bodies within the limits of the wire format. */
final class Deflation {
  /** The maximum length of an inflated body. */
  static final int RAW_BYTES_MAX = 4 << 20;

  /**
   * The minimum length of a body to deflate. A shorter body saves a few bytes at best, and
   * initialising a deflater takes as long as sending them.
   */
  private static final int DEFLATE_BYTES_MIN = 384;

  private Deflation() {}

  /**
   * Returns the deflated body, or empty if deflating saves nothing or exceeds a limit of the
   * receiver.
   */
  static Optional<byte[]> deflate(byte[] body) {
    if (body.length < DEFLATE_BYTES_MIN || body.length > RAW_BYTES_MAX) {
      return Optional.empty();
    }
    byte[] deflated = RawDeflate.deflate(body, Deflater.DEFAULT_COMPRESSION);
    boolean isShorter = deflated.length + Column.numberLength(body.length) < body.length;
    return isShorter ? Optional.of(deflated) : Optional.empty();
  }

  /**
   * Deflates a body whose repeated bytes were replaced by back-references; {@code length} is its
   * original length. Returns empty if deflating saves nothing or exceeds a limit of the receiver.
   */
  static Optional<byte[]> deflate(byte[] shorter, int length) {
    if (length > RAW_BYTES_MAX) {
      return Optional.empty();
    }
    byte[] deflated = RawDeflate.deflate(shorter, Deflater.DEFAULT_COMPRESSION, length);
    return deflated.length < length ? Optional.of(deflated) : Optional.empty();
  }

  /** Inflates an untrusted body like {@link #inflate}, and expands its back-references. */
  static byte[] inflateWithRepeats(byte[] body, long rawLength) {
    return RawDeflate.inflateWithRepeats(body, rawLength, RAW_BYTES_MAX);
  }

  /**
   * Inflates a body from an untrusted peer.
   *
   * @throws MalformedException if the stated length exceeds a limit or differs from the actual
   *     length
   */
  static byte[] inflate(byte[] body, long rawLength) {
    return RawDeflate.inflate(body, rawLength, RAW_BYTES_MAX);
  }
}
