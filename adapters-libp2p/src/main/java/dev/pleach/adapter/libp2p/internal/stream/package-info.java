/** Implements one connection: protocol negotiation, encryption and multiplexing into streams. */
@NullMarked
package dev.pleach.adapter.libp2p.internal.stream;

import org.jspecify.annotations.NullMarked;
