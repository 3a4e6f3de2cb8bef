/**
 * Implements yamux, which multiplexes streams over one connection with a flow control window for
 * each stream.
 */
@NullMarked
package dev.pleach.adapter.libp2p.internal.yamux;

import org.jspecify.annotations.NullMarked;
