/**
 * Dials and redials peers. {@code Replicators} dials the peers that are given by an address, {@code
 * KnownPeerDialer} dials the peers of earlier connections, and {@code RedialTimer} schedules the
 * attempts.
 */
package dev.pleach.replica.internal.kernel.dial;
