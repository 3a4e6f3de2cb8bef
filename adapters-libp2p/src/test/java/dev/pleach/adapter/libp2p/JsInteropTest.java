package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.host.SyncStream;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.identify.Ping;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.adapter.libp2p.internal.yamux.Yamux;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests interoperability with js-libp2p, with either side dialling. The property {@code
 * pleach.idleSeconds} sets the duration of the idle test.
 */
@Tag("interop")
@Timeout(300)
class JsInteropTest {
  private static final int BULK = 16 * 1024 * 1024;

  private TestNode ours;
  private JsPeer js;

  @BeforeEach
  void start() throws Exception {
    js = JsPeer.start();
    ours = TestNode.started(1);
    ours.host.registerProtocol(link -> new StreamProtocol(Echo.ID, 64, 0, Echo::new));
  }

  @AfterEach
  void stop() throws Exception {
    try (TestNode first = ours;
        JsPeer second = js) {
      if (second != null && first != null) {
        assertThat(first.faults).isEmpty();
      }
    }
  }

  private Link dialJs() throws Exception {
    Multiaddr address = Multiaddr.parse(js.address());
    Link link = TestNode.get(ours.host.dial(address, Optional.of(PeerId.parse(js.id()))));
    assertThat(TestNode.await(js.events)).isEqualTo("open " + ours.id());
    return link;
  }

  private void dialOurs() throws Exception {
    String address = JsPeer.quoted(ours.address());
    assertThat(js.run("dial", "addr", address)).containsEntry("peer", ours.id().toString());
    assertThat(TestNode.await(js.events)).isEqualTo("open " + ours.id());
  }

  private String quotedOwnId() {
    return JsPeer.quoted(ours.id());
  }

  private PeerId jsPeerId() {
    return PeerId.parse(js.id());
  }

  // ---- ping and identify, in both directions over one connection

  @Test
  void weDial_pingAndIdentify_bothWays() throws Exception {
    dialJs();
    pingAndIdentify();
  }

  @Test
  void jsDials_pingAndIdentify_bothWays() throws Exception {
    dialOurs();
    pingAndIdentify();
  }

  private void pingAndIdentify() throws Exception {
    await().until(() -> ours.host.link(jsPeerId()).isPresent());
    assertThat(TestNode.get(ours.ping(jsPeerId()))).isPositive();
    js.run("ping", "peer", quotedOwnId());
    await().until(() -> ours.host.identified(jsPeerId()).isPresent());
    Identify identify = ours.host.identified(jsPeerId()).orElseThrow();
    assertThat(identify.protocols()).contains(Ping.ID, Identify.ID, Echo.ID, SyncStream.ID);
    assertThat(identify.agentVersion().orElseThrow()).contains("js-libp2p");
    assertThat(identify.listenAddresses()).contains(parse(js.address().replaceAll("/p2p/.*", "")));
    await().until(() -> jsPeerStoreEntry().contains("pleach"));
    assertThat(jsPeerStoreEntry()).contains(Ping.ID, Identify.ID, Identify.PUSH_ID, Echo.ID);
    boolean weDialled = ours.host.link(jsPeerId()).orElseThrow().isDialer();
    assertThat(jsPeerStoreEntry().contains(SyncStream.ID)).isNotEqualTo(weDialled);
    assertThat(jsPeerStoreEntry()).contains(ours.host.listening().get(0).toString());
  }

  private static Multiaddr parse(String text) {
    try {
      return Multiaddr.parse(text);
    } catch (WireFault e) {
      throw new AssertionError(e);
    }
  }

