package dev.pleach.browser.instead.javax.crypto.spec;

import org.teavm.classlib.java.security.spec.TAlgorithmParameterSpec;

/** The initialization vector or nonce of a cipher. */
public class IvParameterSpec implements TAlgorithmParameterSpec {
  private final byte[] iv;

  public IvParameterSpec(byte[] iv) {
    this.iv = iv.clone();
  }

  public byte[] getIV() {
    return iv.clone();
  }
}
