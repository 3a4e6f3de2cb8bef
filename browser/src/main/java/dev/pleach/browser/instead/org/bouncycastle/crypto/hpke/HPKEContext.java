package dev.pleach.browser.instead.org.bouncycastle.crypto.hpke;

import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.modes.ChaCha20Poly1305;
import org.bouncycastle.crypto.params.*;

/** Encrypts or decrypts a sequence of HPKE messages with ChaCha20-Poly1305. */
public class HPKEContext {
  private final byte[] key, nonce;
  private int seq;

  HPKEContext(byte[] key, byte[] nonce) {
    this.key = key;
    this.nonce = nonce;
  }

  byte[] run(boolean seals, byte[] aad, byte[] in) throws InvalidCipherTextException {
    byte[] n = nonce.clone();
    n[11] ^= (byte) seq;
    n[10] ^= (byte) (seq >> 8);
    seq++;
    ChaCha20Poly1305 c = new ChaCha20Poly1305();
    c.init(seals, new ParametersWithIV(new KeyParameter(key), n));
    c.processAADBytes(aad, 0, aad.length);
    byte[] out = new byte[c.getOutputSize(in.length)];
    int at = c.processBytes(in, 0, in.length, out, 0);
    c.doFinal(out, at);
    return out;
  }

  public byte[] seal(byte[] aad, byte[] text) throws InvalidCipherTextException {
    return run(true, aad, text);
  }

  public byte[] open(byte[] aad, byte[] sealed) throws InvalidCipherTextException {
    return run(false, aad, sealed);
  }
}
