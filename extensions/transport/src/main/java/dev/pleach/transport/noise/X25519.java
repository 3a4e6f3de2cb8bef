package dev.pleach.transport.noise;

import dev.pleach.dag.InternalApi;

/**
 * An X25519 key pair (RFC 7748), represented as raw 32-byte arrays. Uses BouncyCastle, which takes
 * half as long as the JDK.
 *
 * @hidden
 */
@InternalApi
public final class X25519 {
  public static final int BYTES = org.bouncycastle.math.ec.rfc7748.X25519.POINT_SIZE;

  private final byte[] secret;
  private final byte[] publicKey = new byte[BYTES];

  private X25519(byte[] secret) {
    this.secret = secret;
    org.bouncycastle.math.ec.rfc7748.X25519.generatePublicKey(secret, 0, publicKey, 0);
  }

  /** Creates the key pair whose private key is derived from 32 random bytes. */
  public static X25519 ofSecret(byte[] secret) {
    if (secret.length != BYTES) {
      throw new IllegalArgumentException("an X25519 secret has 32 bytes, got " + secret.length);
    }
    return new X25519(secret.clone());
  }

  public byte[] publicKey() {
    return publicKey.clone();
  }

  /**
   * Computes the shared secret with a peer's public key.
   *
   * @throws NoiseException if the key has small order, so that the secret would be all zeros
   */
  byte[] agree(byte[] peerKey) throws NoiseException {
    byte[] shared = new byte[BYTES];
    if (!org.bouncycastle.math.ec.rfc7748.X25519.calculateAgreement(
        secret, 0, peerKey, 0, shared, 0)) {
      throw NoiseException.unauthenticated("noise: key of small order");
    }
    return shared;
  }
}
