package org.teavm.classlib.java.util.concurrent;

/**
 * Implements {@code ConcurrentLinkedQueue} as a plain deque, because a web page has only one
 * thread.
 */
public class TConcurrentLinkedQueue<E> extends java.util.ArrayDeque<E> {}
