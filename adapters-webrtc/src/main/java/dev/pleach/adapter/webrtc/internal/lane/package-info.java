/** Contains the event loop of a transport and the serial executors for listener callbacks. */
@NullMarked
package dev.pleach.adapter.webrtc.internal.lane;

import org.jspecify.annotations.NullMarked;
