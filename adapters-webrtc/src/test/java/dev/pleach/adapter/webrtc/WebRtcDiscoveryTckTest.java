package dev.pleach.adapter.webrtc;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.DiscoveryTck;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/**
 * Tests the WebRTC transport against the peer discovery contract, with an in-process signalling
 * server.
 */
@Tag("integration")
class WebRtcDiscoveryTckTest extends DiscoveryTck {
  private final FakeSignallingServer hub = new FakeSignallingServer();

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  @Override
  protected Transport create(SigningKey key) {
    return RecordingPeer.transport(
        key,
        WebRtcOptions.defaults().withListen(new PeerAddress("/pleach-room/contract")),
        List.of(hub),
        fault -> {});
  }
}
