package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.onvoid.webrtc.RTCConfiguration;
import dev.pleach.adapter.webrtc.internal.address.RoomAddress;
import dev.pleach.adapter.webrtc.internal.jvm.NativeLibrary;
import dev.pleach.adapter.webrtc.internal.jvm.NativePeerConnectionProvider;
import dev.pleach.adapter.webrtc.internal.room.ClosedConnectionIds;
import dev.pleach.adapter.webrtc.internal.signal.IceServerRegistry;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.adapter.webrtc.internal.signal.SdpValidator;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Settings;
import dev.pleach.port.Topic;
import dev.pleach.port.TransportProvider;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the validation of room addresses, session descriptions and settings, and the error message
 * for a native library that cannot load.
 */
@Tag("long")
class InputValidationTest {
  private static final String HEX = "00:" + "AB:".repeat(30) + "CD";

  @Test
  void roomAddress_roundTripsAndRejectsInvalidAddresses() {
    String peer = "/pleach-room/the-room/p2p/" + RecordingPeer.id(1);
    assertThat(RoomAddress.parse(new PeerAddress(peer)).orElseThrow().toPeerAddress().text())
        .isEqualTo(peer);
    for (String bad :
        List.of(
            "/pleach-room/short",
            "/pleach-room/a b c d e f",
            "/pleach-room/the-room/p2p/12D3KooX",
            "/ip4/127.0.0.1/tcp/1",
            "/pleach-room/" + "x".repeat(100))) {
      assertThat(RoomAddress.parse(new PeerAddress(bad))).as(bad).isEmpty();
    }
  }

  @Test
  void roomOf_topic_isValidRoomThatHidesTheTopic() {
    String room = RoomAddress.roomOf(new Topic("todos"));
    assertThat(RoomAddress.isRoom(room)).isTrue();
    assertThat(room).isNotEqualTo(RoomAddress.roomOf(new Topic("todo"))).doesNotContain("todos");
  }

  @Test
  void description_requiresOneDataChannelAndOneCertificate() throws ProtocolViolationException {
    String media = "m=application 9 UDP/DTLS/SCTP webrtc-datachannel\r\n";
    String good = "v=0\r\n" + media + "a=fingerprint:sha-256 " + HEX + "\r\n";
    assertThat(SdpValidator.fingerprint(good)).hasSize(32).startsWith(0, 0xAB).endsWith(0xCD);
    for (String bad :
        List.of(
            media,
            "a=fingerprint:sha-256 " + HEX,
            good + media,
            good + "m=audio 9 UDP/TLS/RTP/SAVPF 111\r\n",
            good + "a=fingerprint:sha-256 " + HEX.replace("CD", "CE"),
            good.replace("sha-256", "sha-1"),
            good.replace("AB:AB:", "AB:"),
            good + "x".repeat(SdpValidator.CHARS_MAX))) {
      assertThatThrownBy(() -> SdpValidator.fingerprint(bad))
          .isInstanceOf(ProtocolViolationException.class);
    }
  }

  private static String candidate(String address) {
    return "candidate:1 1 udp 2122260223 " + address + " 50000 typ host generation 0 ufrag abcd";
  }

  @Test
  void candidate_loopbackMulticastOrHostName_isRejected() {
    for (String good :
        List.of(
            "192.168.1.5",
            "203.0.113.9",
            "fd00::1",
            "2001:db8::1",
            "0a1b2c3d-0000-1111-2222-333344445555.local")) {
      assertThat(SdpValidator.isAllowedCandidate(candidate(good), false)).as(good).isTrue();
    }
    for (String bad :
        List.of(
            "127.0.0.1",
            "127.9.9.9",
            "0.0.0.0",
            "0.1.2.3",
            "255.255.255.255",
            "224.0.0.251",
            "::1",
            "::",
            "::ffff:127.0.0.1",
            "ff02::fb",
            "999.1.1.1",
            "1.2.3",
            ":::::",
            "localhost",
            "router.local",
            "internal.example.org")) {
      assertThat(SdpValidator.isAllowedCandidate(candidate(bad), false)).as(bad).isFalse();
    }
    assertThat(SdpValidator.isAllowedCandidate("candidate:1 1 udp 1 192.168.1.5", false)).isFalse();
    assertThat(
            SdpValidator.isAllowedCandidate(candidate("192.168.1.5").replace("50000", "x"), false))
        .isFalse();
    assertThat(SdpValidator.isAllowedCandidate(candidate("127.0.0.1"), true)).isTrue();
    assertThat(SdpValidator.isAllowedCandidate(candidate("224.0.0.1"), true)).isFalse();
  }

