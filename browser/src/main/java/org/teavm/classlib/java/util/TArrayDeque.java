package org.teavm.classlib.java.util;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * Implements {@code ArrayDeque} as a ring buffer. The version of TeaVM 0.16 loses and duplicates
 * elements when an element is removed from the middle.
 */
public class TArrayDeque<E> extends AbstractCollection<E> implements Deque<E>, Cloneable {
  private static final int CAPACITY_MIN = 8;

  /** The ring buffer. Its length is a power of two. */
  private Object[] ring;

  private int first;
  private int size;

  public TArrayDeque() {
    this(CAPACITY_MIN);
  }

  public TArrayDeque(int capacity) {
    ring = new Object[Integer.highestOneBit(Math.max(CAPACITY_MIN, capacity) * 2 - 1)];
  }

  public TArrayDeque(Collection<? extends E> elements) {
    this(elements.size());
    addAll(elements);
  }

  private int ringIndex(int index) {
    return (first + index) & (ring.length - 1);
  }

  @SuppressWarnings("unchecked")
  private E get(int index) {
    return index < 0 || index >= size ? null : (E) ring[ringIndex(index)];
  }

  private void growIfFull() {
    if (size == ring.length) {
      Object[] longer = new Object[size * 2];
      for (int i = 0; i < size; i++) {
        longer[i] = ring[ringIndex(i)];
      }
      ring = longer;
      first = 0;
    }
  }

  /** Removes an element, and shifts the following elements forward. */
  private E removeAt(int index) {
    E removed = get(index);
    if (removed == null) {
      return null;
    }
    if (index == 0) {
      ring[first] = null;
      first = ringIndex(1);
    } else {
      for (int i = index; i < size - 1; i++) {
        ring[ringIndex(i)] = ring[ringIndex(i + 1)];
      }
      ring[ringIndex(size - 1)] = null;
    }
    size--;
    return removed;
  }

  private static <T> T required(T element) {
    if (element == null) {
      throw new NoSuchElementException();
    }
    return element;
  }

  @Override
  public void addFirst(E element) {
    Objects.requireNonNull(element);
    growIfFull();
    first = ringIndex(-1);
    ring[first] = element;
    size++;
  }

  @Override
  public void addLast(E element) {
    Objects.requireNonNull(element);
    growIfFull();
    ring[ringIndex(size++)] = element;
  }

  @Override
  public boolean offerFirst(E element) {
    addFirst(element);
    return true;
  }

  @Override
  public boolean offerLast(E element) {
    addLast(element);
    return true;
  }

  @Override
  public E removeFirst() {
    return required(pollFirst());
  }

  @Override
  public E removeLast() {
    return required(pollLast());
  }

  @Override
  public E pollFirst() {
    return removeAt(0);
  }

  @Override
  public E pollLast() {
    return removeAt(size - 1);
  }

  @Override
  public E getFirst() {
    return required(peekFirst());
  }

  @Override
  public E getLast() {
    return required(peekLast());
  }

  @Override
  public E peekFirst() {
    return get(0);
  }

  @Override
  public E peekLast() {
    return get(size - 1);
  }

  private boolean removeNext(Iterator<E> elements, Object wanted) {
    while (elements.hasNext()) {
      if (elements.next().equals(wanted)) {
        elements.remove();
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean removeFirstOccurrence(Object element) {
    return removeNext(iterator(), element);
  }

  @Override
  public boolean removeLastOccurrence(Object element) {
    return removeNext(descendingIterator(), element);
  }

  @Override
  public boolean remove(Object element) {
    return removeFirstOccurrence(element);
  }

  @Override
  public boolean add(E element) {
    return offerLast(element);
  }

  @Override
  public boolean offer(E element) {
    return offerLast(element);
  }

  @Override
  public E remove() {
    return removeFirst();
  }

  @Override
  public E poll() {
    return pollFirst();
  }

  @Override
  public E element() {
    return getFirst();
  }

  @Override
  public E peek() {
    return peekFirst();
  }

  @Override
  public void push(E element) {
    addFirst(element);
  }

  @Override
  public E pop() {
    return removeFirst();
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public void clear() {
    ring = new Object[CAPACITY_MIN];
    first = 0;
    size = 0;
  }

  @Override
  public Iterator<E> iterator() {
    return new Elements(0, 1);
  }

  @Override
  public Iterator<E> descendingIterator() {
    return new Elements(size - 1, -1);
  }

  @Override
  public TArrayDeque<E> clone() {
    return new TArrayDeque<>(this);
  }

  private final class Elements implements Iterator<E> {
    private final int step;
    private int next;
    private boolean isRemovable;

    Elements(int next, int step) {
      this.next = next;
      this.step = step;
    }

    @Override
    public boolean hasNext() {
      return next >= 0 && next < size;
    }

    @Override
    public E next() {
      E element = required(get(next));
      next += step;
      isRemovable = true;
      return element;
    }

    @Override
    public void remove() {
      if (!isRemovable) {
        throw new IllegalStateException();
      }
      isRemovable = false;
      removeAt(next - step);
      next = step > 0 ? next - 1 : next;
    }
  }
}
