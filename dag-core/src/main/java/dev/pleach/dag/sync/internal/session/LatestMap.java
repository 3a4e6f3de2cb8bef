package dev.pleach.dag.sync.internal.session;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map with a maximum size that evicts the oldest inserted entry when it is full. */
public final class LatestMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1;

  private final int most;

  public LatestMap(int most) {
    this.most = most;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > most;
  }
}
