/**
 * Contains the client for signalling servers: its messages, rate limits, signed offers and ICE
 * server settings.
 */
@NullMarked
package dev.pleach.adapter.webrtc.internal.signal;

import org.jspecify.annotations.NullMarked;
