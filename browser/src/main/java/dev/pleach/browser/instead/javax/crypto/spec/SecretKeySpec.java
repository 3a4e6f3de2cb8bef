package dev.pleach.browser.instead.javax.crypto.spec;

import org.teavm.classlib.java.security.TKey;

/** A secret key with the name of its algorithm. */
public class SecretKeySpec implements TKey {
  private final byte[] key;
  private final String algorithm;

  public SecretKeySpec(byte[] key, String algorithm) {
    this.key = key.clone();
    this.algorithm = algorithm;
  }

  @Override
  public String getAlgorithm() {
    return algorithm;
  }

  @Override
  public byte[] getEncoded() {
    return key.clone();
  }
}
