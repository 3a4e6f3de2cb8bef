/**
 * Contains the JVM-specific parts of the transport: threads, the native library and JDK WebSockets.
 */
@NullMarked
package dev.pleach.adapter.webrtc.internal.jvm;

import org.jspecify.annotations.NullMarked;
