/**
 * Implements the {@link dev.pleach.port.Transport} port with WebRTC data channels. Peers find each
 * other in the rooms of a signalling server (docs/spec/signalling.md), which relays their offers
 * and sees no application data.
 *
 * <p>All state of a transport (its rooms, connection attempts and connection table) is confined to
 * one thread, its {@code EventLoop}. Only frames bypass that thread, as {@code DataConnection}
 * describes.
 *
 * <p>Under {@code internal}, the package {@code room} contains the transport itself and peer
 * discovery, {@code channel} implements one connection, {@code signal} communicates with signalling
 * servers, {@code eventloop} contains the event loop, and {@code address} defines the format of
 * room addresses. All of this code also runs in a web page, which supplies its own {@code
 * EventLoop}, {@code PeerConnectionProvider} and {@code WebSocketFactory}. The JVM implementations,
 * which use threads and the native library, are in {@code jvm}.
 */
@NullMarked
package dev.pleach.adapter.webrtc;

import org.jspecify.annotations.NullMarked;
