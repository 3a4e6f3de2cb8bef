package dev.pleach.dag.internal;

import dev.pleach.dag.SealingKey;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.modes.ChaCha20Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts with ChaCha20-Poly1305 (RFC 8439) under one key. Uses the cipher of the
 * platform, or Bouncy Castle on a platform without that cipher, such as Android 8.
 *
 * <p>The input and the output may overlap only if both start at the same position.
 *
 * <p>Not thread-safe. Consecutive calls on one instance must use different nonces, even for
 * decryption.
 */
public final class ChaChaPoly {
  private static final boolean HAS_PLATFORM_CIPHER = platformCipher() != null;

  private final SecretKeySpec key;
  private final @Nullable Cipher cipher;

  /** Creates a cipher from a copy of a key of 32 bytes. */
  public ChaChaPoly(byte[] key) {
    this(key, HAS_PLATFORM_CIPHER);
  }

  ChaChaPoly(byte[] key, boolean usesPlatformCipher) {
    this.key = new SecretKeySpec(key, "ChaCha20");
    this.cipher = usesPlatformCipher ? platformCipher() : null;
  }

  private static @Nullable Cipher platformCipher() {
    try {
      return Cipher.getInstance("ChaCha20-Poly1305");
    } catch (GeneralSecurityException _) {
      return null;
    }
  }

  /** Encrypts {@code length} bytes into {@code out}, and returns {@code length + 16}. */
  public int encrypt(
      byte[] nonce, byte[] associatedData, byte[] in, int from, int length, byte[] out, int at) {
    return process(true, nonce, associatedData, in, from, length, out, at);
  }

  /**
   * Decrypts {@code length} bytes into {@code out}, and returns the length of the plaintext.
   * Returns -1 if authentication fails, and the caller must then discard the output.
   */
  public int decrypt(
      byte[] nonce, byte[] associatedData, byte[] in, int from, int length, byte[] out, int at) {
    return length < SealingKey.TAG_BYTES
        ? -1
        : process(false, nonce, associatedData, in, from, length, out, at);
  }

  private int process(
      boolean encrypts,
      byte[] nonce,
      byte[] associatedData,
      byte[] in,
      int from,
      int length,
      byte[] out,
      int at) {
    try {
      if (cipher != null) {
        cipher.init(
            encrypts ? Cipher.ENCRYPT_MODE : Cipher.DECRYPT_MODE, key, new IvParameterSpec(nonce));
        cipher.updateAAD(associatedData);
        return cipher.doFinal(in, from, length, out, at);
      }
      ChaCha20Poly1305 fallback = new ChaCha20Poly1305();
      fallback.init(encrypts, new ParametersWithIV(new KeyParameter(key.getEncoded()), nonce));
      fallback.processAADBytes(associatedData, 0, associatedData.length);
      int written = fallback.processBytes(in, from, length, out, at);
      return written + fallback.doFinal(out, at + written);
    } catch (AEADBadTagException | InvalidCipherTextException _) {
      return -1;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(encrypts ? "encryption failed" : "decryption failed", e);
    }
  }
}
