package dev.pleach.transport.noise;

import dev.pleach.dag.InternalApi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts or decrypts one direction of a Noise connection with a ChaCha20-Poly1305 key and a
 * counter (Noise specification, 5.1). Not thread-safe.
 *
 * <p>The nonce is {@code 00000000 ‖ le64(n++)}. The JDK refuses to encrypt twice with the same
 * nonce, and this class stops long before the counter wraps.
 *
 * @hidden
 */
@InternalApi
public final class CipherState {
  public static final int TAG_BYTES = 16;
  private static final long MESSAGES_MAX = Long.MAX_VALUE;

  private final SecretKeySpec key;
  private Cipher cipher;
  private final byte[] nonce = new byte[12];
  private final ByteBuffer counter = ByteBuffer.wrap(nonce).order(ByteOrder.LITTLE_ENDIAN);
  private long messages;

  public CipherState(byte[] key) {
    this.key = new SecretKeySpec(key, "ChaCha20");
    this.cipher = newCipher();
  }

  /** Returns an independent state with the same key and the same next nonce. */
  CipherState copy() {
    CipherState copy = new CipherState(key.getEncoded());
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
    if (next == counter.getLong(4)) {
      cipher = newCipher(); // JDK 17 rejects the previous nonce even for decryption.
    }
    messages = next;
  }

  private static Cipher newCipher() {
    try {
      return Cipher.getInstance("ChaCha20-Poly1305");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK has no ChaCha20-Poly1305", e);
    }
  }

  /**
   * Encrypts {@code length} bytes and returns the length of the ciphertext, which is {@link
   * #TAG_BYTES} longer.
   */
  public int encrypt(byte[] ad, byte[] plaintext, int from, int length, byte[] out, int at) {
    try {
      init(Cipher.ENCRYPT_MODE, ad);
      return cipher.doFinal(plaintext, from, length, out, at);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("encryption failed", e);
    }
  }

  /** Decrypts a ciphertext of {@code length} bytes and returns the length of the plaintext. */
  public int decrypt(byte[] ad, byte[] ciphertext, int from, int length, byte[] out, int at)
      throws NoiseException {
    if (length < TAG_BYTES) {
      throw NoiseException.malformed("noise: message is shorter than its tag");
    }
    try {
      init(Cipher.DECRYPT_MODE, ad);
      return cipher.doFinal(ciphertext, from, length, out, at);
    } catch (AEADBadTagException e) {
      throw NoiseException.unauthenticated("noise: bad tag");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("decryption failed", e);
    }
  }

  private void init(int mode, byte[] ad) throws GeneralSecurityException {
    if (messages == MESSAGES_MAX) {
      throw new IllegalStateException("the nonces of this connection are used up");
    }
    counter.putLong(4, messages++);
    cipher.init(mode, key, new IvParameterSpec(nonce));
    if (ad.length > 0) {
      cipher.updateAAD(ad);
    }
  }
}
