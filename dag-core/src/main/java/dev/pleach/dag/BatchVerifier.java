package dev.pleach.dag;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Verifies many signatures of one key with one equation (Bernstein, Duif, Lange, Schwabe, Yang:
 * High-speed high-security signatures, 2012, section 5):
 *
 * <pre>[8]([sum z S]B - [sum z k]A - sum [z]R) = 0</pre>
 *
 * <p>The checks of the key, of S and of R are those of {@link StrictEd25519}, and both equations
 * include the cofactor 8. A batch of valid signatures therefore always passes, and any other batch
 * passes with a probability of 2^-128. The factors z have 128 bits and are derived from a hash of
 * the whole batch, so an attacker cannot choose signatures that fit the factors, and every replica
 * gets the same result.
 */
final class BatchVerifier {
  private static final int FACTOR_BYTES = 16;
  private static final int CHALLENGE_BYTES = 64;
  private static final int SCALAR_BYTES = 32;
  private static final int ENTRY_BYTES = CHALLENGE_BYTES + SCALAR_BYTES;
  private static final int COFACTOR_BITS = 3;

  private BatchVerifier() {}

  /** Returns true if all signatures are valid. The lists must have the same size. */
  static boolean verifyAll(PublicKey key, List<byte[]> messages, List<Signature> signatures) {
    int count = signatures.size();
    int[] points = new int[count * PointSum.POINT_SIZE];
    // Each entry contains k, which is a hash of R, the key and the message, and then S.
    ByteBuffer entries = ByteBuffer.allocate(count * ENTRY_BYTES);
    for (int i = 0; i < count; i++) {
      byte[] signature = signatures.get(i).raw();
      byte[] r = Arrays.copyOf(signature, PublicKey.BYTES);
      Optional<AffinePoint> point = AffinePoint.decode(r);
      if (point.isEmpty() || !StrictEd25519.scalarBelowOrder(signature)) {
        return false;
      }
      point.get().writeTo(points, i * PointSum.POINT_SIZE);
      entries.put(Hashing.sha512(r, key.raw(), messages.get(i)));
      entries.put(signature, PublicKey.BYTES, SCALAR_BYTES);
    }
    return count == 0
        || (StrictEd25519.isValidKey(key) && holdsEquation(key, points, entries.array()));
  }

  private static boolean holdsEquation(PublicKey key, int[] points, byte[] entries) {
    byte[] seed = Hashing.sha256(entries);
    byte[][] factors = new byte[entries.length / ENTRY_BYTES][];
    BigInteger sumOfK = BigInteger.ZERO;
    BigInteger sumOfS = BigInteger.ZERO;
    for (int i = 0; i < factors.length; i++) {
      byte[] index = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
      factors[i] = Arrays.copyOf(Hashing.sha256(seed, index), FACTOR_BYTES);
      BigInteger factor = Scalars.decode(factors[i]);
      int offset = i * ENTRY_BYTES;
      sumOfK = sumOfK.add(factor.multiply(scalar(entries, offset, CHALLENGE_BYTES)));
      sumOfS = sumOfS.add(factor.multiply(scalar(entries, offset + CHALLENGE_BYTES, SCALAR_BYTES)));
    }
    PointSum total = negatedSumOfMultiples(points, factors);
    total.add(FrequentKeyVerifier.computeR(key, Scalars.reduce(sumOfS), Scalars.reduce(sumOfK)));
    for (int bit = 0; bit < COFACTOR_BITS; bit++) {
      total.doubleInPlace();
    }
    return total.isNeutral();
  }

  private static BigInteger scalar(byte[] entries, int offset, int length) {
    return Scalars.decode(Arrays.copyOfRange(entries, offset, offset + length));
  }

  /**
   * Computes -(sum [z]R) with Pippenger's bucket method. For each digit position of the factors,
   * the points with equal digits are added first, so that each digit value is multiplied only once.
   */
  private static PointSum negatedSumOfMultiples(int[] points, byte[][] factors) {
    int bits = digitBits(factors.length);
    int positions = FACTOR_BYTES * Byte.SIZE / bits + 1;
    int[][] digits = new int[factors.length][];
    Arrays.setAll(digits, i -> Scalars.signedDigits(factors[i], bits, positions));
    PointSum[] buckets = new PointSum[1 << (bits - 1)];
    Arrays.setAll(buckets, _ -> new PointSum());
    PointSum total = new PointSum();
    for (int position = positions - 1; position >= 0; position--) {
      for (int bit = 0; bit < bits; bit++) {
        total.doubleInPlace();
      }
      for (int i = 0; i < digits.length; i++) {
        int digit = digits[i][position];
        if (digit != 0) {
          buckets[Math.abs(digit) - 1].add(points, i * PointSum.POINT_SIZE, digit > 0);
        }
      }
      drainBuckets(buckets, total);
    }
    return total;
  }

  /** Adds the first bucket once, the second bucket twice and so on, and empties the buckets. */
  private static void drainBuckets(PointSum[] buckets, PointSum total) {
    PointSum upper = buckets[buckets.length - 1];
    total.add(upper);
    for (int i = buckets.length - 2; i >= 0; i--) {
      upper.add(buckets[i]);
      total.add(upper);
      buckets[i].reset();
    }
    upper.reset();
  }

  /** Returns the digit width, from 4 to 8 bits, that needs the fewest point additions. */
  private static int digitBits(int count) {
    int log2 = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(count);
    return Math.max(4, Math.min(Byte.SIZE, log2 - 2));
  }
}