  /** Returns what js-libp2p has stored about the Java node after identify. */
  private String jsPeerStoreEntry() {
    try {
      return js.run("known", "peer", quotedOwnId()).toString();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  // ---- a custom protocol with small and large payloads (T5, T6, T19). The Java side closes only
  // after the response, because js-libp2p misses a FIN that arrives before its handler has started
  // to read.

  @Test
  void weDialAndEcho_64BytesAnd16MiB() throws Exception {
    Link link = dialJs();
    for (int size : new int[] {64, 8 * 1024, BULK}) {
      assertOurEcho(link, size);
    }
    await().until(() -> link.openStreams() == 1); // The sync stream, which the JS peer also serves.
  }

  @Test
  void jsDialsUsAndEchoes_64BytesAnd16MiB() throws Exception {
    dialOurs();
    for (int size : new int[] {64, 8 * 1024, BULK}) {
      assertJsEcho(size);
    }
  }

  @Test
  void weDial_andJsEchoesOverIt_64BytesAnd16MiB() throws Exception {
    dialJs();
    for (int size : new int[] {64, BULK}) {
      assertJsEcho(size);
    }
  }

  @Test
  void jsDials_andWeEchoOverIt_64BytesAnd16MiB() throws Exception {
    dialOurs();
    await().until(() -> ours.host.link(jsPeerId()).isPresent());
    for (int size : new int[] {64, BULK}) {
      assertOurEcho(ours.host.link(jsPeerId()).orElseThrow(), size);
    }
  }

  private void assertOurEcho(Link link, int size) throws Exception {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    StreamRecorder echo = new StreamRecorder();
    link.execute(
        () ->
            assertThat(
                    link.open(
                        List.of(Echo.ID), false, s -> echo.sendAndAwaitEcho(s, bytes.clone())))
                .isTrue());
    await().until(() -> echo.remoteClosed || echo.ended.isPresent());
    assertThat(echo.ended).isEmpty();
    assertThat(Arrays.equals(echo.received(), bytes)).isTrue();
  }

  private void assertJsEcho(int size) throws Exception {
    Map<String, Object> result =
        js.run("echo", "peer", quotedOwnId(), "size", "" + size, "piece", "65536");
    assertThat(result).containsEntry("same", "true").containsEntry("received", "" + size);
  }

  /** Opening and closing many streams in sequence leaks no stream on either side. */
  @Test
  void manySequentialStreams_leakNoStream() throws Exception {
    dialOurs();
    js.run("openClose", "peer", quotedOwnId(), "count", "300");
    await().until(() -> ours.host.link(jsPeerId()).orElseThrow().openStreams() == 0);
    await().until(() -> streamsAtJs().equals("[]"));
  }

  private String streamsAtJs() {
    try {
      return String.valueOf(js.run("connections", "peer", quotedOwnId()).get("streams"));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** A burst of streams directly after the set-up does not make js-libp2p close the connection. */
  @Test
  void burstOfStreamsAfterSetUp_allSucceed() throws Exception {
    Link link = dialJs();
    StreamRecorder[] echoes = new StreamRecorder[30];
    link.execute(
        () -> {
          for (int i = 0; i < echoes.length; i++) {
            StreamRecorder echo = new StreamRecorder();
            echoes[i] = echo;
            link.open(List.of(Echo.ID), false, s -> echo.sendAndAwaitEcho(s, new byte[100]));
          }
        });
    await()
        .until(
            () ->
                Arrays.stream(echoes)
                    .allMatch(e -> e != null && (e.remoteClosed || e.ended.isPresent())));
    assertThat(echoes).allMatch(e -> e.ended.isEmpty() && e.received().length == 100);
  }

  /** If the Java side stops consuming, js-libp2p sends no more than the flow control window. */
  @Test
  void weStopReading_jsIsLimitedByTheWindow() throws Exception {
    StreamRecorder stalled = new StreamRecorder();
    stalled.consumes = false;
    ours.host.registerProtocol(link -> new StreamProtocol(Echo.ID, 64, 0, stalled::silent));
    dialOurs();
    CompletableFuture<Map<String, Object>> echo =
        js.runAsync("echo", "peer", quotedOwnId(), "size", "" + BULK, "piece", "65536");
    int negotiated = 20 + Echo.ID.length() + 2;
    int window = Yamux.WINDOW_BYTES - negotiated;
    await().until(() -> stalled.received.size() >= window);
    js.run("ping", "peer", quotedOwnId()); // The connection works, and no more data has arrived.
    assertThat(stalled.received.size()).isEqualTo(window);
    assertThat(echo).isNotDone();
  }

  // ---- the Pleach sync protocol with a js-libp2p peer

  @Test
  void transport_dialsJsWithSyncProtocol_exchangesFrames() throws Exception {
    assertThat(TestNode.get(ours.transport.dial(new PeerAddress(js.address()))))
        .isEqualTo(jsPeerId());
    TestNode.RecordedConnection recorded = TestNode.await(ours.connected);
    for (int size : new int[] {1, 127, 128, 16_384, 65_533}) {
      byte[] frame = new byte[size];
      new Random(size).nextBytes(frame);
      recorded.connection.send(frame.clone());
      assertThat(recorded.nextFrame()).isEqualTo(frame);
    }
    for (int i = 0; i < 256; i++) { // 16 MiB in each direction.
      if (!recorded.connection.send(new byte[65_533])) {
        TestNode.await(recorded.writable);
      }
    }
    for (int i = 0; i < 256; i++) {
      assertThat(recorded.nextFrame()).hasSize(65_533);
    }
  }

  @Test
  void transport_dialledByJsWithSyncProtocol_exchangesFrames() throws Exception {
    dialOurs();
    CompletableFuture<Map<String, Object>> echo =
        js.runAsync("sync", "peer", quotedOwnId(), "sizes", "[1,127,128,16384,65533]");
    TestNode.RecordedConnection recorded = TestNode.await(ours.connected);
    for (int i = 0; i < 5; i++) {
      recorded.connection.send(recorded.nextFrame());
    }
    assertThat(echo.get(60, TimeUnit.SECONDS)).containsEntry("same", "true");
  }

  // ---- connection lifecycle

  /**
   * Js-libp2p pings every ten seconds on a new stream, and its muxer also sends pings. The
   * connection survives both.
   */
  @Test
  void idleConnections_stayOpen() throws Exception {
    int seconds = Integer.getInteger("pleach.idleSeconds", 120);
    dialJs();
    try (JsPeer other = JsPeer.start()) {
      assertThat(other.run("dial", "addr", JsPeer.quoted(ours.address())))
          .containsEntry("peer", ours.id().toString());
      js.events.clear();
      other.events.clear();
      assertThat(js.events.poll(seconds, TimeUnit.SECONDS)).isNotEqualTo("close " + ours.id());
      assertThat(other.events.poll(1, TimeUnit.SECONDS)).isNull();
      assertThat(TestNode.get(ours.ping(jsPeerId()))).isPositive();
      assertThat(TestNode.get(ours.ping(PeerId.parse(other.id())))).isPositive();
      // The stream of a ping may still be open, but the streams of earlier pings must not remain.
      await().until(() -> ours.host.link(jsPeerId()).orElseThrow().openStreams() <= 1);
    }
  }

  @Test
  void jsClosesConnection_javaSideDetectsClose() throws Exception {
    Link link = dialJs();
    js.run("hangUp", "peer", quotedOwnId());
    await().until(() -> ours.host.connections() == 0);
    assertThat(link.isSecured()).isTrue();
  }

  /** The Java side closes the connection, and js-libp2p reports the close. */
  @Test
  void javaSideClosesConnection_jsDetectsClose() throws Exception {
    Link link = dialJs();
    link.close("enough");
    assertThat(TestNode.await(js.events)).isEqualTo("close " + ours.id());
  }
}
