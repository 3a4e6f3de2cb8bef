/**
 * Contains the transport implementation, the tracking of signalling rooms, and connection attempts.
 */
@NullMarked
package dev.pleach.adapter.webrtc.internal.room;

import org.jspecify.annotations.NullMarked;
