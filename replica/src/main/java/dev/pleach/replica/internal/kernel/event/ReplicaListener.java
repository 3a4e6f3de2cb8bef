package dev.pleach.replica.internal.kernel.event;

/**
 * The supertype of the listeners of internal events. Each subinterface has the events of one
 * subject. A listener is registered once with {@link ReplicaEvents}, and then receives the events
 * of every subinterface that the listener implements, on the engine thread.
 */
public interface ReplicaListener {}
