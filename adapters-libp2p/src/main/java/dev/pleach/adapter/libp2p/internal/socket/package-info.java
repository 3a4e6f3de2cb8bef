/** Provides TCP sockets, with or without a WebSocket layer, and host name resolution. */
@NullMarked
package dev.pleach.adapter.libp2p.internal.socket;

import org.jspecify.annotations.NullMarked;
