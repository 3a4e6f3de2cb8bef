package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.webrtc.internal.room.DataChannelTransport;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how peer discovery reports the reachability of signalling servers. */
@Timeout(60)
@Tag("integration")
class RoomDiscoveryTest implements PeerDiscovery.Listener {
  private static final int NO_TIMEOUT = Integer.MAX_VALUE;
  private static final Topic TOPIC = new Topic("hedge");

  private final FakeSignallingServer hub = new FakeSignallingServer();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private DataChannelTransport transport;

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  @AfterEach
  void close() {
    if (transport != null) {
      transport.close();
    }
  }

  private void joinTopic(int timeoutMillis, FakeSignallingServer... hubs) {
    RecordingPeer party =
        new RecordingPeer(
            1,
            List.of(hubs),
            WebRtcOptions.defaults()
                .withLimit(WebRtcOptions.Limit.SIGNAL_SET_UP_MILLIS_MAX, timeoutMillis));
    transport = party.transport();
    var _ = transport.discovery().orElseThrow().join(TOPIC, this);
  }

  private String next() throws InterruptedException {
    return String.valueOf(events.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void join_serverStillConnecting_isNotReportedUnreachable() throws InterruptedException {
    hub.setUp(false);
    joinTopic(NO_TIMEOUT, hub);
    hub.setUp(true);
    assertThat(next()).isEqualTo("here ");
  }

  @Test
  void join_serverDoesNotConnectInTime_isReportedUnreachable() throws InterruptedException {
    hub.setUp(false);
    joinTopic(1, hub);
    assertThat(next()).isEqualTo("away not connected yet");
  }

  @Test
  void join_noServerConfigured_isReportedImmediately() throws InterruptedException {
    joinTopic(NO_TIMEOUT);
    assertThat(next()).isEqualTo("away no signalling server is configured");
  }

  @Override
  public void found(PeerId peer, PeerAddress address) {}

  @Override
  public void lost(PeerId peer) {}

  @Override
  public void reachable(boolean isReachable, String reason) {
    events.add((isReachable ? "here " : "away ") + reason);
  }
}
