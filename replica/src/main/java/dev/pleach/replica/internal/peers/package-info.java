/**
 * Connections to peers. {@code PeerLinks} accepts connections, and a {@code PeerLink} runs the
 * session of one connection. {@code Replicators} dials and redials the peers that are given by an
 * address, and {@code PeerPool} the peers that are discovered under a topic.
 */
package dev.pleach.replica.internal.peers;
