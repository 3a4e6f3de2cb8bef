package dev.pleach.crdt.internal.graph;

import java.util.Arrays;

/**
 * A growable list of objects that is stored in short arrays. One long array would have to be copied
 * as it grows, and would soon move to the old generation, where the garbage collector must track
 * every reference that is stored in it.
 */
public final class PagedList<T> {
  private static final int BITS = 10;
  public static final int PAGE_LENGTH = 1 << BITS;
  private static final Object[] RELEASED = {};

  private Object[][] pages = {new Object[4]};
  private Object[] last = pages[0];
  private int size;

  /** Returns an independent copy, which shares the full pages with this list. */
  public PagedList<T> copy() {
    PagedList<T> copy = new PagedList<>();
    copy.pages = pages.clone();
    copy.last = last.clone();
    copy.pages[Math.max(0, size - 1) >>> BITS] = copy.last;
    copy.size = size;
    return copy;
  }

  public int size() {
    return size;
  }

  @SuppressWarnings("unchecked")
  public T get(int index) {
    if (index >= size) {
      throw new IndexOutOfBoundsException(index + " of " + size);
    }
    return (T) pages[index >>> BITS][index & (PAGE_LENGTH - 1)];
  }

  /**
   * Returns true if the element at an index is the given object. A caller of {@link #get} would
   * load the element from memory to cast it.
   */
  @SuppressWarnings("ReferenceEquality") // The method tests for the same instance.
  boolean isSame(int index, T value) {
    return pages[index >>> BITS][index & (PAGE_LENGTH - 1)] == value;
  }

  /** Sets an element to null, also in the copies that share its page. */
  @SuppressWarnings("NullAway")
  public void clear(int index) {
    pages[index >>> BITS][index & (PAGE_LENGTH - 1)] = null;
  }

  /**
   * Releases a page other than the last one. Its elements must not be read from this list again,
   * but remain in existing copies.
   */
  public void releasePage(int page) {
    pages[page] = RELEASED;
  }

  public void add(T value) {
    int at = size & (PAGE_LENGTH - 1);
    if (at == last.length || (at == 0 && size > 0)) {
      grow();
    }
    last[at] = value;
    size++;
  }

  private void grow() {
    int page = size >>> BITS;
    if (page == pages.length) {
      pages = Arrays.copyOf(pages, 2 * page);
    }
    last = page == 0 ? Arrays.copyOf(last, 2 * size) : new Object[PAGE_LENGTH];
    pages[page] = last;
  }

  public void setLast(T value) {
    last[(size - 1) & (PAGE_LENGTH - 1)] = value;
  }
}
