package dev.pleach.replica.internal.feature.partial;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Maps keys to a few values each. Guava's multimaps are not available in the browser build. */
final class Multimap<K, V> {
  private final Map<K, List<V>> map = new HashMap<>();

  void put(K key, V value) {
    map.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(value);
  }

  void remove(K key, V value) {
    map.computeIfPresent(
        key, (_, values) -> values.remove(value) && values.isEmpty() ? null : values);
  }

  /** Returns a copy of the values of a key. */
  List<V> get(K key) {
    return List.copyOf(map.getOrDefault(key, List.of()));
  }
}
