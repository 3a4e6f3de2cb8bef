package dev.pleach.dag.member;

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
final class SyntheticIv {
  /** The number of bytes by which a ciphertext is longer than its plaintext. */
  static final int BYTES_MORE = 16;

  private final Hmac proof;
  private final SecretKeySpec cipherKey;

  /** The cipher is reused, because looking up a cipher takes longer than using it. */
  private final Cipher cipher;

  /**
   * Creates a cipher from a 32-byte secret for one purpose. Two keys are derived from the secret.
   */
  SyntheticIv(byte[] secret) {
    this.proof = new Hmac(Hmac.derive(secret, "proof"));
    this.cipherKey = new SecretKeySpec(Hmac.derive(secret, "cipher"), "AES");
    try {
      this.cipher = Cipher.getInstance("AES/CTR/NoPadding");
    } catch (GeneralSecurityException e) {
      throw Hmac.impossible(e);
    }
  }

  /**
   * Encrypts a plaintext.
   *
   * @param context the associated data, which must have the same length in every call
   */
  byte[] seal(byte[] context, byte[] text) {
    byte[] iv = iv(context, text);
    byte[] sealed = Arrays.copyOf(iv, BYTES_MORE + text.length);
    count(iv, text, 0, sealed, BYTES_MORE);
    return sealed;
  }

  /**
   * Decrypts the ciphertext that starts at the given offset. Returns empty if it was not encrypted
   * with this key and context.
   */
  Optional<byte[]> open(byte[] context, byte[] sealed, int from) {
    int length = sealed.length - from - BYTES_MORE;
    if (length < 0) {
      return Optional.empty();
    }
    byte[] iv = Arrays.copyOfRange(sealed, from, from + BYTES_MORE);
    byte[] text = new byte[length];
    count(iv, sealed, from + BYTES_MORE, text, 0);
    return MessageDigest.isEqual(iv, iv(context, text)) ? Optional.of(text) : Optional.empty();
  }

  private byte[] iv(byte[] context, byte[] text) {
    return Arrays.copyOf(proof.of(context, text), BYTES_MORE);
  }

  /** Applies counter mode, which both encrypts and decrypts. */
  private synchronized void count(byte[] iv, byte[] in, int from, byte[] out, int at) {
    try {
      cipher.init(Cipher.ENCRYPT_MODE, cipherKey, new IvParameterSpec(iv));
      cipher.doFinal(in, from, in.length - from, out, at);
    } catch (GeneralSecurityException e) {
      throw Hmac.impossible(e);
    }
  }
}
