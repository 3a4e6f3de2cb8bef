/**
 * Contains the interface to a WebRTC implementation, and the connection that runs over one data
 * channel.
 */
@NullMarked
package dev.pleach.adapter.webrtc.internal.channel;

import org.jspecify.annotations.NullMarked;
