/**
 * Keeps a replica connected to the peers that are discovered under a topic. A {@code PeerPool}
 * serves one topic, and {@code PoolManager} decides which connections the pools still need.
 */
package dev.pleach.replica.internal.kernel.pool;
