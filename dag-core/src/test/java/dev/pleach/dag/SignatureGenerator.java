package dev.pleach.dag;

import static dev.pleach.dag.CurvePoint.BASE;
import static dev.pleach.dag.CurvePoint.L;
import static dev.pleach.dag.CurvePoint.P;
import static java.math.BigInteger.ZERO;

import dev.pleach.dag.CraftedSignatures.Case;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Generates Ed25519 edge cases for one random key. Wherever possible, an invalid case satisfies the
 * cofactored equation, so that only a precheck rejects the case. Not thread-safe.
 */
final class SignatureGenerator {
  private static final List<CurvePoint> SMALL_ORDER = CraftedSignatures.smallOrderPoints();

  private final Random random;
  private final BigInteger secret;
  private final BigInteger nonce;
  private final CurvePoint keyPoint;
  private final CurvePoint noncePoint;

  SignatureGenerator(Random random) {
    this.random = random;
    this.secret = new BigInteger(512, random).mod(L);
    this.nonce = new BigInteger(512, random).mod(L);
    this.keyPoint = BASE.times(secret);
    this.noncePoint = BASE.times(nonce);
  }

  /** Returns a valid signature of a new message. */
  Case ordinary() {
    return sign("ordinary", keyPoint.encode(), secret, noncePoint.encode(), nonce);
  }

  /** Returns a signature whose R has a torsion component. Such a signature is valid. */
  Case mixedOrderR() {
    return sign("R of mixed order", keyPoint.encode(), secret, addTorsion(noncePoint), nonce);
  }

  /** Returns one case for each kind of invalid signature. */
  List<Case> invalidCases() {
    List<Case> cases = new ArrayList<>(invalidPoints());
    cases.addAll(alterationsOf(ordinary()));
    return cases;
  }

  private List<Case> invalidPoints() {
    byte[] key = keyPoint.encode();
    byte[] r = noncePoint.encode();
    return List.of(
        sign("key of mixed order", addTorsion(keyPoint), secret, r, nonce),
        sign("key of small order", smallOrderPoint(), ZERO, r, nonce),
        sign("R of small order", key, secret, smallOrderPoint(), ZERO),
        sign("R is the identity", key, secret, CurvePoint.IDENTITY.encode(), ZERO),
        sign("key and R of small order", smallOrderPoint(), ZERO, smallOrderPoint(), ZERO),
        sign("non-canonical key", nonCanonicalPoint(), ZERO, r, nonce),
        sign("non-canonical R", key, secret, nonCanonicalPoint(), ZERO),
        sign("key off the curve", pointOffTheCurve(), secret, r, nonce),
        sign("R off the curve", key, secret, pointOffTheCurve(), nonce),
        sign("negated R", key, secret, r, nonce.negate()));
  }

  private List<Case> alterationsOf(Case valid) {
    byte[] key = valid.key();
    byte[] message = valid.message();
    byte[] signature = valid.signature();
    byte[] r = Arrays.copyOf(signature, 32);
    byte[] s = Arrays.copyOfRange(signature, 32, 64);
    return List.of(
        new Case("non-canonical S", key, message, Bytes.concat(r, addMultipleOfOrder(s))),
        new Case("too short", key, message, Arrays.copyOf(signature, random.nextInt(64))),
        new Case("too long", key, message, Arrays.copyOf(signature, random.nextInt(65, 129))),
        new Case("flipped bit in R", key, message, Bytes.concat(flipBit(r), s)),
        new Case("flipped bit in S", key, message, Bytes.concat(r, flipBit(s))),
        new Case("flipped bit in the key", flipBit(key), message, signature),
        new Case("flipped bit in the message", key, flipBit(message), signature));
  }

  /**
   * Signs a random message. Each point is followed by the scalar that the signer uses for the
   * point.
   */
  private Case sign(String name, byte[] key, BigInteger keyScalar, byte[] r, BigInteger rScalar) {
    byte[] message = new byte[random.nextInt(1, 300)];
    random.nextBytes(message);
    BigInteger k = CraftedSignatures.challenge(r, key, message);
    byte[] s = CurvePoint.littleEndian(rScalar.add(k.multiply(keyScalar)).mod(L));
    return new Case(name, key, message, Bytes.concat(r, s));
  }

  private byte[] addTorsion(CurvePoint point) {
    return point.plus(SMALL_ORDER.get(random.nextInt(1, 8))).encode();
  }

  private byte[] smallOrderPoint() {
    List<byte[]> encodings = CraftedSignatures.encodings(SMALL_ORDER.get(random.nextInt(8)));
    return encodings.get(random.nextInt(encodings.size()));
  }

  /** Encodes one of the 19 values of y from p to 2^255 - 1. */
  private byte[] nonCanonicalPoint() {
    return CurvePoint.encode(P.add(BigInteger.valueOf(random.nextInt(19))), random.nextBoolean());
  }

  private byte[] pointOffTheCurve() {
    BigInteger y;
    do {
      y = new BigInteger(255, random).mod(P);
    } while (CurvePoint.isOnCurve(y));
    return CurvePoint.encode(y, random.nextBoolean());
  }

  /** Adds at most 14 times the group order, so that the sum fits in 32 bytes. */
  private byte[] addMultipleOfOrder(byte[] scalar) {
    BigInteger multiple = L.multiply(BigInteger.valueOf(random.nextInt(1, 15)));
    return CurvePoint.littleEndian(CurvePoint.fromLittleEndian(scalar).add(multiple));
  }

  private byte[] flipBit(byte[] bytes) {
    byte[] flipped = bytes.clone();
    flipped[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    return flipped;
  }
}
