package dev.pleach.adapter.webrtc.internal.channel;

import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import java.util.List;

/** Creates the peer connections of one transport. */
public interface PeerConnectionProvider {
  /**
   * Prepares the provider. Called on the thread that starts the transport.
   *
   * @throws dev.pleach.port.TransportException if WebRTC is unavailable; the message gives the
   *     reason
   */
  default void start() {}

  /**
   * Creates a connection and returns immediately. Called on the event loop.
   *
   * @param servers the only STUN and TURN servers to use ({@code iceServers} of an {@code
   *     RTCConfiguration}); an empty user name and an empty credential are omitted there
   * @param relayOnly whether to use only TURN relays, so that the other side does not learn the
   *     local address; {@code iceTransportPolicy} is {@code relay} if true and {@code all}
   *     otherwise
   * @param offers whether this side makes the offer; if true, this call creates the data channel,
   *     and otherwise the connection accepts the incoming channel
   * @throws RuntimeException if the connection cannot be created; the message gives the reason
   */
  PeerConnection connect(
      List<IceServer> servers, boolean relayOnly, boolean offers, PeerConnection.Listener listener);

  /**
   * Releases the provider. Called on the event loop, after all connections are closed and no more
   * will be created.
   */
  default void close() {}
}
