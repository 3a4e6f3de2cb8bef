package dev.pleach.browser.instead.org.bouncycastle.crypto.hpke;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.*;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * Implements HPKE (RFC 9180), but only in base mode with X25519, HKDF-SHA-256 and
 * ChaCha20-Poly1305.
 */
public class HPKE {
  private static final byte[] KEM = {'K', 'E', 'M', 0, 0x20};
  private static final byte[] SUITE = {'H', 'P', 'K', 'E', 0, 0x20, 0, 1, 0, 3};
  private static final byte[] NONE = {};

  public HPKE(byte mode, short kem, short kdf, short aead) {
    if (mode != 0 || kem != 0x20 || kdf != 1 || aead != 3)
      throw new IllegalArgumentException("unsupported cipher suite");
  }

  private static byte[] concat(byte[]... parts) {
    int n = 0;
    for (byte[] p : parts) n += p.length;
    byte[] all = new byte[n];
    n = 0;
    for (byte[] p : parts) {
      System.arraycopy(p, 0, all, n, p.length);
      n += p.length;
    }
    return all;
  }

  private static byte[] ascii(String s) {
    return s.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] mac(byte[] key, byte[] text) {
    HMac mac = new HMac(new SHA256Digest());
    mac.init(new KeyParameter(key));
    mac.update(text, 0, text.length);
    byte[] out = new byte[32];
    mac.doFinal(out, 0);
    return out;
  }

  private static byte[] extract(byte[] suite, byte[] salt, String label, byte[] ikm) {
    return mac(
        salt.length == 0 ? new byte[32] : salt, concat(ascii("HPKE-v1"), suite, ascii(label), ikm));
  }

  private static byte[] expand(byte[] suite, byte[] prk, String label, byte[] info, int length) {
    return Arrays.copyOf(
        mac(
            prk,
            concat(
                new byte[] {0, (byte) length},
                ascii("HPKE-v1"),
                suite,
                ascii(label),
                info,
                new byte[] {1})),
        length);
  }

  public AsymmetricKeyParameter deserializePublicKey(byte[] key) {
    return new X25519PublicKeyParameters(key, 0);
  }

  public AsymmetricCipherKeyPair deserializePrivateKey(byte[] secret, byte[] point) {
    return new AsymmetricCipherKeyPair(
        (AsymmetricKeyParameter) new X25519PublicKeyParameters(point, 0),
        new X25519PrivateKeyParameters(secret, 0));
  }

  public AsymmetricCipherKeyPair deriveKeyPair(byte[] ikm) {
    byte[] secret = expand(KEM, extract(KEM, NONE, "dkp_prk", ikm), "sk", NONE, 32);
    byte[] point = new byte[32];
    X25519.generatePublicKey(secret, 0, point, 0);
    return deserializePrivateKey(secret, point);
  }

  private byte[][] keys(
      byte[] secret, byte[] other, byte[] encapsulated, byte[] recipient, byte[] info) {
    byte[] dh = new byte[32];
    if (!X25519.calculateAgreement(secret, 0, other, 0, dh, 0))
      throw new IllegalStateException("a point of small order");
    byte[] shared =
        expand(
            KEM,
            extract(KEM, NONE, "eae_prk", dh),
            "shared_secret",
            concat(encapsulated, recipient),
            32);
    byte[] context =
        concat(
            new byte[1],
            extract(SUITE, NONE, "psk_id_hash", NONE),
            extract(SUITE, NONE, "info_hash", info));
    byte[] prk = extract(SUITE, shared, "secret", NONE);
    return new byte[][] {
      expand(SUITE, prk, "key", context, 32), expand(SUITE, prk, "base_nonce", context, 12)
    };
  }

  public HPKEContextWithEncapsulation setupBaseS(
      AsymmetricKeyParameter recipient, byte[] info, AsymmetricCipherKeyPair own) {
    byte[] to = ((X25519PublicKeyParameters) recipient).getEncoded(),
        point = ((X25519PublicKeyParameters) own.getPublic()).getEncoded();
    byte[][] k =
        keys(((X25519PrivateKeyParameters) own.getPrivate()).getEncoded(), to, point, to, info);
    return new HPKEContextWithEncapsulation(k[0], k[1], point);
  }

  public HPKEContext setupBaseR(byte[] encapsulated, AsymmetricCipherKeyPair own, byte[] info) {
    byte[][] k =
        keys(
            ((X25519PrivateKeyParameters) own.getPrivate()).getEncoded(),
            encapsulated,
            encapsulated,
            ((X25519PublicKeyParameters) own.getPublic()).getEncoded(),
            info);
    return new HPKEContext(k[0], k[1]);
  }
}
