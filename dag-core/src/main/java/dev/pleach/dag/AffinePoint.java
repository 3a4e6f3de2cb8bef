package dev.pleach.dag;

import static org.bouncycastle.math.ec.rfc7748.X25519Field.add;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.addOne;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.apm;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.copy;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.decode255;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.encode;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.isZeroVar;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.mul;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.negate;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.normalize;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.sqr;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.sqrtRatioVar;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.subOne;

import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.math.ec.rfc7748.X25519Field;

/**
 * A point of edwards25519 with the coordinates x and y. Immutable. The running time depends on the
 * point, so use this class only for public points.
 */
final class AffinePoint {
  /** The curve constant d (RFC 8032, 5.1). Must not be modified. */
  static final int[] D = number("a3785913ca4deb75abd841414d0a700098e879777940c78c73fe6f2bee6c0352");

  private static final int[] HALF =
      number("f7ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff3f");
  private static final int SIGN_BIT = 0x80;

  private final int[] x;
  private final int[] y;

  private AffinePoint(int[] x, int[] y) {
    this.x = x;
    this.y = y;
  }

  /** Returns the point with the projective coordinates X, Y and Z. */
  static AffinePoint of(int[][] coordinates, int[] inverseOfZ) {
    int[] x = X25519Field.create();
    int[] y = X25519Field.create();
    mul(coordinates[0], inverseOfZ, x);
    mul(coordinates[1], inverseOfZ, y);
    return new AffinePoint(x, y);
  }

  /**
   * Decodes 32 bytes (RFC 8032, 5.1.3).
   *
   * @return the point, or empty if the bytes are not the canonical encoding of a point, or if the
   *     point has small order
   */
  static Optional<AffinePoint> decode(byte[] encoded) {
    int last = PublicKey.BYTES - 1;
    int[] y = X25519Field.create();
    decode255(encoded, y);
    normalize(y);
    byte[] canonical = new byte[PublicKey.BYTES];
    encode(y, canonical, 0);
    canonical[last] |= (byte) (encoded[last] & SIGN_BIT);

    int[] numerator = X25519Field.create();
    sqr(y, numerator);
    int[] denominator = X25519Field.create();
    mul(numerator, D, denominator);
    subOne(numerator);
    addOne(denominator);
    int[] x = X25519Field.create();
    if (!Arrays.equals(canonical, encoded) || !sqrtRatioVar(numerator, denominator, x)) {
      return Optional.empty();
    }
    normalize(x);
    if (((x[0] & 1) == 1) != ((encoded[last] & SIGN_BIT) != 0)) {
      negate(x, x);
    }
    return Optional.of(new AffinePoint(x, y)).filter(point -> !point.hasSmallOrder());
  }

  /**
   * Returns true if the order divides 8. The order of the doubled point divides 4 exactly if one of
   * its coordinates is 0, and the numerators of these coordinates are 2xy and x^2 + y^2.
   */
  private boolean hasSmallOrder() {
    int[] product = X25519Field.create();
    int[] square = X25519Field.create();
    sqr(x, product);
    sqr(y, square);
    add(product, square, product);
    mul(product, x, product);
    mul(product, y, product);
    normalize(product);
    return isZeroVar(product);
  }

  /** Writes this point into a table, in the layout of {@link PointSum#POINT_SIZE}. */
  void writeTo(int[] table, int offset) {
    int[] sum = X25519Field.create();
    int[] difference = X25519Field.create();
    apm(y, x, sum, difference);
    mul(sum, HALF, sum);
    mul(difference, HALF, difference);
    int[] product = X25519Field.create();
    mul(x, y, product);
    mul(product, D, product);
    copy(difference, 0, table, offset);
    copy(sum, 0, table, offset + X25519Field.SIZE);
    copy(product, 0, table, offset + 2 * X25519Field.SIZE);
  }

  private static int[] number(String littleEndian) {
    int[] number = X25519Field.create();
    decode255(Hex.parse(littleEndian), number);
    return number;
  }
}
