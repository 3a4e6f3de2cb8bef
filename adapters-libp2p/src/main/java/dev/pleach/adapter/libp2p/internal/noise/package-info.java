/** Implements the Noise XX handshake and the encrypted channel that the handshake establishes. */
@NullMarked
package dev.pleach.adapter.libp2p.internal.noise;

import org.jspecify.annotations.NullMarked;
