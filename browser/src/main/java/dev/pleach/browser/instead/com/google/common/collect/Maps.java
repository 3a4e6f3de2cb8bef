package dev.pleach.browser.instead.com.google.common.collect;

import com.google.common.base.Function;
import com.google.common.base.Predicate;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** Transforms and filters sorted maps. The results are intended to be iterated once. */
public final class Maps {
  private Maps() {}

  public static <K, V, W> SortedMap<K, W> transformValues(
      SortedMap<K, V> map, Function<? super V, W> change) {
    List<Map.Entry<K, W>> entries = new ArrayList<>(map.size());
    for (Map.Entry<K, V> entry : map.entrySet()) {
      entries.add(Map.entry(entry.getKey(), change.apply(entry.getValue())));
    }
    return new Entries<>(map.comparator(), entries);
  }

  public static <K, V> SortedMap<K, V> filterValues(
      SortedMap<K, V> map, Predicate<? super V> isKept) {
    List<Map.Entry<K, V>> entries = new ArrayList<>(map.size());
    for (Map.Entry<K, V> entry : map.entrySet()) {
      if (isKept.apply(entry.getValue())) {
        entries.add(entry);
      }
    }
    return new Entries<>(map.comparator(), entries);
  }

  private static final class Entries<K, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
    private final Comparator<? super K> order;
    private final List<Map.Entry<K, V>> entries;

    Entries(Comparator<? super K> order, List<Map.Entry<K, V>> entries) {
      this.order = order;
      this.entries = entries;
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public Iterator<Map.Entry<K, V>> iterator() {
          return entries.iterator();
        }

        @Override
        public int size() {
          return entries.size();
        }
      };
    }

    @Override
    public Comparator<? super K> comparator() {
      return order;
    }

    @Override
    public K firstKey() {
      return entries.get(0).getKey();
    }

    @Override
    public K lastKey() {
      return entries.get(entries.size() - 1).getKey();
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
      throw new UnsupportedOperationException();
    }
  }
}
