package dev.pleach.dag.sync.internal.session;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map with a maximum size that evicts the oldest inserted entry when it is full. */
public final class BoundedFifoMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1;

  private final int capacity;

  public BoundedFifoMap(int capacity) {
    this.capacity = capacity;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > capacity;
  }
}
