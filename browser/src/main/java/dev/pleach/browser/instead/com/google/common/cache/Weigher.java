package dev.pleach.browser.instead.com.google.common.cache;

/** Computes the weight of a cache entry. */
public interface Weigher<K, V> {
  int weigh(K key, V value);
}