  /**
   * Prints whether a candidate with each address is allowed. Runs in a process whose hosts file
   * defines those addresses as names.
   */
  public static void main(String[] addresses) {
    for (String address : addresses) {
      System.out.println(
          address + " " + SdpValidator.isAllowedCandidate(candidate(address), false));
    }
  }

  /** A name lookup takes seconds if no DNS server answers, and would block the event loop. */
  @Test
  void candidate_invalidNumericAddress_isNotResolvedAsName(@TempDir Path folder) throws Exception {
    List<String> names = List.of("999.1.1.1", "256.1.1.1", ".a:b");
    Path hosts = folder.resolve("hosts");
    Files.writeString(hosts, "192.168.1.5 " + String.join(" ", names) + "\n");
    Process process =
        ChildJvm.start(
            InputValidationTest.class,
            List.of("-Djdk.net.hosts.file=" + hosts),
            Map.of(),
            names.toArray(new String[0]));
    assertThat(process.inputReader().lines())
        .containsExactlyElementsOf(names.stream().map(name -> name + " false").toList());
  }

  @Test
  void candidatesInDescription_areValidatedAndLimited() {
    String good = "a=" + candidate("192.168.1.5") + "\r\n";
    String head = "v=0\r\na=mid:0\r\n";
    assertThat(SdpValidator.withAllowedCandidates(head + good, false)).isEqualTo(head + good);
    assertThat(
            SdpValidator.withAllowedCandidates(
                head + "a=" + candidate("127.0.0.1") + "\r\n" + good, false))
        .isEqualTo(head + good);
    assertThat(
            SdpValidator.withAllowedCandidates(good.repeat(SdpValidator.CANDIDATES_MAX + 9), false))
        .isEqualTo(good.repeat(SdpValidator.CANDIDATES_MAX));
  }

  @Test
  void announcedIceServers_areValidatedAndLimited() throws Exception {
    WebRtcAssumptions.assumeAvailable();
    String valid =
        "{\"urls\":[\"turn:host:3478?transport=udp\"],\"username\":\"u\",\"credential\":\"c\"}";
    List<String> invalid =
        List.of(
            "{\"urls\":[\"turn:host:3478\"]}",
            "{\"urls\":[\"stun:host:99999999\"]}",
            "{\"urls\":[\"stun:host:65536\"]}",
            "{\"urls\":[\"stun:host?transport=udp\"]}",
            "{\"urls\":[\"turn:host\"],\"credential\":\"x\",\"username\":\""
                + "é".repeat(255)
                + "\"}",
            "{\"urls\":[\"stun:\"]}",
            "{\"urls\":[\"stun:host name\"]}",
            "{\"urls\":[\"stun:host?transport=x\"]}",
            "{\"urls\":[]}",
            "{\"urls\":7}",
            "7",
            "null");
    String list = String.join(",", invalid) + ("," + valid).repeat(20);
    var announced =
        IceServerRegistry.parseAnnounced(
            SignalJson.parse("{\"ice\":[" + list + "]}").list("ice", SignalJson.class));
    assertThat(announced).hasSize(IceServerRegistry.SERVERS_MAX);
    IceServerRegistry settings = new IceServerRegistry(WebRtcOptions.defaults(), System::nanoTime);
    settings.setAnnounced(0, announced);
    RTCConfiguration configuration =
        NativePeerConnectionProvider.configuration(settings.servers(), false, Optional.empty());
    NativeLibrary.acquireFactory().createPeerConnection(configuration, candidate -> {}).close();
  }

