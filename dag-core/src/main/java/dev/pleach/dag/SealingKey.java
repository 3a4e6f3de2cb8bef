package dev.pleach.dag;

import dev.pleach.dag.internal.ChaChaPoly;
import java.util.Optional;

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

  private final byte[] key;

  private SealingKey(byte[] key) {
    this.key = key;
  }

  /** Creates a key from a copy of 32 bytes. */
  public static SealingKey of(byte[] key) {
    return new SealingKey(Bytes.copy(key));
  }

  /**
   * Encrypts and authenticates a plaintext.
   *
   * @param nonce 12 bytes that must never be reused with the same key
   * @param context optional associated data; decryption must pass the same data
   */
  public byte[] seal(byte[] nonce, byte[] plaintext, byte[]... context) {
    byte[] ciphertext = new byte[plaintext.length + TAG_BYTES];
    new ChaChaPoly(key)
        .encrypt(nonce, Bytes.concat(context), plaintext, 0, plaintext.length, ciphertext, 0);
    return ciphertext;
  }

  /**
   * Decrypts a ciphertext. Returns empty if authentication fails, because the ciphertext was
   * modified or was encrypted with another key, nonce or context.
   */
  public Optional<byte[]> open(byte[] nonce, byte[] ciphertext, byte[]... context) {
    byte[] plaintext = new byte[Math.max(0, ciphertext.length - TAG_BYTES)];
    int length =
        new ChaChaPoly(key)
            .decrypt(nonce, Bytes.concat(context), ciphertext, 0, ciphertext.length, plaintext, 0);
    return length < 0 ? Optional.empty() : Optional.of(plaintext);
  }
}
