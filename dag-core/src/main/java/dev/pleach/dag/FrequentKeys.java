package dev.pleach.dag;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;

/**
 * Keys of which many signatures are checked, as when a peer's documents come in: a check takes less
 * than half the time with {@link PointMultiples} of the key.
 *
 * <p>They give R = [S]B - [k]A, and a signature that holds exactly these bytes meets the rule of
 * {@link StrictEd25519}: they are the canonical encoding of a point in the subgroup of prime order,
 * where only the neutral one is of small order. Nothing is said of any other signature, so verdicts
 * are the same with multiples and without.
 */
final class FrequentKeys {
  /** Multiples cost as much as so many checks. */
  private static final int CHECKS_FIRST = 5;

  /** Where keys must push each other out, making multiples adds a tenth at most. */
  private static final int CHECKS_WHEN_FULL = 50;

  /** Those of a key take 42 KB. */
  private static final int KEYS_MAX = 128;

  private static final int COUNTED_MAX = 10_000;

  /** Encoding of the neutral point. */
  private static final byte[] NEUTRAL = new PointSum().encode();

  private static final BigInteger ORDER =
      BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));

  /** In one part, since each part of a cache drops keys when its own share is full. */
  private static final Cache<PublicKey, PointMultiples> MULTIPLES =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(KEYS_MAX).build();

  /** Two threads that count at once may lose one: it is a hint. */
  private static final Cache<PublicKey, Integer> CHECKS =
      CacheBuilder.newBuilder().maximumSize(COUNTED_MAX).build();

  /** The point B, made when the first key needs it. */
  private static final class Base {
    static final PointMultiples MULTIPLES =
        PointMultiples.of(Hex.parse("58" + "66".repeat(PublicKey.BYTES - 1)));
  }

  private FrequentKeys() {}

  /**
   * Returns true if the signature is known to be valid; false says nothing.
   *
   * @param key in the subgroup of prime order
   * @param signature 64 bytes, with S below the order
   */
  static boolean confirm(PublicKey key, byte[] message, byte[] signature) {
    return multiples(key).map(found -> isExact(found, key, message, signature)).orElse(false);
  }

  private static boolean isExact(
      PointMultiples multiples, PublicKey key, byte[] message, byte[] signature) {
    byte[] r = Arrays.copyOf(signature, PublicKey.BYTES);
    byte[] s = Arrays.copyOfRange(signature, PublicKey.BYTES, Signature.BYTES);
    byte[] k = modOrder(Hashing.sha512(r, key.raw(), message));
    byte[] expected = Base.MULTIPLES.timesLess(s, multiples, k).encode();
    return Arrays.equals(r, expected) && !Arrays.equals(r, NEUTRAL);
  }

  private static Optional<PointMultiples> multiples(PublicKey key) {
    PointMultiples known = MULTIPLES.getIfPresent(key);
    if (known == null && isFrequent(key)) {
      known = PointMultiples.of(key.raw());
      MULTIPLES.put(key, known);
    }
    return Optional.ofNullable(known);
  }

  private static boolean isFrequent(PublicKey key) {
    Integer before = CHECKS.getIfPresent(key);
    int checks = before == null ? 1 : before + 1;
    boolean isFrequent = checks > (MULTIPLES.size() < KEYS_MAX ? CHECKS_FIRST : CHECKS_WHEN_FULL);
    CHECKS.put(key, isFrequent ? 0 : checks); // it counts anew if others push it out
    return isFrequent;
  }

  private static byte[] modOrder(byte[] littleEndian) {
    byte[] rest = new BigInteger(1, reversed(littleEndian)).mod(ORDER).toByteArray();
    return Arrays.copyOf(reversed(rest), PublicKey.BYTES);
  }

  private static byte[] reversed(byte[] bytes) {
    byte[] reversed = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      reversed[i] = bytes[bytes.length - 1 - i];
    }
    return reversed;
  }
}
