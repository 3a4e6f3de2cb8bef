package dev.pleach.dag;

import static org.bouncycastle.math.ec.rfc7748.X25519Field.apm;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.carry;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.copy;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.invVar;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.mul;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.normalize;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.one;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.sqr;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.sub;
import static org.bouncycastle.math.ec.rfc7748.X25519Field.zero;

import java.util.Arrays;
import org.bouncycastle.math.ec.rfc7748.X25519Field;

/**
 * Accumulates a sum of edwards25519 points in the extended coordinates of RFC 8032, 5.1.4: x = X/Z,
 * y = Y/Z, xy = T/Z.
 *
 * <p>The running time depends on the points, so use this class only for public points.
 * BouncyCastle's field elements tolerate one addition between two multiplications, and need a carry
 * step after more additions.
 */
final class PointSum {
  /** The number of ints per point in a table. A point is stored as (y-x)/2, (y+x)/2 and dxy. */
  static final int POINT_SIZE = 3 * X25519Field.SIZE;

  /** The encoding of the neutral point. Must not be modified. */
  static final byte[] NEUTRAL = new PointSum().encode();

  private final int[] x = X25519Field.create();
  private final int[] y = X25519Field.create();
  private final int[] z = X25519Field.create();
  private final int[] t = X25519Field.create();

  private final int[] a = X25519Field.create();
  private final int[] b = X25519Field.create();
  private final int[] c = X25519Field.create();
  private final int[] e = X25519Field.create();
  private final int[] f = X25519Field.create();
  private final int[] g = X25519Field.create();
  private final int[] h = X25519Field.create();

  /** Starts with the neutral point. */
  PointSum() {
    reset();
  }

  /** Sets the sum to the neutral point. */
  void reset() {
    zero(x);
    one(y);
    one(z);
    zero(t);
  }

  /** Returns true if the sum is the neutral point. */
  boolean isNeutral() {
    return Arrays.equals(encode(), NEUTRAL);
  }

  /** Adds another sum. */
  void add(PointSum other) {
    apm(y, x, b, a);
    apm(other.y, other.x, g, f);
    mul(a, f, a);
    mul(b, g, b);
    apm(b, a, h, e);
    X25519Field.add(t, t, c);
    mul(c, other.t, c);
    mul(c, AffinePoint.D, c);
    X25519Field.add(z, z, a);
    mul(a, other.z, a);
    apm(a, c, g, f);
    multiplyOut();
  }

  /** Adds or subtracts the point at the given offset of a table. */
  void add(int[] table, int offset, boolean isNegative) {
    int size = X25519Field.SIZE;
    copy(table, isNegative ? offset + size : offset, f, 0);
    copy(table, isNegative ? offset : offset + size, g, 0);
    copy(table, offset + 2 * size, h, 0);
    apm(y, x, b, a);
    mul(a, f, a);
    mul(b, g, b);
    mul(t, h, c);
    apm(b, a, h, e);
    apm(z, c, isNegative ? f : g, isNegative ? g : f);
    multiplyOut();
  }

  void doubleInPlace() {
    sqr(x, a);
    sqr(y, b);
    sqr(z, c);
    X25519Field.add(c, c, c);
    carry(c);
    X25519Field.add(x, y, e);
    sqr(e, e);
    apm(a, b, h, g);
    sub(h, e, e);
    carry(e);
    X25519Field.add(c, g, f);
    carry(f);
    multiplyOut();
  }

  private void multiplyOut() {
    mul(e, f, x);
    mul(g, h, y);
    mul(e, h, t);
    mul(f, g, z);
  }

  /** Returns the coordinates X, Y and Z. */
  int[][] coordinates() {
    return new int[][] {x.clone(), y.clone(), z.clone()};
  }

  /** Returns the canonical 32-byte encoding (RFC 8032, 5.1.2). */
  byte[] encode() {
    invVar(z, c);
    mul(x, c, a);
    mul(y, c, b);
    normalize(a);
    normalize(b);
    byte[] bytes = new byte[PublicKey.BYTES];
    X25519Field.encode(b, bytes, 0);
    bytes[PublicKey.BYTES - 1] |= (byte) ((a[0] & 1) << 7);
    return bytes;
  }
}
