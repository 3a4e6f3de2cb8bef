/**
 * Provides in-memory implementations of the ports: a store, a key store, an in-process network, a
 * scheduler on top of JDK executors, and the system clocks and source of randomness.
 */
package dev.pleach.adapter.inmem;
