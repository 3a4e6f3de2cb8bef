package org.teavm.classlib.java.util.concurrent;

/** Provides {@code ScheduledFuture}, which TeaVM's class library lacks. */
public interface TScheduledFuture<V> extends TFuture<V> {}
