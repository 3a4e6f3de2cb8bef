package dev.pleach.dag.internal;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A map with a maximum size that evicts the oldest inserted entry when it is full. Unlike in
 * Guava's caches, reads and updates do not delay an eviction, and iteration follows the order of
 * insertion. Not thread-safe.
 */
public final class BoundedFifoMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1;

  /** The maximum number of entries. */
  private final int capacity;

  /** Creates an empty map for at most the given number of entries. */
  public BoundedFifoMap(int capacity) {
    this.capacity = capacity;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > capacity;
  }
}
