package dev.pleach.dag.member.internal;

import dev.pleach.dag.internal.Hmac;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Implements deterministic authenticated encryption with a synthetic IV (Rogaway and Shrimpton,
 * 2006; modelled on RFC 5297). The first 16 bytes of the HMAC-SHA-256 over the context and the
 * plaintext are both the authentication tag and the IV for AES-256 in counter mode. There is no
 * nonce that a device restored from a backup could reuse, which would expose two plaintexts. The
 * only leak is that equal plaintexts in equal contexts have equal ciphertexts.
 *
 * <p>Thread-safe.
 */
final class SivCipher {
  /** The number of bytes by which a ciphertext is longer than its plaintext. */
  static final int IV_BYTES = 16;

  private final Hmac mac;
  private final SecretKeySpec cipherKey;

  /** The cipher is reused, because looking up a cipher takes longer than using it. */
  private final Cipher cipher;

  /**
   * Creates a cipher from a 32-byte secret for one purpose. Two keys are derived from the secret.
   */
  SivCipher(byte[] secret) {
    this.mac = new Hmac(Hmac.derive(secret, "proof"));
    this.cipherKey = new SecretKeySpec(Hmac.derive(secret, "cipher"), "AES");
    try {
      this.cipher = Cipher.getInstance("AES/CTR/NoPadding");
    } catch (GeneralSecurityException e) {
      throw Hmac.missingAlgorithm(e);
    }
  }

  /**
   * Encrypts a plaintext.
   *
   * @param context the associated data, which must have the same length in every call
   */
  byte[] encrypt(byte[] context, byte[] plaintext) {
    byte[] iv = iv(context, plaintext);
    byte[] ciphertext = Arrays.copyOf(iv, IV_BYTES + plaintext.length);
    applyCounterMode(iv, plaintext, 0, ciphertext, IV_BYTES);
    return ciphertext;
  }

  /**
   * Decrypts the ciphertext that starts at the given offset. Returns empty if it was not encrypted
   * with this key and context.
   */
  Optional<byte[]> decrypt(byte[] context, byte[] ciphertext, int from) {
    int length = ciphertext.length - from - IV_BYTES;
    if (length < 0) {
      return Optional.empty();
    }
    byte[] iv = Arrays.copyOfRange(ciphertext, from, from + IV_BYTES);
    byte[] plaintext = new byte[length];
    applyCounterMode(iv, ciphertext, from + IV_BYTES, plaintext, 0);
    return MessageDigest.isEqual(iv, iv(context, plaintext))
        ? Optional.of(plaintext)
        : Optional.empty();
  }

  private byte[] iv(byte[] context, byte[] plaintext) {
    return Arrays.copyOf(mac.compute(context, plaintext), IV_BYTES);
  }

  /** Applies counter mode, which both encrypts and decrypts. */
  private synchronized void applyCounterMode(
      byte[] iv, byte[] in, int from, byte[] out, int outOffset) {
    try {
      cipher.init(Cipher.ENCRYPT_MODE, cipherKey, new IvParameterSpec(iv));
      cipher.doFinal(in, from, in.length - from, out, outOffset);
    } catch (GeneralSecurityException e) {
      throw Hmac.missingAlgorithm(e);
    }
  }
}
