package dev.pleach.dag.sketch.internal;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A range of consecutive symbols of a set, or of the sum or difference of sets. Immutable and
 * thread-safe.
 *
 * <p>For a set of n items, symbol i is encoded as the sum (the XOR of the items, 16 or 20 bytes),
 * the checksum (the XOR of their hashes, as a big-endian uint64), and zigzag(count - floor(2n / (i
 * + 2))) as a minimal uvarint of at most 9 bytes. The expected count is subtracted because the
 * remainder fits into one or two bytes.
 */
public final class Symbols {
  /** The maximum number of items in a set. */
  public static final long ITEMS_MAX = (1L << 53) - 1;

  private static final int UVARINT_BYTES_MAX = 9;

  private final SymbolArray cells;

  Symbols(SymbolArray cells) {
    this.cells = cells;
  }

  /** Returns the symbols of the empty set. */
  public static Symbols none(SketchKind kind, int from, int count) {
    return new Symbols(SymbolArray.empty(kind, from, count));
  }

  /** Returns the type of the items. */
  public SketchKind kind() {
    return cells.kind();
  }

  /** Returns the index of the first symbol. */
  public int from() {
    return cells.from();
  }

  /** Returns the number of symbols. */
  public int count() {
    return cells.count();
  }

  /** Returns the index after the last symbol. */
  public int end() {
    return cells.end();
  }

  /**
   * Returns a subrange of these symbols.
   *
   * @throws IllegalArgumentException if the subrange is not within this range
   */
  public Symbols run(int from, int count) {
    return new Symbols(cells.copy(from, count));
  }

  /**
   * Returns the symbols of the union of two disjoint sets.
   *
   * @throws IllegalArgumentException if the kinds or the indexes differ
   */
  public Symbols plus(Symbols other) {
    return new Symbols(cells.combine(other.cells, 1));
  }

  /**
   * Returns the symbols of the difference. Items in both sets cancel out, and items that only the
   * other set has get negative counts.
   *
   * @throws IllegalArgumentException if the kinds or the indexes differ
   */
  public Symbols minus(Symbols other) {
    return new Symbols(cells.combine(other.cells, -1));
  }

  /**
   * Estimates the number of items in a difference from the counts of its symbols, which must start
   * at symbol 0. Returns infinity if there are too few symbols.
   */
  public double estimate() {
    DifferenceEstimator estimate = new DifferenceEstimator();
    estimate.add(cells);
    return estimate.size();
  }

  SymbolArray cells() {
    return cells;
  }

  /**
   * Returns the wire encoding.
   *
   * @param n the number of items in the set, from 0 to {@link #ITEMS_MAX}
   */
  public byte[] bytes(long n) {
    checkSize(n);
    SketchKind kind = kind();
    ByteArrayOutputStream out = new ByteArrayOutputStream(count() * kind.symbolBytes());
    byte[] fixed = new byte[kind.itemBytes() + Long.BYTES];
    for (int i = from(); i < end(); i++) {
      writeFixed(ByteBuffer.wrap(fixed), i);
      out.write(fixed, 0, fixed.length);
      long excess = cells.counter(i) - expected(n, i);
      writeUvarint(out, excess << 1 ^ excess >> 63);
    }
    return out.toByteArray();
  }

  private void writeFixed(ByteBuffer out, int index) {
    SketchItem sum = cells.sum(index);
    out.putLong(sum.first()).putLong(sum.second());
    if (kind() == SketchKind.TIPS) {
      out.putInt(sum.third());
    }
    out.putLong(cells.check(index));
  }

  /**
   * Parses the wire encoding from an untrusted peer. Symbols that do not represent any set are also
   * parsed; the decoder detects them.
   *
   * @param from the index of the first symbol
   * @param n the number of items that the peer claims to have
   * @return the symbols, or empty if the bytes are not a sequence of symbols or a number is out of
   *     range
   */
  public static Optional<Symbols> parse(SketchKind kind, long from, long n, byte[] bytes) {
    int symbolBytesMin = kind.itemBytes() + Long.BYTES + 1;
    int countMax = bytes.length / symbolBytesMin;
    if (n < 0 || n > ITEMS_MAX || from < 0 || from > IndexMapping.INDEX_END - countMax) {
      return Optional.empty();
    }
    SymbolArray cells = SymbolArray.empty(kind, (int) from, countMax);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int index = (int) from;
    while (in.hasRemaining()) {
      if (!readSymbol(in, cells, index, n)) {
        return Optional.empty();
      }
      index++;
    }
    return Optional.of(new Symbols(cells.copy((int) from, index - (int) from)));
  }

  private static boolean readSymbol(ByteBuffer in, SymbolArray cells, int index, long n) {
    SketchKind kind = cells.kind();
    if (in.remaining() < kind.itemBytes() + Long.BYTES + 1) {
      return false;
    }
    long first = in.getLong();
    long second = in.getLong();
    int third = kind == SketchKind.TIPS ? in.getInt() : 0;
    long check = in.getLong();
    long zigzag = readUvarint(in);
    if (zigzag < 0) {
      return false;
    }
    long excess = zigzag >>> 1 ^ -(zigzag & 1);
    cells.set(index, new SketchItem(first, second, third), check, expected(n, index) + excess);
    return true;
  }

  private static long expected(long n, int index) {
    return 2 * n / (index + 2L);
  }

  private static void checkSize(long n) {
    if (n < 0 || n > ITEMS_MAX) {
      throw new IllegalArgumentException("a set of " + n + " items");
    }
  }

  private static void writeUvarint(ByteArrayOutputStream out, long value) {
    long rest = value;
    while (rest > 0x7f) {
      out.write((int) (rest & 0x7f | 0x80));
      rest >>>= 7;
    }
    out.write((int) rest);
  }

  /** Reads a uvarint. Returns -1 if the bytes are not a valid, minimally encoded uvarint. */
  private static long readUvarint(ByteBuffer in) {
    long value = 0;
    for (int i = 0; i < UVARINT_BYTES_MAX && in.hasRemaining(); i++) {
      int next = in.get();
      value |= (long) (next & 0x7f) << (7 * i);
      if (next >= 0) {
        return i > 0 && next == 0 ? -1 : value;
      }
    }
    return -1;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Symbols symbols && symbols.cells.sameAs(cells);
  }

  @Override
  public int hashCode() {
    return cells.contentHash();
  }

  @Override
  public String toString() {
    return "symbols " + from() + ".." + end() + " of " + kind();
  }
}
