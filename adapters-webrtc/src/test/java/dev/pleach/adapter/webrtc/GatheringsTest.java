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
class GatheringsTest implements PeerDiscovery.Listener {
  private static final int FOR_EVER = Integer.MAX_VALUE;
  private static final Topic TOPIC = new Topic("hedge");

  private final SignalHub hub = new SignalHub();
  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
  private DataChannelTransport transport;

  @BeforeEach
  void needsWebRtc() {
    NeedsWebRtc.orSkip();
  }

  @AfterEach
  void close() {
    if (transport != null) {
      transport.close();
    }
  }

  private void gather(int patienceMillis, SignalHub... hubs) {
    Party party =
        new Party(
            1,
            List.of(hubs),
            WebRtcOptions.defaults()
                .withLimit(WebRtcOptions.Limit.SIGNAL_SET_UP_MILLIS_MAX, patienceMillis));
    transport = party.transport();
    var unused = transport.discovery().orElseThrow().join(TOPIC, this);
  }

  private String next() throws InterruptedException {
    return String.valueOf(heard.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void serverThatIsOnItsWay_isNotSaidToBeLacking() throws InterruptedException {
    hub.setUp(false);
    gather(FOR_EVER, hub);
    hub.setUp(true);
    assertThat(next()).isEqualTo("here ");
  }

  @Test
  void serverThatDoesNotComeInTime_isSaidToBeLacking() throws InterruptedException {
    hub.setUp(false);
    gather(1, hub);
    assertThat(next()).isEqualTo("away not connected yet");
  }

  @Test
  void noServer_isSaidAtOnce() throws InterruptedException {
    gather(FOR_EVER);
    assertThat(next()).isEqualTo("away no signalling server is configured");
  }

  @Override
  public void found(PeerId peer, PeerAddress address) {}

  @Override
  public void lost(PeerId peer) {}

  @Override
  public void reachable(boolean isReachable, String reason) {
    heard.add((isReachable ? "here " : "away ") + reason);
  }
}
