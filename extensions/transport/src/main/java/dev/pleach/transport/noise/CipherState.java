package dev.pleach.transport.noise;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.internal.ChaChaPoly;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encrypts or decrypts one direction of a Noise connection with a ChaCha20-Poly1305 key and a
 * counter (Noise specification, 5.1). Not thread-safe.
 *
 * <p>The nonce is {@code 00000000 ‖ le64(n++)}. This class stops long before the counter wraps.
 *
 * @hidden
 */
@InternalApi
public final class CipherState {
  public static final int TAG_BYTES = 16;
  private static final long MESSAGES_MAX = Long.MAX_VALUE;

  private final byte[] key;
  private final ChaChaPoly cipher;
  private final byte[] nonce = new byte[12];
  private final ByteBuffer counter = ByteBuffer.wrap(nonce).order(ByteOrder.LITTLE_ENDIAN);
  private long messages;

  public CipherState(byte[] key) {
    this.key = key.clone();
    this.cipher = new ChaChaPoly(key);
  }

  /** Returns an independent state with the same key and the same next nonce. */
  CipherState copy() {
    CipherState copy = new CipherState(key);
    copy.messages = messages;
    return copy;
  }

  /**
   * Sets the nonce of the next message, to decrypt messages that arrive out of order (Noise
   * specification, 11.4). The caller must never use this method for encryption.
   */
  public void setNonce(long next) throws NoiseException {
    if (next < 0 || next == MESSAGES_MAX) {
      throw NoiseException.malformed("noise: nonce is out of range");
    }
    messages = next;
  }

  /**
   * Encrypts {@code length} bytes and returns the length of the ciphertext, which is {@link
   * #TAG_BYTES} longer.
   */
  public int encrypt(byte[] ad, byte[] plaintext, int from, int length, byte[] out, int at) {
    return cipher.encrypt(nextNonce(), ad, plaintext, from, length, out, at);
  }

  /** Decrypts a ciphertext of {@code length} bytes and returns the length of the plaintext. */
  public int decrypt(byte[] ad, byte[] ciphertext, int from, int length, byte[] out, int at)
      throws NoiseException {
    if (length < TAG_BYTES) {
      throw NoiseException.malformed("noise: message is shorter than its tag");
    }
    int written = cipher.decrypt(nextNonce(), ad, ciphertext, from, length, out, at);
    if (written < 0) {
      throw NoiseException.unauthenticated("noise: bad tag");
    }
    return written;
  }

  private byte[] nextNonce() {
    if (messages == MESSAGES_MAX) {
      throw new IllegalStateException("the nonces of this connection are used up");
    }
    counter.putLong(4, messages++);
    return nonce;
  }
}
