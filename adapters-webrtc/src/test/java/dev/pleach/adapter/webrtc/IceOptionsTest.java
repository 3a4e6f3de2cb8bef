package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.WebRtcOptions.PortRange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the ICE options take effect, by inspecting the candidates that the peers exchange. */
@Timeout(120)
@Tag("integration")
class IceOptionsTest {
  /** A port on which nothing listens and which no local candidate of a peer uses. */
  private static final int MAPPED_PORT = 4_444;

  private final FakeSignallingServer hub = new FakeSignallingServer();
  private final SignalRecorder recorder = new SignalRecorder();
  private final List<FakeSignallingServer.Message> delayed = new ArrayList<>();
  private String expectedCandidate = "";

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
    hub.tamper(recorder);
  }

  @Test
  void rx5835_iceCanBeSet() throws IOException {
    // Use an address of the local host, because each peer sends packets to the address that STUN
    // reported to the other peer.
    InetSocketAddress mappedAddress =
        new InetSocketAddress(WebRtcAssumptions.ownAddress(), MAPPED_PORT);
    expectedCandidate =
        mappedAddress.getAddress().getHostAddress() + " " + MAPPED_PORT + " typ srflx";
    hub.tamper(this::delayUntilStunCandidate);
    try (FakeStunServer stun = new FakeStunServer(mappedAddress)) {
      WebRtcOptions options = WebRtcOptions.defaults().withIceServers(IceServer.stun(stun.url()));
      try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), options);
          RecordingPeer bob = new RecordingPeer(2, hub)) {
        alice.connect(bob);
        recorder.await("the address that the STUN server reported", this::hasStunCandidate);
        HostileSignalsTest.exchange(alice, bob);
      }
    }
  }

  /**
   * Delays signalling until the STUN candidate has appeared, because a connected peer stops
   * gathering candidates.
   */
  private FakeSignallingServer.Message delayUntilStunCandidate(
      FakeSignallingServer.Message message) {
    recorder.apply(message);
    if (message.data().text("kind").equals("hello")) {
      return message;
    }
    delayed.add(message);
    if (hasStunCandidate(recorder)) {
      delayed.forEach(pending -> hub.inject(pending.envelope(), pending.data()));
      delayed.clear();
    }
    return FakeSignallingServer.Message.undeliverable();
  }

  private boolean hasStunCandidate(SignalRecorder seen) {
    return seen.candidates().stream().anyMatch(line -> line.contains(expectedCandidate));
  }

  @Test
  @Tag("smoke")
  void portRange_isRespected() {
    WebRtcOptions narrow = WebRtcOptions.defaults().withPorts(new PortRange(42_100, 42_163));
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), narrow);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), narrow)) {
      alice.connect(bob);
      HostileSignalsTest.exchange(alice, bob);
      List<Integer> ports =
          recorder.candidates().stream()
              .map(line -> line.split(" "))
              .filter(parts -> parts[2].equalsIgnoreCase("udp"))
              .map(parts -> Integer.parseInt(parts[5]))
              .toList();
      assertThat(ports).isNotEmpty().allMatch(port -> port >= 42_100 && port <= 42_163);
    }
  }
}
