package org.teavm.classlib.java.util.concurrent;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.TreeSet;

/**
 * Implements {@code ConcurrentSkipListSet} for a single thread. An iterator reads a copy, so the
 * set may change during an iteration.
 */
public class TConcurrentSkipListSet<E> extends TreeSet<E> {
  @Override
  public Iterator<E> iterator() {
    ArrayList<E> copy = new ArrayList<>(size());
    Iterator<E> all = super.iterator();
    while (all.hasNext()) copy.add(all.next());
    return copy.iterator();
  }
}
