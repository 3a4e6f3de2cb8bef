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
public final class NativePeerConnectionProvider implements PeerConnectionProvider {
  private final Optional<PortRange> ports;
  private final EventLoopThread loop;
  private boolean hasAcquiredFactory;
  private boolean isClosed;

  /**
   * Creates the provider for one transport.
   *
   * @param ports the local ports to use, or empty for any port
   */
  public NativePeerConnectionProvider(Optional<PortRange> ports, EventLoopThread loop) {
    this.ports = ports;
    this.loop = loop;
  }

  @Override
  public void start() {
    NativeLibrary.requireAvailable();
    loop.execute(
        () -> {
          if (!hasAcquiredFactory && !isClosed) {
            NativeLibrary
                .acquireFactory(); // Otherwise each connection would create its own native threads.
            hasAcquiredFactory = true;
          }
        });
  }

  @Override
  public PeerConnection connect(
      List<IceServer> servers,
      boolean relayOnly,
      boolean offers,
      PeerConnection.Listener listener) {
    return new NativePeerConnection(
        configuration(servers, relayOnly, ports), offers, loop, loop::runAllowingInline, listener);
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
    RTCIceServer result = new RTCIceServer();
    result.urls.addAll(server.urls());
    result.username = server.username();
    result.password = server.credential();
    return result;
  }

  @Override
  public void close() {
    isClosed = true;
    if (hasAcquiredFactory) {
      hasAcquiredFactory = false;
      NativeLibrary.releaseFactory();
    }
  }
}
