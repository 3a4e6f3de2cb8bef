package dev.pleach.dag;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes SHA-2 and HMAC-SHA-256 with the JDK implementations, which use dedicated CPU
 * instructions.
 */
final class Hashing {
  /**
   * A prototype that is only cloned and never updated. Cloning costs a fifth of requesting a new
   * instance from the security providers.
   */
  private static final MessageDigest SHA_256 = create("SHA-256");

  private static final MessageDigest SHA_512 = create("SHA-512");

  private Hashing() {}

  static byte[] sha256(byte[] bytes) {
    return newSha256().digest(bytes);
  }

  static byte[] sha256(byte[]... parts) {
    return digest(newSha256(), parts);
  }

  static byte[] sha512(byte[]... parts) {
    return digest(copy(SHA_512), parts);
  }

  private static byte[] digest(MessageDigest digest, byte[]... parts) {
    for (byte[] part : parts) {
      digest.update(part);
    }
    return digest.digest();
  }

  private static MessageDigest newSha256() {
    return copy(SHA_256);
  }

  private static MessageDigest copy(MessageDigest prototype) {
    try {
      return (MessageDigest) prototype.clone();
    } catch (CloneNotSupportedException _) {
      return create(prototype.getAlgorithm());
    }
  }

  private static MessageDigest create(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK must provide " + algorithm, e);
    }
  }

  static byte[] hmacSha256(byte[] key, byte[]... parts) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      for (byte[] part : parts) {
        mac.update(part);
      }
      return mac.doFinal();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform must provide HmacSHA256", e);
    }
  }
}
