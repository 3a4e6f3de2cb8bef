/**
 * Implements the {@link dev.pleach.port.Transport} port with the libp2p wire protocols on Netty:
 * TCP and WebSocket, multistream-select, Noise XX, yamux, identify, ping, GossipSub and {@code
 * /pleach/sync/1}.
 *
 * <p>Every protocol is a state machine without I/O. Its inputs are bytes and timestamps. Its
 * outputs are bytes, events and one exception type ({@code WireFault}). {@code ProtocolStack}
 * combines the state machines of one connection, and a thin Netty handler moves bytes between a
 * socket and a {@code ProtocolStack}. The protocols can therefore be tested without a socket, a
 * thread or a clock. A {@code Link} is one libp2p connection to a peer.
 *
 * <p>The packages under {@code internal} are layered, and each uses those listed before it: {@code
 * bytes}, {@code address}, {@code noise}, {@code yamux}, {@code stream} (one connection), {@code
 * socket}, {@code identify}, {@code mdns} (discovery on the local network), {@code gossip} (short
 * messages to all subscribers of a topic), {@code host} (the connection table and the transport).
 */
@NullMarked
package dev.pleach.adapter.libp2p;

import org.jspecify.annotations.NullMarked;
