package org.teavm.classlib.java.util.concurrent;

import java.util.TreeMap;

/**
 * Implements {@code ConcurrentSkipListMap} as a plain tree map, because a web page has only one
 * thread.
 */
public class TConcurrentSkipListMap<K, V> extends TreeMap<K, V> {}
