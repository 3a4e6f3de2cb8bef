package dev.pleach.browser.instead.com.google.common.cache;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Builds a least-recently-used cache that is limited by size or weight. The cache is not
 * thread-safe.
 */
public final class CacheBuilder<K, V> {
  private long max = Long.MAX_VALUE;
  private Weigher<Object, Object> weigher = (_, _) -> 1;

  private CacheBuilder() {}

  public static CacheBuilder<Object, Object> newBuilder() {
    return new CacheBuilder<>();
  }

  public CacheBuilder<K, V> concurrencyLevel(int level) {
    return this;
  }

  public CacheBuilder<K, V> maximumSize(long size) {
    max = size;
    return this;
  }

  public CacheBuilder<K, V> maximumWeight(long weight) {
    max = weight;
    return this;
  }

  @SuppressWarnings("unchecked")
  public <K1 extends K, V1 extends V> CacheBuilder<K1, V1> weigher(
      Weigher<? super K1, ? super V1> one) {
    weigher = (Weigher<Object, Object>) (Weigher<?, ?>) one;
    return (CacheBuilder<K1, V1>) this;
  }

  public <K1 extends K, V1 extends V> Cache<K1, V1> build() {
    return new Lru<>(max, weigher);
  }

  private static final class Lru<K, V> implements Cache<K, V> {
    private final LinkedHashMap<Object, V> map = new LinkedHashMap<>(16, 0.75f, true);
    private final long max;
    private final Weigher<Object, Object> weigher;
    private long weight;

    Lru(long max, Weigher<Object, Object> weigher) {
      this.max = max;
      this.weigher = weigher;
    }

    @Override
    public V getIfPresent(Object key) {
      return map.get(key);
    }

    @Override
    public void put(K key, V value) {
      V old = map.put(key, value);
      if (old != null) weight -= weigher.weigh(key, old);
      weight += weigher.weigh(key, value);
      Iterator<Map.Entry<Object, V>> all = map.entrySet().iterator();
      while (weight > max && all.hasNext()) {
        Map.Entry<Object, V> e = all.next();
        weight -= weigher.weigh(e.getKey(), e.getValue());
        all.remove();
      }
    }

    @Override
    public void invalidate(Object key) {
      V old = map.remove(key);
      if (old != null) weight -= weigher.weigh(key, old);
    }

    @Override
    public long size() {
      return map.size();
    }

    @SuppressWarnings("unchecked")
    @Override
    public ConcurrentMap<K, V> asMap() {
      return (ConcurrentMap<K, V>) new ConcurrentHashMap<>(map);
    }
  }
}
