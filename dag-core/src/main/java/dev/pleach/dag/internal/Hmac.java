package dev.pleach.dag.internal;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Computes HMAC-SHA-256 under one key. Thread-safe. */
public final class Hmac {
  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;

  /**
   * A prototype that is only cloned, because cloning is cheaper than initialising a new instance
   * with the key. Null if the provider cannot clone.
   */
  private final @Nullable Mac prototype;

  /** Prepares a copy of a key. */
  public Hmac(byte[] key) {
    this.key = new SecretKeySpec(key, ALGORITHM);
    Mac mac = create();
    mac.update(new byte[0]); // The JDK hashes the padded key at the first update.
    this.prototype = copy(mac);
  }

  /** Returns the code of the concatenated parts. */
  public byte[] compute(byte[]... parts) {
    Mac copy = prototype == null ? null : copy(prototype);
    Mac mac = copy == null ? create() : copy;
    for (byte[] part : parts) {
      mac.update(part);
    }
    return mac.doFinal();
  }

  /**
   * Derives a secret for one purpose. The result reveals nothing about the key or about the secrets
   * for other purposes.
   */
  public static byte[] derive(byte[] secret, String purpose) {
    return new Hmac(secret).compute(purpose.getBytes(StandardCharsets.US_ASCII));
  }

  private static @Nullable Mac copy(Mac mac) {
    try {
      return (Mac) mac.clone();
    } catch (CloneNotSupportedException _) {
      return null;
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

  /** Returns the exception for a platform that lacks a required algorithm. */
  public static IllegalStateException missingAlgorithm(GeneralSecurityException e) {
    return new IllegalStateException("the JDK must provide HmacSHA256 and AES/CTR", e);
  }
}
