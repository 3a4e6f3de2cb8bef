package dev.pleach.docdb.internal.value;

import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.BufferedValue;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.limit.SizeCounter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the smallest elements in memory proportional to their number. Equal elements stay in the
 * order in which they were added. Not thread-safe.
 */
public final class SortBuffer<T> implements SizeCounter.Measurable {
  private final Comparator<? super T> order;
  private final long limit;
  private final List<T> elements = new ArrayList<>();
  private @Nullable BufferMemory memory;

  /** Whether the first {@link #limit} elements are sorted, so that the last of them is a bound. */
  private boolean hasBound;

  /** Creates a buffer for at most {@code limit} results. The limit must be positive. */
  public SortBuffer(Comparator<? super T> order, long limit) {
    this.order = order;
    this.limit = limit;
  }

  /** Creates a buffer whose elements count towards the memory of the thread's query, if any. */
  public SortBuffer(Comparator<? super T> order, long limit, MemoryUse use) {
    this(order, limit);
    memory =
        limit == Long.MAX_VALUE
            ? BufferMemory.growing(use)
            : BufferMemory.recounting(use, elements);
  }

  /** Creates a buffer that encodes its elements, as {@link BufferMemory#encoding} describes. */
  public static <T extends BufferedValue.Holder> SortBuffer<T> encoding(
      Comparator<? super T> order, long limit, MemoryUse use, boolean mayShareValues) {
    SortBuffer<T> buffer = new SortBuffer<>(order, limit, use);
    buffer.memory = Objects.requireNonNull(buffer.memory).encoding(buffer.elements, mayShareValues);
    return buffer;
  }

  /** Releases the reserved memory after the last use of the elements. */
  public void close() {
    if (memory != null) {
      memory.close();
    }
  }

  public void add(T element) {
    if (!hasBound || order.compare(element, elements.get((int) limit - 1)) < 0) {
      elements.add(element);
      if (memory != null) {
        memory.retain(element);
      }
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
    elements.sort(QueryCancellation.checking(order));
    while (elements.size() > limit) {
      elements.remove(elements.size() - 1);
    }
    hasBound = elements.size() == limit;
  }

  @Override
  public long heapBytes(SizeCounter counter) {
    return HeapSize.OBJECT + counter.count(elements);
  }
}
