package dev.pleach.dag.member;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * An immutable list that shares its array with the list that it extends. A log stores its state
 * after every entry, so copied lists would need quadratic memory. Thread-safe.
 */
final class AppendOnlyList<T> extends AbstractList<T> implements RandomAccess {
  private final AtomicReferenceArray<T> items;
  private final int size;

  private AppendOnlyList(AtomicReferenceArray<T> items, int size) {
    this.items = items;
    this.size = size;
  }

  /** Returns a list with one more item. Only the first extension of a list avoids a copy. */
  static <T> List<T> append(List<T> list, T item) {
    int size = list.size();
    if (size == 0) {
      return List.of(item);
    }
    if (list instanceof AppendOnlyList<T> shared
        && size < shared.items.length()
        && shared.items.compareAndSet(size, null, item)) {
      return new AppendOnlyList<>(shared.items, size + 1);
    }
    AtomicReferenceArray<T> copy = new AtomicReferenceArray<>(2 * size);
    for (int i = 0; i < size; i++) {
      copy.set(i, list.get(i));
    }
    copy.set(size, item);
    return new AppendOnlyList<>(copy, size + 1);
  }

  @Override
  public T get(int index) {
    if (index >= size) {
      throw new IndexOutOfBoundsException("index " + index + " in a list of " + size);
    }
    return items.get(index);
  }

  @Override
  public int size() {
    return size;
  }
}
