package dev.pleach.dag;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.Arrays;
import java.util.Optional;

/**
 * Speeds up signature verification for frequently used keys, for example while the documents of one
 * peer are received. With the precomputed {@link PointMultiples} of a key, a verification takes
 * less than half the time.
 *
 * <p>The multiples are used to compute R = [S]B - [k]A. A signature that contains exactly these
 * bytes satisfies the rule of {@link StrictEd25519}: the bytes are the canonical encoding of a
 * point in the prime-order subgroup, where only the neutral point has small order. This class
 * decides nothing about any other signature, so the verification result is the same with and
 * without the multiples.
 */
final class FrequentKeyVerifier {
  /** The number of verifications that cost as much as computing the multiples of one key. */
  private static final int PRECOMPUTE_THRESHOLD = 5;

  /**
   * The threshold when the cache is full and keys evict each other. With this threshold, computing
   * multiples adds at most 10% to the cost.
   */
  private static final int PRECOMPUTE_THRESHOLD_WHEN_FULL = 50;

  /** The maximum number of cached keys. The multiples of one key take 42 KB. */
  private static final int KEYS_MAX = 128;

  private static final int COUNTED_KEYS_MAX = 10_000;

  /**
   * The multiples by key. The cache has a single segment, because each segment of a cache evicts
   * keys as soon as its own share is full.
   */
  private static final Cache<PublicKey, PointMultiples> MULTIPLES =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(KEYS_MAX).build();

  /**
   * The number of verifications by key. Concurrent updates can lose an increment, which is harmless
   * because the count is only a hint.
   */
  private static final Cache<PublicKey, Integer> VERIFICATION_COUNTS =
      CacheBuilder.newBuilder().maximumSize(COUNTED_KEYS_MAX).build();

  /** Lazily computes the multiples of the base point B when the first key needs them. */
  private static final class BasePoint {
    static final PointMultiples MULTIPLES =
        PointMultiples.of(Hex.parse("58" + "66".repeat(PublicKey.BYTES - 1)));
  }

  private FrequentKeyVerifier() {}

  /**
   * Returns true if the precomputed multiples prove that the signature is valid. A result of false
   * does not mean that the signature is invalid.
   *
   * @param key a key in the prime-order subgroup
   * @param signature 64 bytes, with S below the group order
   */
  static boolean tryVerify(PublicKey key, byte[] message, byte[] signature) {
    return multiples(key)
        .map(found -> matchesComputedR(found, key, message, signature))
        .orElse(false);
  }

  private static boolean matchesComputedR(
      PointMultiples multiples, PublicKey key, byte[] message, byte[] signature) {
    byte[] r = Arrays.copyOf(signature, PublicKey.BYTES);
    byte[] s = Arrays.copyOfRange(signature, PublicKey.BYTES, Signature.BYTES);
    byte[] k = Scalars.reduce(Scalars.decode(Hashing.sha512(r, key.raw(), message)));
    byte[] expected = BasePoint.MULTIPLES.multiplyAndSubtract(s, multiples, k).encode();
    return Arrays.equals(r, expected) && !Arrays.equals(r, PointSum.NEUTRAL);
  }

  private static Optional<PointMultiples> multiples(PublicKey key) {
    PointMultiples cached = MULTIPLES.getIfPresent(key);
    return Optional.ofNullable(cached == null && isFrequent(key) ? precompute(key) : cached);
  }

  private static PointMultiples precompute(PublicKey key) {
    PointMultiples multiples = PointMultiples.of(key.raw());
    MULTIPLES.put(key, multiples);
    return multiples;
  }

  /**
   * Returns [s]B - [k]A, and precomputes the multiples of the key A if they are not cached.
   *
   * @param key a key in the prime-order subgroup
   */
  static PointSum computeR(PublicKey key, byte[] s, byte[] k) {
    PointMultiples cached = MULTIPLES.getIfPresent(key);
    return BasePoint.MULTIPLES.multiplyAndSubtract(s, cached == null ? precompute(key) : cached, k);
  }

  private static boolean isFrequent(PublicKey key) {
    Integer before = VERIFICATION_COUNTS.getIfPresent(key);
    int checks = before == null ? 1 : before + 1;
    boolean isFrequent =
        checks
            > (MULTIPLES.size() < KEYS_MAX ? PRECOMPUTE_THRESHOLD : PRECOMPUTE_THRESHOLD_WHEN_FULL);
    VERIFICATION_COUNTS.put(key, isFrequent ? 0 : checks); // recount if the key is evicted
    return isFrequent;
  }
}
