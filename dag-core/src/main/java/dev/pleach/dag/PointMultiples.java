package dev.pleach.dag;

import static org.bouncycastle.math.ec.rfc7748.X25519Field.invVar;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.mul;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.one;

import org.bouncycastle.math.ec.rfc7748.X25519Field;

/**
 * A table of precomputed multiples of one edwards25519 point, from which any other multiple is
 * computed with a few additions.
 *
 * <p>A scalar is written in signed digits of 6 bits, from -32 to 32. The table contains the
 * multiples for every fourth digit, and the other digits are handled by doubling the sum. The table
 * has 352 points and takes 42 KB. Building the table costs about as much as verifying five
 * signatures without it.
 */
final class PointMultiples {
  private static final int DIGIT_BITS = 6;
  private static final int DIGIT_MAX = 1 << (DIGIT_BITS - 1);

  /** The number of digits, which is enough for scalars below 2^257. */
  private static final int DIGITS = 43;

  private static final int STRIDE = 4;
  private static final int ROWS = (DIGITS + STRIDE - 1) / STRIDE;

  private final int[] table = new int[ROWS * DIGIT_MAX * PointSum.POINT_SIZE];

  private PointMultiples(AffinePoint point) {
    int[][][] points = new int[ROWS * DIGIT_MAX][][];
    int[] first = new int[PointSum.POINT_SIZE];
    point.writeTo(first, 0);
    for (int row = 0; row < ROWS; row++) {
      PointSum sum = new PointSum();
      for (int i = 0; i < DIGIT_MAX; i++) {
        sum.add(first, 0, false);
        points[row * DIGIT_MAX + i] = sum.coordinates();
      }
      for (int bit = DIGIT_BITS - 1; bit < STRIDE * DIGIT_BITS; bit++) {
        sum.doubleInPlace();
      }
      int[][] next = sum.coordinates();
      AffinePoint.of(next, inverse(next[2])).writeTo(first, 0);
    }
    fillTable(points);
  }

  /**
   * Computes the multiples of the point that these 32 bytes encode.
   *
   * @throws IllegalArgumentException if the bytes do not encode a point of large order
   */
  static PointMultiples of(byte[] encoded) {
    return new PointMultiples(
        AffinePoint.decode(encoded)
            .orElseThrow(() -> new IllegalArgumentException("not a point of large order")));
  }

  /**
   * Returns this point times one scalar, minus another point times another scalar. Each scalar is
   * below 2^253 and is given as 32 little-endian bytes.
   */
  PointSum multiplyAndSubtract(byte[] scalar, PointMultiples other, byte[] otherScalar) {
    int[] digits = Scalars.signedDigits(scalar, DIGIT_BITS, DIGITS);
    int[] otherDigits = Scalars.signedDigits(otherScalar, DIGIT_BITS, DIGITS);
    PointSum sum = new PointSum();
    for (int column = STRIDE - 1; column >= 0; column--) {
      for (int i = column; i < DIGITS; i += STRIDE) {
        add(sum, i / STRIDE, digits[i]);
        other.add(sum, i / STRIDE, -otherDigits[i]);
      }
      for (int bit = 0; column > 0 && bit < DIGIT_BITS; bit++) {
        sum.doubleInPlace();
      }
    }
    return sum;
  }

  private void add(PointSum sum, int row, int digit) {
    if (digit != 0) {
      int point = row * DIGIT_MAX + Math.abs(digit) - 1;
      sum.add(table, point * PointSum.POINT_SIZE, digit < 0);
    }
  }

  /**
   * Fills the table with the affine form of the points. All Z coordinates are inverted with a
   * single inversion of their product.
   */
  private void fillTable(int[][][] points) {
    int[][] products = new int[points.length][];
    int[] product = X25519Field.create();
    one(product);
    for (int i = 0; i < points.length; i++) {
      products[i] = product.clone();
      mul(product, points[i][2], product);
    }
    int[] inverse = inverse(product);
    for (int i = points.length - 1; i >= 0; i--) {
      mul(products[i], inverse, products[i]);
      AffinePoint.of(points[i], products[i]).writeTo(table, i * PointSum.POINT_SIZE);
      mul(inverse, points[i][2], inverse);
    }
  }

  private static int[] inverse(int[] number) {
    int[] inverse = X25519Field.create();
    invVar(number, inverse);
    return inverse;
  }
}
