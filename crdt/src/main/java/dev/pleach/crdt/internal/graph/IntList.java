package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.internal.codec.PagedPrefix;
import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A growable list of {@code int} values. After a restore from a checkpoint, the older values are
 * read on demand.
 */
public final class IntList {
  /** The length from which the array grows by only a quarter. */
  private static final int DOUBLED_MAX = 1 << 16;

  private @Nullable PagedPrefix<int[]> stored;
  private int storedLength;

  /** The values after the stored ones. */
  private int[] values = new int[4];

  private int size;

  public IntList copy() {
    IntList copy = new IntList();
    copy.values = values.clone();
    copy.size = size;
    copy.stored = stored;
    copy.storedLength = storedLength;
    return copy;
  }

  public void clear() {
    size = 0;
    storedLength = 0;
  }

  public int size() {
    return size;
  }

  public int get(int index) {
    return index >= storedLength ? values[index - storedLength] : load(index);
  }

  private int load(int index) {
    return Objects.requireNonNull(stored).pageOf(index)[stored.offsetOf(index)];
  }

  /** Copies the pages from an index on, because stored pages are immutable. */
  private void makeMutable(int index) {
    int from = index - Objects.requireNonNull(stored).offsetOf(index);
    values = slice(from, size);
    storedLength = from;
  }

  public void set(int index, int value) {
    if (index < storedLength) {
      if (load(index) == value) {
        return;
      }
      makeMutable(index);
    }
    values[index - storedLength] = value;
  }

  public void add(int value) {
    int at = size++ - storedLength;
    if (at == values.length) {
      values = Arrays.copyOf(values, Math.max(4, at < DOUBLED_MAX ? 2 * at : at + at / 4));
    }
    values[at] = value;
  }

  public boolean anyMatch(IntPredicate test) {
    for (int i = 0; i < size; i++) {
      if (test.test(get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the values that match the predicate. The caller must not modify the result. */
  public IntList filter(IntPredicate test) {
    if (size == 0) {
      return this;
    }
    IntList matching = new IntList();
    for (int i = 0; i < size; i++) {
      if (test.test(get(i))) {
        matching.add(get(i));
      }
    }
    return matching;
  }

  public void forEach(IntConsumer action) {
    for (int i = 0; i < size; i++) {
      action.accept(get(i));
    }
  }

  public int last() {
    return get(size - 1);
  }

  public int removeLast() {
    if (size == storedLength) {
      makeMutable(size - 1);
    }
    return values[--size - storedLength];
  }

  /**
   * Returns the number of values that are less than the bound. The values must be in ascending
   * order.
   */
  public int countBelow(int bound) {
    int low = size > storedLength && values[0] < bound ? storedLength : 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (get(middle) < bound) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  public int[] toArray() {
    return slice(0, size);
  }

  private int[] slice(int from, int to) {
    return from >= storedLength
        ? Arrays.copyOfRange(values, from - storedLength, to - storedLength)
        : IntStream.range(from, to).map(this::get).toArray();
  }

  public IntList transfer(StateCodec codec) {
    return transfer(codec, 1);
  }

  /** Transfers a list of records that have {@code width} values each. */
  public IntList transfer(StateCodec codec, int width) {
    PagedPrefix.Split<int[]> split =
        PagedPrefix.transfer(
            codec,
            stored,
            storedLength,
            size,
            this::slice,
            (page, ints) -> page.transfer(ints, width));
    if (codec.replacesLists()) {
      stored = split.prefix();
      storedLength = split.prefixLength();
      values = split.tail();
      size = storedLength + values.length;
    }
    return this;
  }
}
