package dev.pleach.browser.instead.com.google.common.collect;

import java.util.SortedMap;
import java.util.TreeMap;

/** A copy of a sorted map. Callers must not modify the copy. */
public final class ImmutableSortedMap<K, V> extends TreeMap<K, V> {
  private ImmutableSortedMap(SortedMap<K, ? extends V> map) {
    super(map.comparator());
    putAll(map);
  }

  public static <K, V> ImmutableSortedMap<K, V> copyOfSorted(SortedMap<K, ? extends V> map) {
    return new ImmutableSortedMap<>(map);
  }
}
