package dev.pleach.adapter.libp2p.internal.noise;

import dev.pleach.adapter.libp2p.internal.bytes.Uint16FrameDecoder;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.transport.noise.CipherState;
import dev.pleach.transport.noise.NoiseException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Encrypts and decrypts the messages that follow the handshake. Each message is {@code be16 length
 * ‖ ciphertext} and contains at most {@value #PLAIN_BYTES_MAX} bytes of plaintext. Not thread-safe.
 */
public final class NoiseTransport {
  public static final int MESSAGE_BYTES_MAX = 65_535;
  public static final int PLAIN_BYTES_MAX = MESSAGE_BYTES_MAX - CipherState.TAG_BYTES;

  /** The size of the prefix and the tag, which a message has in addition to its plaintext. */
  public static final int OVERHEAD_BYTES = 2 + CipherState.TAG_BYTES;

  private static final byte[] NO_AD = {};

  private final CipherState sending;
  private final CipherState receiving;
  private final Uint16FrameDecoder frames = new Uint16FrameDecoder();

  NoiseTransport(CipherState sending, CipherState receiving) {
    this.sending = sending;
    this.receiving = receiving;
  }

  /**
   * Encrypts one message, writes it with its prefix into {@code out}, and returns the number of
   * bytes written. The plaintext may be in the same array, but only at exactly {@code at + 2}.
   */
  public int encrypt(byte[] plain, int from, int length, byte[] out, int at) {
    if (length > PLAIN_BYTES_MAX) {
      throw new IllegalArgumentException("the plaintext is too long: " + length + " bytes");
    }
    int ciphertextLength = sending.encrypt(NO_AD, plain, from, length, out, at + 2);
    out[at] = (byte) (ciphertextLength >> 8);
    out[at + 1] = (byte) ciphertextLength;
    return ciphertextLength + 2;
  }

  /**
   * Decrypts the next message of the stream. The caller owns the returned plaintext. Returns an
   * empty optional if more input is needed; in that case all input has been consumed.
   */
  public Optional<ByteBuffer> decrypt(ByteBuffer in) throws WireFault {
    Optional<ByteBuffer> frame = frames.next(in, MESSAGE_BYTES_MAX);
    if (frame.isEmpty()) {
      return Optional.empty();
    }
    ByteBuffer body = frame.get();
    int size = body.remaining();
    byte[] plain = new byte[Math.max(0, size - CipherState.TAG_BYTES)];
    try {
      receiving.decrypt(NO_AD, body.array(), body.arrayOffset() + body.position(), size, plain, 0);
    } catch (NoiseException e) {
      throw toFault(e);
    }
    return Optional.of(ByteBuffer.wrap(plain));
  }

  static WireFault toFault(NoiseException e) {
    return new WireFault(
        e.isMalformed() ? WireFault.Kind.MALFORMED : WireFault.Kind.UNAUTHENTICATED,
        String.valueOf(e.getMessage()));
  }
}
