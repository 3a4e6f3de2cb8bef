package dev.pleach.browser.instead.dev.pleach.adapter.libp2p.internal.noise;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;

/** Performs the X25519 key agreement of the Noise handshake with Bouncy Castle. */
public final class X25519 {
  private final byte[] secret, point = new byte[32];

  private X25519(byte[] secret) {
    this.secret = secret;
    org.bouncycastle.math.ec.rfc7748.X25519.generatePublicKey(secret, 0, point, 0);
  }

  public static X25519 ofSecret(byte[] secret) {
    return new X25519(secret.clone());
  }

  public byte[] publicKey() {
    return point.clone();
  }

  public byte[] agree(byte[] peer) throws WireFault {
    byte[] shared = new byte[32];
    if (!org.bouncycastle.math.ec.rfc7748.X25519.calculateAgreement(secret, 0, peer, 0, shared, 0))
      throw new WireFault(WireFault.Kind.UNAUTHENTICATED, "noise: key of small order");
    return shared;
  }
}
