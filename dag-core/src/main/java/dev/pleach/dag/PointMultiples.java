package dev.pleach.dag;

import static org.bouncycastle.math.ec.rfc7748.X25519Field.addOne;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.apm;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.copy;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.decode255;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.invVar;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.mul;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.negate;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.normalize;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.one;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.sqr;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.sqrtRatioVar;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.subOne;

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

  private static final int SIGN_BIT = 0x80;

  /** The curve constant d and the field element 1/2 (RFC 8032, 5.1), little-endian. */
  private static final int[] D =
      number("a3785913ca4deb75abd841414d0a700098e879777940c78c73fe6f2bee6c0352");

  private static final int[] HALF =
      number("f7ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff3f");

  private final int[] table = new int[ROWS * DIGIT_MAX * PointSum.POINT_SIZE];

  private PointMultiples(int[] x, int[] y) {
    int[][][] points = new int[ROWS * DIGIT_MAX][][];
    int[] first = new int[PointSum.POINT_SIZE];
    put(first, 0, x, y);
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
      put(first, 0, next, inverse(next[2]));
    }
    fillTable(points);
  }

  /**
   * Computes the multiples of the point that these 32 bytes encode.
   *
   * @throws IllegalArgumentException if the bytes do not encode a point
   */
  static PointMultiples of(byte[] encoded) {
    int[] y = X25519Field.create();
    decode255(encoded, y);
    int[] numerator = X25519Field.create();
    sqr(y, numerator);
    int[] denominator = X25519Field.create();
    mul(numerator, D, denominator);
    subOne(numerator);
    addOne(denominator);
    int[] x = X25519Field.create();
    if (!sqrtRatioVar(numerator, denominator, x)) {
      throw new IllegalArgumentException("not a point on the curve");
    }
    normalize(x);
    boolean isOdd = (encoded[PublicKey.BYTES - 1] & SIGN_BIT) != 0;
    if (((x[0] & 1) == 1) != isOdd) {
      negate(x, x);
    }
    return new PointMultiples(x, y);
  }

  /**
   * Returns this point times one scalar, minus another point times another scalar. Each scalar is
   * below 2^253 and is given as 32 little-endian bytes.
   */
  PointSum multiplyAndSubtract(byte[] scalar, PointMultiples other, byte[] otherScalar) {
    int[] digits = digits(scalar);
    int[] otherDigits = digits(otherScalar);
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

  private static int[] digits(byte[] scalar) {
    int[] digits = new int[DIGITS];
    int carry = 0;
    for (int i = 0; i < DIGITS; i++) {
      int offset = i * DIGIT_BITS / Byte.SIZE;
      int low = scalar[offset] & 0xff;
      int high = offset + 1 < scalar.length ? scalar[offset + 1] & 0xff : 0;
      int bits = (high << Byte.SIZE | low) >> (i * DIGIT_BITS % Byte.SIZE);
      int digit = (bits & (2 * DIGIT_MAX - 1)) + carry;
      carry = digit > DIGIT_MAX ? 1 : 0;
      digits[i] = digit - carry * 2 * DIGIT_MAX;
    }
    return digits;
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
      put(table, i * PointSum.POINT_SIZE, points[i], products[i]);
      mul(inverse, points[i][2], inverse);
    }
  }

  private static int[] inverse(int[] number) {
    int[] inverse = X25519Field.create();
    invVar(number, inverse);
    return inverse;
  }

  private static void put(int[] table, int offset, int[][] coordinates, int[] inverseOfZ) {
    int[] x = X25519Field.create();
    int[] y = X25519Field.create();
    mul(coordinates[0], inverseOfZ, x);
    mul(coordinates[1], inverseOfZ, y);
    put(table, offset, x, y);
  }

  private static void put(int[] table, int offset, int[] x, int[] y) {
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
