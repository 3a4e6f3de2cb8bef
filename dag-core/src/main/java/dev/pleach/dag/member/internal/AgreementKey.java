package dev.pleach.dag.member.internal;

import dev.pleach.dag.internal.Hmac;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Set;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * The X25519 key pair for which content keys are wrapped. Each device and each invite has one. The
 * key is derived from the seed of the Ed25519 key of the device or invite, so nothing else needs to
 * be stored.
 */
final class AgreementKey {
  static final int BYTES = X25519.POINT_SIZE;

  /** The field prime, 2^255 - 19. */
  private static final BigInteger PRIME =
      BigInteger.ONE.shiftLeft(255).subtract(BigInteger.valueOf(19));

  /** The coordinates of all points whose order divides 8, on the curve and on its twist. */
  private static final Set<BigInteger> SMALL_ORDER =
      Set.of(
          BigInteger.ZERO,
          BigInteger.ONE,
          PRIME.subtract(BigInteger.ONE),
          new BigInteger("00b8495f16056286fdb1329ceb8d09da6ac49ff1fae35616aeb8413b7c7aebe0", 16),
          new BigInteger("57119fd0dd4e22d8868e1c58c45c44045bef839c55b1d0b1248c50a3bc959c5f", 16));

  private final byte[] scalar;
  private final byte[] point = new byte[BYTES];

  private AgreementKey(byte[] scalar) {
    this.scalar = scalar;
    X25519.generatePublicKey(scalar, 0, point, 0);
  }

  /** Derives the key from a 32-byte seed. */
  static AgreementKey ofSeed(byte[] seed) {
    return new AgreementKey(Hmac.derive(seed, "pleach x25519 1"));
  }

  byte[] scalar() {
    return scalar.clone();
  }

  byte[] point() {
    return point.clone();
  }

  /**
   * Returns the recipient id of a public key, which is its first 8 bytes. A recipient uses this id
   * to find the keys that are wrapped for it.
   */
  static long recipientId(byte[] point) {
    return ByteBuffer.wrap(point).getLong();
  }

  /**
   * Returns false for the few points of small order. No key can be wrapped for such a point, so
   * creating a new content key would fail for that recipient.
   */
  static boolean isUsable(byte[] point) {
    return !SMALL_ORDER.contains(coordinate(point));
  }

  /** Decodes a point as X25519 does: little-endian, ignoring the highest bit, modulo the prime. */
  private static BigInteger coordinate(byte[] point) {
    byte[] bigEndian = new byte[BYTES];
    for (int i = 0; i < BYTES; i++) {
      bigEndian[i] = point[BYTES - 1 - i];
    }
    bigEndian[0] &= 0x7f;
    return new BigInteger(1, bigEndian).mod(PRIME);
  }
}
