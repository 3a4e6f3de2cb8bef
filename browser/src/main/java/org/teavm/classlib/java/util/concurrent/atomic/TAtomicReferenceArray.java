package org.teavm.classlib.java.util.concurrent.atomic;

/**
 * Implements {@code AtomicReferenceArray} as a plain array, because a web page has only one thread.
 */
public class TAtomicReferenceArray<E> {
  private final Object[] array;

  public TAtomicReferenceArray(int length) {
    array = new Object[length];
  }

  public final int length() {
    return array.length;
  }

  @SuppressWarnings("unchecked")
  public final E get(int i) {
    return (E) array[i];
  }

  public final void set(int i, E value) {
    array[i] = value;
  }

  public final void lazySet(int i, E value) {
    array[i] = value;
  }

  public final E getAndSet(int i, E value) {
    E old = get(i);
    array[i] = value;
    return old;
  }

  @SuppressWarnings("ReferenceEquality") // The JDK compares the references too.
  public final boolean compareAndSet(int i, E expected, E value) {
    if (array[i] != expected) return false;
    array[i] = value;
    return true;
  }
}
