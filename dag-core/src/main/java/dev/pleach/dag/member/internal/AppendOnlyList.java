package dev.pleach.dag.member.internal;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list that shares its array with the list that it extends. A log stores its state
 * after every entry, so copied lists would need quadratic memory. Any thread may read a list, but
 * only the thread that uses the {@link MemberLog} may append.
 */
final class AppendOnlyList<T> extends AbstractList<T> implements RandomAccess {
  private final @Nullable Object[] items;
  private final int size;

  private AppendOnlyList(@Nullable Object[] items, int size) {
    this.items = items;
    this.size = size;
  }

  /** Returns a list with one more item. Only the first extension of a list avoids a copy. */
  static <T> List<T> append(List<T> list, T item) {
    int size = list.size();
    if (size == 0) {
      return List.of(item);
    }
    @Nullable Object[] items =
        list instanceof AppendOnlyList<T> shared
                && size < shared.items.length
                && shared.items[size] == null
            ? shared.items
            : list.toArray(new Object[2 * size]);
    items[size] = item;
    return new AppendOnlyList<>(items, size + 1);
  }

  @Override
  @SuppressWarnings("unchecked") // only append writes the array
  public T get(int index) {
    if (index >= size) {
      throw new IndexOutOfBoundsException("index " + index + " in a list of " + size);
    }
    return (T) Objects.requireNonNull(items[index]);
  }

  @Override
  public int size() {
    return size;
  }
}
