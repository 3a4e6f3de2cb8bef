package org.teavm.classlib.java.security;

import java.security.NoSuchAlgorithmException;
import org.bouncycastle.crypto.ExtendedDigest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;

/**
 * Implements {@code MessageDigest} for SHA-2 in compiled Java, because WebCrypto is only
 * asynchronous.
 */
public class TMessageDigest implements Cloneable {
  private final String algorithm;
  private final ExtendedDigest digest;

  private TMessageDigest(String algorithm, ExtendedDigest digest) {
    this.algorithm = algorithm;
    this.digest = digest;
  }

  public static TMessageDigest getInstance(String algorithm) throws NoSuchAlgorithmException {
    switch (algorithm) {
      case "SHA-256":
        return new TMessageDigest(algorithm, new SHA256Digest());
      case "SHA-512":
        return new TMessageDigest(algorithm, new SHA512Digest());
      default:
        throw new NoSuchAlgorithmException(algorithm);
    }
  }

  public final String getAlgorithm() {
    return algorithm;
  }

  public void update(byte[] input) {
    digest.update(input, 0, input.length);
  }

  public void update(byte[] input, int from, int length) {
    digest.update(input, from, length);
  }

  public byte[] digest() {
    byte[] out = new byte[digest.getDigestSize()];
    digest.doFinal(out, 0);
    return out;
  }

  public byte[] digest(byte[] last) {
    update(last);
    return digest();
  }

  @Override
  public Object clone() throws CloneNotSupportedException {
    return new TMessageDigest(
        algorithm,
        digest instanceof SHA256Digest
            ? new SHA256Digest((SHA256Digest) digest)
            : new SHA512Digest((SHA512Digest) digest));
  }

  public static boolean isEqual(byte[] a, byte[] b) {
    if (a.length != b.length) return false;
    int difference = 0;
    for (int i = 0; i < a.length; i++) difference |= a[i] ^ b[i];
    return difference == 0;
  }
}
