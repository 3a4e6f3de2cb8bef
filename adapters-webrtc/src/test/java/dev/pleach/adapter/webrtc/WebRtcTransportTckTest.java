package dev.pleach.adapter.webrtc;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/**
 * Tests the WebRTC transport against the transport contract, with an in-process signalling server.
 */
@Tag("integration")
class WebRtcTransportTckTest extends TransportTck {
  /** A short set-up timeout, because dials that must fail wait for this timeout. */
  private static final WebRtcOptions SHORT_SET_UP =
      WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, 10_000);

  private final FakeSignallingServer hub = new FakeSignallingServer();

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  @Override
  protected Transport create(SigningKey key) {
    return RecordingPeer.transport(
        key,
        SHORT_SET_UP.withListen(new PeerAddress("/pleach-room/contract")),
        List.of(hub),
        fault -> {});
  }
}
