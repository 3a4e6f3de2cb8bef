package dev.pleach.dag;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.Optional;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Verifies Ed25519 signatures with the same result on every runtime.
 *
 * <p>Libraries disagree about malformed signatures and signatures with a torsion component, and two
 * replicas that disagree about one block diverge permanently. This class therefore makes its own
 * checks before it calls the library:
 *
 * <ol>
 *   <li>the signature has 64 bytes and the key has 32 bytes;
 *   <li>S is below the group order L;
 *   <li>the key and R are canonical encodings of points on the curve that do not have small order,
 *       and the key is in the prime-order subgroup (this result is cached per key);
 *   <li>the cofactored equation [8][S]B = [8]R + [8][k]A holds (RFC 8032, 5.1.7, first form), which
 *       is the check that BouncyCastle makes.
 * </ol>
 *
 * Any exception during verification means that the signature is invalid. {@link
 * FrequentKeyVerifier} provides a fast path for valid signatures.
 */
final class StrictEd25519 {
  private static final int POINT_BYTES = 32;
  private static final int KEYS_CACHED_MAX = 10_000;

  /** The group order L = 2^252 + 27742317777372353535851937790883648493, little-endian. */
  private static final byte[] ORDER =
      Hex.parse("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010");

  /** Caches the decoded point of each recently seen key, or empty if the key is invalid. */
  private static final Cache<PublicKey, Optional<Ed25519.PublicPoint>> KEYS =
      CacheBuilder.newBuilder().maximumSize(KEYS_CACHED_MAX).build();

  private StrictEd25519() {}

  static boolean verify(PublicKey key, byte[] message, byte[] signature) {
    try {
      if (signature.length != Signature.BYTES || !scalarBelowOrder(signature)) {
        return false;
      }
      Optional<Ed25519.PublicPoint> point = validPoint(key);
      return point.isPresent()
          && (FrequentKeyVerifier.tryVerify(key, message, signature)
              || pointIsValid(signature)
                  && Ed25519.verify(signature, 0, point.get(), message, 0, message.length));
    } catch (RuntimeException _) {
      return false;
    }
  }

  /** Returns true if a key is the canonical encoding of a point of prime order. */
  static boolean isValidKey(PublicKey key) {
    return validPoint(key).isPresent();
  }

  private static Optional<Ed25519.PublicPoint> validPoint(PublicKey key) {
    Optional<Ed25519.PublicPoint> cached = KEYS.getIfPresent(key);
    if (cached != null) {
      return cached;
    }
    Optional<Ed25519.PublicPoint> point =
        Optional.ofNullable(Ed25519.validatePublicKeyFullExport(key.raw(), 0));
    KEYS.put(key, point);
    return point;
  }

  /**
   * Applies BouncyCastle's partial validation to R: the point must be canonical, on the curve, and
   * not of small order.
   */
  private static boolean pointIsValid(byte[] signature) {
    return Ed25519.validatePublicKeyPartial(signature, 0);
  }

  static boolean scalarBelowOrder(byte[] signature) {
    for (int i = POINT_BYTES - 1; i >= 0; i--) {
      int s = signature[POINT_BYTES + i] & 0xff;
      int l = ORDER[i] & 0xff;
      if (s != l) {
        return s < l;
      }
    }
    return false;
  }
}
