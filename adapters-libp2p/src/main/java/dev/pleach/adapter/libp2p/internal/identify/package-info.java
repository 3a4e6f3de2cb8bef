/** Implements identify and ping, the small protocols that every libp2p host supports. */
@NullMarked
package dev.pleach.adapter.libp2p.internal.identify;

import org.jspecify.annotations.NullMarked;
