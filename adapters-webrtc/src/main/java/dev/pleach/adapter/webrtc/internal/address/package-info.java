/** Defines the address format for a signalling room and for a peer in a room. */
@NullMarked
package dev.pleach.adapter.webrtc.internal.address;

import org.jspecify.annotations.NullMarked;
