package dev.pleach.docdb.internal.value;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Collects the smallest elements in memory proportional to their number. Equal elements stay in the
 * order in which they were added. Not thread-safe.
 */
public final class SortBuffer<T> {
  private final Comparator<? super T> order;
  private final long limit;
  private final List<T> elements = new ArrayList<>();

  /** Whether the first {@link #limit} elements are sorted, so that the last of them is a bound. */
  private boolean hasBound;

  /** Creates a buffer for at most {@code limit} results. The limit must be positive. */
  public SortBuffer(Comparator<? super T> order, long limit) {
    this.order = order;
    this.limit = limit;
  }

  public void add(T element) {
    if (!hasBound || order.compare(element, elements.get((int) limit - 1)) < 0) {
      elements.add(element);
      if (elements.size() / 2 >= limit) {
        sortAndTruncate();
      }
    }
  }

  /** Returns the smallest elements in order. The list is valid until the next call of add. */
  public List<T> sorted() {
    sortAndTruncate();
    return elements;
  }

  private void sortAndTruncate() {
    elements.sort(order);
    while (elements.size() > limit) {
      elements.remove(elements.size() - 1);
    }
    hasBound = elements.size() == limit;
  }
}
