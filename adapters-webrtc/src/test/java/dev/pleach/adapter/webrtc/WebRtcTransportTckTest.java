package dev.pleach.adapter.webrtc;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** The contract of transports, over a signalling server inside the process. */
@Tag("integration")
class WebRtcTransportTckTest extends TransportTck {
  /** What cannot be set up is given up soon: dials that must fail wait for that. */
  private static final WebRtcOptions SOON =
      WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, 10_000);

  private final SignalHub hub = new SignalHub();

  @BeforeEach
  void needsWebRtc() {
    NeedsWebRtc.orSkip();
  }

  @Override
  protected Transport create(SigningKey key) {
    return Party.transport(
        key, SOON.withListen(new PeerAddress("/pleach-room/contract")), List.of(hub), fault -> {});
  }
}
