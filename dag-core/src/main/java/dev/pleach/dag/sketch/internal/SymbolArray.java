package dev.pleach.dag.sketch.internal;

import java.util.Arrays;

/**
 * A mutable array of the sketch symbols {@code from} to {@code from + count - 1}. Each symbol is
 * stored as consecutive longs: the sum (two longs, or three for items of 20 bytes), the checksum
 * and the count. All symbols share one array, so a symbol occupies only one or two cache lines.
 */
final class SymbolArray {
  private final SketchKind kind;
  private final int stride;
  private final int from;
  private long[] words;

  /** The number of longs in use. The array may be longer. */
  private int used;

  private SymbolArray(SketchKind kind, int from, long[] words) {
    this.kind = kind;
    this.from = from;
    this.words = words;
    this.used = words.length;
    stride = stride(kind);
  }

  static SymbolArray empty(SketchKind kind, int from, int count) {
    if (from < 0 || count < 0 || count > IndexMapping.INDEX_END - from) {
      throw new IllegalArgumentException("invalid range of " + count + " symbols from " + from);
    }
    return new SymbolArray(kind, from, new long[Math.multiplyExact(count, stride(kind))]);
  }

  private static int stride(SketchKind kind) {
    return kind == SketchKind.TIPS ? 5 : 4;
  }

  SketchKind kind() {
    return kind;
  }

  int from() {
    return from;
  }

  int count() {
    return used / stride;
  }

  /** Returns the number of symbols that fit without growing the array. */
  int capacity() {
    return words.length / stride;
  }

  int end() {
    return from + count();
  }

  /**
   * Adds an item to all its symbols if {@code sign} is +1, or removes the item if {@code sign} is
   * -1.
   */
  void apply(SketchItem item, long hash, long sign) {
    double end = end();
    double index = 0;
    for (long state = IndexMapping.start(hash);
        index < end;
        index = IndexMapping.nextIndex(index, state)) {
      if (index >= from) {
        applyAt(((int) index - from) * stride, item, hash, sign);
      }
      state = IndexMapping.step(state);
    }
  }

  private void applyAt(int offset, SketchItem item, long hash, long sign) {
    long[] cells = words;
    cells[offset] ^= item.first();
    cells[offset + 1] ^= item.second();
    int check = offset + 2;
    if (stride == 5) {
      cells[check] ^= item.third();
      check++;
    }
    cells[check] ^= hash;
    cells[check + 1] += sign;
  }

  /** Adds an item to one symbol. */
  void applyTo(int index, SketchItem item, long hash, long sign) {
    applyAt((index - from) * stride, item, hash, sign);
  }

  SketchItem sum(int index) {
    int offset = (index - from) * stride;
    int third = stride == 5 ? (int) words[offset + 2] : 0;
    return new SketchItem(words[offset], words[offset + 1], third);
  }

  long check(int index) {
    return words[(index - from) * stride + stride - 2];
  }

  long counter(int index) {
    return words[(index - from) * stride + stride - 1];
  }

  void set(int index, SketchItem sum, long check, long counter) {
    int offset = (index - from) * stride;
    words[offset] = sum.first();
    words[offset + 1] = sum.second();
    if (stride == 5) {
      words[offset + 2] = sum.third();
    }
    words[offset + stride - 2] = check;
    words[offset + stride - 1] = counter;
  }

  boolean isEmpty(int index) {
    int offset = (index - from) * stride;
    long any = 0;
    for (int i = offset; i < offset + stride; i++) {
      any |= words[i];
    }
    return any == 0;
  }

  /** Returns a copy of a range of the symbols. */
  SymbolArray copy(int first, int count) {
    if (first < from || count < 0 || count > end() - first) {
      throw new IllegalArgumentException(
          count + " symbols from " + first + ", there are " + count() + " from " + from);
    }
    int offset = (first - from) * stride;
    return new SymbolArray(kind, first, Arrays.copyOfRange(words, offset, offset + count * stride));
  }

  /**
   * Returns the sum of these symbols and other symbols with the same indexes if {@code sign} is 1,
   * or their difference if {@code sign} is -1.
   */
  SymbolArray combine(SymbolArray other, long sign) {
    if (other.kind != kind || other.from != from || other.used != used) {
      throw new IllegalArgumentException("symbols of a different kind or with different indexes");
    }
    long[] sums = Arrays.copyOf(words, used);
    for (int offset = 0; offset < sums.length; offset += stride) {
      for (int i = offset; i < offset + stride - 1; i++) {
        sums[i] ^= other.words[i];
      }
      sums[offset + stride - 1] += sign * other.words[offset + stride - 1];
    }
    return new SymbolArray(kind, from, sums);
  }

  /**
   * Appends the symbols that directly follow these symbols. If the array is full, it grows by half.
   */
  void append(SymbolArray next) {
    if (next.kind != kind || next.from != end()) {
      throw new IllegalArgumentException("symbols from " + next.from + " do not follow " + end());
    }
    int needed = Math.addExact(used, next.used);
    if (needed > words.length) {
      int more = (int) Math.min(used + (used >> 1), Integer.MAX_VALUE / 2L);
      words = Arrays.copyOf(words, Math.max(needed, more / stride * stride));
    }
    System.arraycopy(next.words, 0, words, used, next.used);
    used = needed;
  }

  boolean sameAs(SymbolArray other) {
    return kind == other.kind
        && from == other.from
        && Arrays.equals(Arrays.copyOf(words, used), Arrays.copyOf(other.words, other.used));
  }

  int contentHash() {
    return 31 * from + Arrays.hashCode(Arrays.copyOf(words, used));
  }
}
