package dev.pleach.browser.instead.com.google.common.cache;

import java.util.concurrent.ConcurrentMap;

/** The part of Guava's cache interface that Pleach uses. */
public interface Cache<K, V> {
  V getIfPresent(Object key);

  void put(K key, V value);

  void invalidate(Object key);

  long size();

  /** Returns a copy. Unlike in Guava, changing the map does not change the cache. */
  ConcurrentMap<K, V> asMap();
}
