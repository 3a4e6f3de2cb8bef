package dev.pleach.dag.member;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes HMAC-SHA-256 under one key. Thread-safe. */
final class Hmac {
  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;

  /**
   * A prototype that is only cloned and never updated. Cloning is cheaper than initialising a new
   * instance with the key.
   */
  private final Mac prototype;

  Hmac(byte[] key) {
    this.key = new SecretKeySpec(key, ALGORITHM);
    this.prototype = create();
  }

  byte[] compute(byte[]... parts) {
    Mac mac = copy();
    for (byte[] part : parts) {
      mac.update(part);
    }
    return mac.doFinal();
  }

  /**
   * Derives a secret for one purpose. The result reveals nothing about the key or about the secrets
   * for other purposes.
   */
  static byte[] derive(byte[] secret, String purpose) {
    return new Hmac(secret).compute(purpose.getBytes(StandardCharsets.US_ASCII));
  }

  private Mac copy() {
    try {
      return (Mac) prototype.clone();
    } catch (CloneNotSupportedException e) {
      return create();
    }
  }

  private Mac create() {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac;
    } catch (NoSuchAlgorithmException | InvalidKeyException e) {
      throw missingAlgorithm(e);
    }
  }

  static IllegalStateException missingAlgorithm(GeneralSecurityException e) {
    return new IllegalStateException("the JDK must provide HmacSHA256 and AES/CTR", e);
  }
}
