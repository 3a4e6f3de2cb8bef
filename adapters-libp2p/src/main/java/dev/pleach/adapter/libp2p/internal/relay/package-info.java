/**
 * Implements circuit relay v2, which connects two peers through a third peer that both can reach.
 */
@NullMarked
package dev.pleach.adapter.libp2p.internal.relay;

import org.jspecify.annotations.NullMarked;
