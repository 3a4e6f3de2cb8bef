/** Contains the event loop of a transport and the serial executors for listener callbacks. */
@NullMarked
package dev.pleach.adapter.webrtc.internal.eventloop;

import org.jspecify.annotations.NullMarked;
