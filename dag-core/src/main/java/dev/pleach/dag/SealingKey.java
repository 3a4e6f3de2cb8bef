package dev.pleach.dag;

import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A key for authenticated encryption with ChaCha20-Poly1305 (RFC 8439), which is fast even before
 * the JVM has warmed up. Without the key, a ciphertext can neither be read nor be modified
 * undetected.
 *
 * <p>Thread-safe.
 */
public final class SealingKey {
  /** The length of a nonce, in bytes. */
  public static final int NONCE_BYTES = 12;

  /**
   * The length of the authentication tag: a ciphertext is this many bytes longer than its
   * plaintext.
   */
  public static final int TAG_BYTES = 16;

  private final SecretKeySpec key;

  private SealingKey(SecretKeySpec key) {
    this.key = key;
  }

  /** Creates a key from a copy of 32 bytes. */
  public static SealingKey of(byte[] key) {
    return new SealingKey(new SecretKeySpec(key, "ChaCha20"));
  }

  /**
   * Encrypts and authenticates a plaintext.
   *
   * @param nonce 12 bytes that must never be reused with the same key
   * @param context optional associated data; decryption must pass the same data
   */
  public byte[] seal(byte[] nonce, byte[] plaintext, byte[]... context) {
    try {
      return cipher(Cipher.ENCRYPT_MODE, nonce, context).doFinal(plaintext);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("encryption failed", e);
    }
  }

  /**
   * Decrypts a ciphertext. Returns empty if authentication fails, because the ciphertext was
   * modified or was encrypted with another key, nonce or context.
   */
  public Optional<byte[]> open(byte[] nonce, byte[] ciphertext, byte[]... context) {
    try {
      return Optional.of(cipher(Cipher.DECRYPT_MODE, nonce, context).doFinal(ciphertext));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("decryption failed", e);
    }
  }

  private Cipher cipher(int mode, byte[] nonce, byte[][] context) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
    cipher.init(mode, key, new IvParameterSpec(nonce));
    for (byte[] part : context) {
      cipher.updateAAD(part);
    }
    return cipher;
  }
}