  @Test
  void parse_malformedJson_throwsProtocolViolation() {
    for (String bad : List.of("", "[]", "{", "{} x", "{\"a\":1,\"a\":2}", "[".repeat(1_000))) {
      assertThatThrownBy(() -> SignalJson.parse(bad))
          .isInstanceOf(ProtocolViolationException.class);
    }
  }

  @Test
  void reason_missingSystemLibrary_namesTheLibrary() {
    for (String loaderMessage :
        List.of("cannot open shared object file", "Kann die Shared-Object-Datei nicht öffnen")) {
      Throwable failure =
          new ExceptionInInitializerError(
              new RuntimeException(
                  "Load library failed",
                  new UnsatisfiedLinkError(
                      "/tmp/x/libwebrtc-java.so: libpulse.so.0: " + loaderMessage)));
      assertThat(NativeLibrary.reason(failure))
          .startsWith("the system library libpulse.so.0 is missing");
    }
    assertThat(NativeLibrary.reason(new NoClassDefFoundError("x"))).contains("cannot be loaded");
  }

  @Test
  void options_invalidValues_throw() {
    WebRtcOptions options = WebRtcOptions.defaults();
    assertThatThrownBy(() -> options.withServers(URI.create("http://host")))
        .hasMessageContaining("http://host");
    assertThatThrownBy(() -> options.withListen(new PeerAddress("/ip4/1.2.3.4/tcp/1")))
        .hasMessageContaining("/ip4/1.2.3.4/tcp/1");
    for (String invalid : List.of("http:x", "stun:host:65536", "stun:host ", "stun:")) {
      assertThatThrownBy(() -> WebRtcOptions.IceServer.stun(invalid)).hasMessageContaining(invalid);
    }
    assertThatThrownBy(() -> WebRtcOptions.IceServer.stun("turn:host"))
        .hasMessageContaining("a TURN server needs");
    assertThatThrownBy(() -> new WebRtcOptions.PortRange(9, 8)).hasMessageContaining("9-8");
  }

  @Test
  void provider_acceptsValidSettingsAndNamesInvalidOnes() {
    WebRtcTransportProvider provider = new WebRtcTransportProvider();
    provider
        .create(
            setup(
                Settings.NONE
                    .with("SIGNAL", "ws://one|wss://two")
                    .with("STUN", "stun:host:3478")
                    .with("TURN", "user:secret@turn:host:3478")
                    .with("RELAY_ONLY", "true")
                    .with("PORTS", "40000-40100")
                    .with("SET_UP_MILLIS_MAX", "5000")))
        .close();
    assertThatThrownBy(() -> provider.create(setup(Settings.NONE.with("SIGNALS", "ws://one"))))
        .hasMessageContaining("unknown setting 'SIGNALS'");
    assertThatThrownBy(() -> provider.create(setup(Settings.NONE.with("TURN", "turn:host"))))
        .hasMessageContaining("TURN");
  }

  private static TransportProvider.Setup setup(Settings settings) {
    return new TransportProvider.Setup(
        RecordingPeer.key(1),
        List.of(RecordingPeer.ADDRESS),
        "test",
        new SecureRandom()::nextBytes,
        System::nanoTime,
        settings);
  }

  @Test
  void closedConnectionIds_overLimit_evictsOldest() {
    ClosedConnectionIds ids = new ClosedConnectionIds();
    for (int i = 0; i <= ClosedConnectionIds.IDS_MAX; i++) {
      ids.add("id" + i);
    }
    assertThat(ids.contains("id0")).isFalse();
    assertThat(ids.contains("id1")).isTrue();
    assertThat(ids.contains("id" + ClosedConnectionIds.IDS_MAX)).isTrue();
  }
}
