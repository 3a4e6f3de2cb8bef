package dev.pleach.adapter.webrtc.internal.jvm;

import dev.onvoid.webrtc.PortAllocatorConfig;
import dev.onvoid.webrtc.RTCConfiguration;
import dev.onvoid.webrtc.RTCIceServer;
import dev.onvoid.webrtc.RTCIceTransportPolicy;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.WebRtcOptions.PortRange;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnectionProvider;
import java.util.List;
import java.util.Optional;

/** Creates peer connections with the native WebRTC library. */
public final class NativePeers implements PeerConnectionProvider {
  private final Optional<PortRange> ports;
  private final LoopThread loop;
  private boolean isHolding;
  private boolean isClosed;

  /**
   * Creates the provider for one transport.
   *
   * @param ports the local ports to use, or empty for any port
   */
  public NativePeers(Optional<PortRange> ports, LoopThread loop) {
    this.ports = ports;
    this.loop = loop;
  }

  @Override
  public void start() {
    Natives.orThrow();
    loop.execute(
        () -> {
          if (!isHolding && !isClosed) {
            Natives.hold(); // Otherwise each connection would create its own native threads.
            isHolding = true;
          }
        });
  }

  @Override
  public PeerConnection connect(
      List<IceServer> servers,
      boolean relayOnly,
      boolean offers,
      PeerConnection.Listener listener) {
    return new NativePeer(
        configuration(servers, relayOnly, ports), offers, loop, loop::here, listener);
  }

  public static RTCConfiguration configuration(
      List<IceServer> servers, boolean relayOnly, Optional<PortRange> ports) {
    RTCConfiguration configuration = new RTCConfiguration();
    configuration.iceTransportPolicy =
        relayOnly ? RTCIceTransportPolicy.RELAY : RTCIceTransportPolicy.ALL;
    servers.forEach(server -> configuration.iceServers.add(iceServer(server)));
    ports.ifPresent(range -> configuration.portAllocatorConfig = allocator(range));
    return configuration;
  }

  private static PortAllocatorConfig allocator(PortRange range) {
    PortAllocatorConfig ports = new PortAllocatorConfig();
    ports.minPort = range.first();
    ports.maxPort = range.last();
    return ports;
  }

  private static RTCIceServer iceServer(IceServer server) {
    RTCIceServer made = new RTCIceServer();
    made.urls.addAll(server.urls());
    made.username = server.username();
    made.password = server.credential();
    return made;
  }

  @Override
  public void close() {
    isClosed = true;
    if (isHolding) {
      isHolding = false;
      Natives.letGo();
    }
  }
}
