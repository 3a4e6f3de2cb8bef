package dev.pleach.crdt.internal.graph;

import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/** A growable list of {@code int} values. */
public final class IntList {
  private int[] values = new int[4];
  private int size;

  public IntList copy() {
    IntList copy = new IntList();
    copy.values = values.clone();
    copy.size = size;
    return copy;
  }

  public void clear() {
    size = 0;
  }

  public int size() {
    return size;
  }

  public int get(int index) {
    return values[index];
  }

  public void set(int index, int value) {
    values[index] = value;
  }

  public void add(int value) {
    if (size == values.length) {
      values = Arrays.copyOf(values, 2 * size);
    }
    values[size++] = value;
  }

  public boolean anyMatch(IntPredicate test) {
    for (int i = 0; i < size; i++) {
      if (test.test(values[i])) {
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
      if (test.test(values[i])) {
        matching.add(values[i]);
      }
    }
    return matching;
  }

  public void forEach(IntConsumer action) {
    for (int i = 0; i < size; i++) {
      action.accept(values[i]);
    }
  }

  public int last() {
    return values[size - 1];
  }

  public int removeLast() {
    return values[--size];
  }

  /**
   * Returns the number of values that are less than the bound. The values must be in ascending
   * order.
   */
  public int countBelow(int bound) {
    int at = Arrays.binarySearch(values, 0, size, bound);
    return at >= 0 ? at : -at - 1;
  }

  public int[] toArray() {
    return Arrays.copyOf(values, size);
  }
}
