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
class IcePathsTest {
  /** A port on which nothing listens and which no local candidate of a peer uses. */
  private static final int TOLD_PORT = 4_444;

  private final SignalHub hub = new SignalHub();
  private final CandidateLines lines = new CandidateLines();
  private final List<SignalHub.Said> held = new ArrayList<>();
  private String told = "";

  @BeforeEach
  void needsWebRtc() {
    NeedsWebRtc.orSkip();
    hub.tamper(lines);
  }

  @Test
  void rx5835_iceCanBeSet() throws IOException {
    // Use an address of the local host, because each peer sends packets to the address that STUN
    // reported to the other peer.
    InetSocketAddress outside = new InetSocketAddress(NeedsWebRtc.ownAddress(), TOLD_PORT);
    told = outside.getAddress().getHostAddress() + " " + TOLD_PORT + " typ srflx";
    hub.tamper(this::sayOnceToldOutside);
    try (Stun stun = new Stun(outside)) {
      WebRtcOptions options = WebRtcOptions.defaults().withIceServers(IceServer.stun(stun.url()));
      try (Party alice = new Party(1, List.of(hub), options);
          Party bob = new Party(2, hub)) {
        alice.connect(bob);
        lines.await("the address that the STUN server reported", this::toldOutside);
        HostileSignalsTest.exchange(alice, bob);
      }
    }
  }

  /**
   * Delays signalling until the STUN candidate has appeared, because a connected peer stops
   * gathering candidates.
   */
  private SignalHub.Said sayOnceToldOutside(SignalHub.Said said) {
    lines.apply(said);
    if (said.data().text("kind").equals("hello")) {
      return said;
    }
    held.add(said);
    if (toldOutside(lines)) {
      held.forEach(one -> hub.inject(one.envelope(), one.data()));
      held.clear();
    }
    return SignalHub.Said.toNobody();
  }

  private boolean toldOutside(CandidateLines seen) {
    return seen.candidates().stream().anyMatch(line -> line.contains(told));
  }

  @Test
  @Tag("smoke")
  void portRange_isKept() {
    WebRtcOptions narrow = WebRtcOptions.defaults().withPorts(new PortRange(42_100, 42_163));
    try (Party alice = new Party(1, List.of(hub), narrow);
        Party bob = new Party(2, List.of(hub), narrow)) {
      alice.connect(bob);
      HostileSignalsTest.exchange(alice, bob);
      List<Integer> ports =
          lines.candidates().stream()
              .map(line -> line.split(" "))
              .filter(parts -> parts[2].equalsIgnoreCase("udp"))
              .map(parts -> Integer.parseInt(parts[5]))
              .toList();
      assertThat(ports).isNotEmpty().allMatch(port -> port >= 42_100 && port <= 42_163);
    }
  }
}
