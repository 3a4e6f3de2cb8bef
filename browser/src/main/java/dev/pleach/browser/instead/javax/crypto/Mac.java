package dev.pleach.browser.instead.javax.crypto;

import java.security.NoSuchAlgorithmException;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;
import org.teavm.classlib.java.security.TInvalidKeyException;
import org.teavm.classlib.java.security.TKey;

/** Replaces {@code javax.crypto.Mac} with Bouncy Castle's HMAC-SHA-256. */
public class Mac implements Cloneable {
  private final HMac hmac = new HMac(new SHA256Digest());
  private KeyParameter key;

  private Mac() {}

  public static Mac getInstance(String algorithm) throws NoSuchAlgorithmException {
    if (!algorithm.equals("HmacSHA256")) throw new NoSuchAlgorithmException(algorithm);
    return new Mac();
  }

  public void init(TKey with) throws TInvalidKeyException {
    key = new KeyParameter(with.getEncoded());
    hmac.init(key);
  }

  public void update(byte[] part) {
    hmac.update(part, 0, part.length);
  }

  public byte[] doFinal() {
    byte[] out = new byte[hmac.getMacSize()];
    hmac.doFinal(out, 0);
    return out;
  }

  public byte[] doFinal(byte[] last) {
    update(last);
    return doFinal();
  }

  /**
   * Returns an instance with the same key. Unlike the JDK's method, this method does not copy
   * pending input, because Pleach clones only unused instances.
   */
  @Override
  public Object clone() throws CloneNotSupportedException {
    Mac copy = new Mac();
    copy.key = key;
    copy.hmac.init(key);
    return copy;
  }
}
