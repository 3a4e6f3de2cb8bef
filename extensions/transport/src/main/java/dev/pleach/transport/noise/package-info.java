/**
 * Implements the Noise XX handshake for this module and for the libp2p adapter. The package is not
 * public API.
 */
@NullMarked
package dev.pleach.transport.noise;

import org.jspecify.annotations.NullMarked;
