/** Contains the connection table and the implementation of the transport port. */
@NullMarked
package dev.pleach.adapter.libp2p.internal.host;

import org.jspecify.annotations.NullMarked;
