package dev.pleach.dag;

import dev.pleach.dag.CraftedSignatures.Case;
import java.math.BigInteger;
import java.util.Arrays;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Implements the signature rule of docs/spec/blocks.md without the verifiers of the product. The
 * prechecks of the length, of S, of R and of the key use the arithmetic of {@link CurvePoint}.
 */
final class ReferenceVerifier {
  private ReferenceVerifier() {}

  /** Returns true if a case passes the prechecks and Bouncy Castle accepts the signature. */
  static boolean verifyByLibrary(Case signed) {
    byte[] message = signed.message();
    return passesPrechecks(signed)
        && Ed25519.verify(signed.signature(), 0, signed.key(), 0, message, 0, message.length);
  }

  /** Returns true if a case passes the prechecks and satisfies the cofactored equation. */
  static boolean verifyByArithmetic(Case signed) {
    if (!passesPrechecks(signed)) {
      return false;
    }
    BigInteger k = CraftedSignatures.challenge(encodedR(signed), signed.key(), signed.message());
    CurvePoint left = CurvePoint.BASE.times(scalarS(signed));
    CurvePoint right = point(encodedR(signed)).plus(point(signed.key()).times(k));
    return left.timesEight().isSame(right.timesEight());
  }

  private static boolean passesPrechecks(Case signed) {
    return signed.signature().length == 64
        && scalarS(signed).compareTo(CurvePoint.L) < 0
        && isCanonicalWithLargeOrder(encodedR(signed))
        && isCanonicalWithLargeOrder(signed.key())
        && point(signed.key()).times(CurvePoint.L).isIdentity();
  }

  private static boolean isCanonicalWithLargeOrder(byte[] encoded) {
    BigInteger y = CurvePoint.fromLittleEndian(encoded).clearBit(255);
    if (y.compareTo(CurvePoint.P) >= 0 || !CurvePoint.isOnCurve(y)) {
      return false;
    }
    CurvePoint point = point(encoded);
    return Arrays.equals(point.encode(), encoded) && !point.timesEight().isIdentity();
  }

  private static CurvePoint point(byte[] encoded) {
    BigInteger number = CurvePoint.fromLittleEndian(encoded);
    return CurvePoint.decode(number.clearBit(255), number.testBit(255));
  }

  private static byte[] encodedR(Case signed) {
    return Arrays.copyOf(signed.signature(), 32);
  }

  private static BigInteger scalarS(Case signed) {
    return CurvePoint.fromLittleEndian(Arrays.copyOfRange(signed.signature(), 32, 64));
  }
}
