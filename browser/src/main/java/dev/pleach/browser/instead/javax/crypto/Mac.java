package dev.pleach.browser.instead.javax.crypto;

import java.security.NoSuchAlgorithmException;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.teavm.classlib.java.security.TInvalidKeyException;
import org.teavm.classlib.java.security.TKey;

/** Replaces {@code javax.crypto.Mac} with an implementation of HMAC-SHA-256. */
public class Mac implements Cloneable {
  private SHA256Digest inner;
  private byte[] outer;
  private byte[] innerPad;

  private Mac() {}

  public static Mac getInstance(String algorithm) throws NoSuchAlgorithmException {
    if (!algorithm.equals("HmacSHA256")) throw new NoSuchAlgorithmException(algorithm);
    return new Mac();
  }

  public void init(TKey with) throws TInvalidKeyException {
    byte[] key = with.getEncoded();
    if (key.length > 64) {
      SHA256Digest d = new SHA256Digest();
      d.update(key, 0, key.length);
      key = new byte[32];
      d.doFinal(key, 0);
    }
    innerPad = new byte[64];
    outer = new byte[64];
    for (int i = 0; i < 64; i++) {
      int k = i < key.length ? key[i] : 0;
      innerPad[i] = (byte) (k ^ 0x36);
      outer[i] = (byte) (k ^ 0x5c);
    }
    reset();
  }

  private void reset() {
    inner = new SHA256Digest();
    inner.update(innerPad, 0, 64);
  }

  public void update(byte[] part) {
    inner.update(part, 0, part.length);
  }

  public byte[] doFinal() {
    byte[] out = new byte[32];
    inner.doFinal(out, 0);
    SHA256Digest d = new SHA256Digest();
    d.update(outer, 0, 64);
    d.update(out, 0, 32);
    d.doFinal(out, 0);
    reset();
    return out;
  }

  public byte[] doFinal(byte[] last) {
    update(last);
    return doFinal();
  }

  @Override
  public Object clone() throws CloneNotSupportedException {
    Mac copy = new Mac();
    copy.inner = new SHA256Digest(inner);
    copy.outer = outer;
    copy.innerPad = innerPad;
    return copy;
  }
}
