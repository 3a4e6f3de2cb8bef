package dev.pleach.browser.instead.org.bouncycastle.crypto.hpke;

/** The HPKE context of a sender, with the encapsulated key for the recipient. */
public class HPKEContextWithEncapsulation extends HPKEContext {
  private final byte[] encapsulation;

  HPKEContextWithEncapsulation(byte[] key, byte[] nonce, byte[] encapsulation) {
    super(key, nonce);
    this.encapsulation = encapsulation;
  }

  public byte[] getEncapsulation() {
    return encapsulation.clone();
  }
}
