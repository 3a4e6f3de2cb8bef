package dev.pleach.browser.instead.javax.crypto;

import dev.pleach.browser.instead.javax.crypto.spec.IvParameterSpec;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESLightEngine;
import org.bouncycastle.crypto.modes.ChaCha20Poly1305;
import org.bouncycastle.crypto.modes.SICBlockCipher;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.teavm.classlib.java.security.TKey;
import org.teavm.classlib.java.security.spec.TAlgorithmParameterSpec;

/** Replaces {@code javax.crypto.Cipher} with Bouncy Castle's AES-CTR and ChaCha20-Poly1305. */
public class Cipher {
  public static final int ENCRYPT_MODE = 1;
  public static final int DECRYPT_MODE = 2;
  private final boolean isCounter;
  private SICBlockCipher counter;
  private ChaCha20Poly1305 sealed;

  private Cipher(boolean isCounter) {
    this.isCounter = isCounter;
  }

  public static Cipher getInstance(String name) throws NoSuchAlgorithmException {
    if (name.equals("AES/CTR/NoPadding")) return new Cipher(true);
    if (name.equals("ChaCha20-Poly1305")) return new Cipher(false);
    throw new NoSuchAlgorithmException(name);
  }

  public void init(int mode, TKey key, TAlgorithmParameterSpec iv) throws GeneralSecurityException {
    ParametersWithIV with =
        new ParametersWithIV(new KeyParameter(key.getEncoded()), ((IvParameterSpec) iv).getIV());
    if (isCounter) {
      counter = (SICBlockCipher) SICBlockCipher.newInstance(new AESLightEngine());
      counter.init(true, with);
    } else {
      sealed = new ChaCha20Poly1305();
      sealed.init(mode == ENCRYPT_MODE, with);
    }
  }

  public void updateAAD(byte[] more) {
    sealed.processAADBytes(more, 0, more.length);
  }

  public byte[] doFinal(byte[] in) throws GeneralSecurityException {
    return doFinal(in, 0, in.length);
  }

  public byte[] doFinal(byte[] in, int from, int length) throws GeneralSecurityException {
    byte[] out = new byte[isCounter ? length : sealed.getOutputSize(length)];
    int n = doFinal(in, from, length, out, 0);
    return n == out.length ? out : Arrays.copyOf(out, n);
  }

  public int doFinal(byte[] in, int from, int length, byte[] out, int at)
      throws GeneralSecurityException {
    if (isCounter) return counter.processBytes(in, from, length, out, at);
    try {
      int n = sealed.processBytes(in, from, length, out, at);
      return n + sealed.doFinal(out, at + n);
    } catch (InvalidCipherTextException _) {
      throw new AEADBadTagException("tag mismatch");
    }
  }
}
