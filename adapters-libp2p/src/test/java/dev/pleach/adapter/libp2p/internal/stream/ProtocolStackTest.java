package dev.pleach.adapter.libp2p.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.libp2p.Echo;
import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.PingClient;
import dev.pleach.adapter.libp2p.StreamRecorder;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.identify.IdentifyStreams;
import dev.pleach.adapter.libp2p.internal.identify.Ping;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests complete connections over a seeded pipe that splits and merges bytes, without a socket or a
 * real clock.
 */
@Tag("long")
@net.jqwik.api.Tag("long")
class ProtocolStackTest {
  private static final Libp2pOptions LIMITS =
      Libp2pOptions.defaults().withLimit(Libp2pOptions.Limit.WAITING_STREAMS_MAX, 64);

  /** One end of a connection, which records its events. */
  private static final class Endpoint implements ProtocolStack.Events {
    final SigningKey key;
    final ProtocolStack stack;
    final Map<String, StreamProtocol> protocols = new HashMap<>();
    final List<String> failed = new ArrayList<>();
    Optional<PeerId> secured = Optional.empty();

    Endpoint(boolean dialer, int seed, Optional<PeerId> expected, boolean inlineMuxer) {
      byte[] secrets = new byte[64];
      new Random(seed).nextBytes(secrets);
      this.key = key(seed);
      this.stack =
          new ProtocolStack(
              new Upgrade(dialer, key, expected, secrets, inlineMuxer, 65_536),
              (peer, noise, now) ->
                  new Session(
                      dialer,
                      peer,
                      noise,
                      protocols,
                      LIMITS,
                      this,
                      received -> received + LIMITS.limit(Libp2pOptions.Limit.SILENCE_MILLIS_MAX),
                      now),
              this,
              10_000,
              0);
    }

    void offer(String id, int streamsMax, StreamHandler.Factory handler) {
      protocols.put(id, new StreamProtocol(id, streamsMax, 0, handler));
    }

    @Override
    public void secured(PeerId remote) {
      secured = Optional.of(remote);
    }

    @Override
    public void streamFailed(String protocol, WireFault fault) {
      failed.add(protocol + " " + fault.text());
    }
  }

  private static SigningKey key(int seed) {
    byte[] bytes = new byte[32];
    new Random(seed).nextBytes(bytes);
    return SigningKey.ofSeed(bytes);
  }

  private static PeerId peer(int seed) {
    return new PeerId(key(seed).publicKey());
  }

  private final Endpoint dialer = new Endpoint(true, 1, Optional.of(peer(2)), true);
  private final Endpoint listener = new Endpoint(false, 2, Optional.empty(), true);

  @Test
  void bothSides_authenticate_withAndWithoutInlinedMuxer() {
    for (boolean[] inline :
        new boolean[][] {{true, true}, {true, false}, {false, true}, {false, false}}) {
      Endpoint left = new Endpoint(true, 1, Optional.of(peer(2)), inline[0]);
      Endpoint right = new Endpoint(false, 2, Optional.empty(), inline[1]);
      new FragmentingPipe(left.stack, right.stack, 5, 7).runUntilIdle();
      assertThat(left.secured).contains(peer(2));
      assertThat(right.secured).contains(peer(1));
      assertThat(left.stack.fault()).isEmpty();
      assertThat(right.stack.fault()).isEmpty();
    }
  }

  @Test
  void inlinedMuxer_savesARoundTrip() {
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 65_536);
    int steps = 0;
    while (pipe.step()) {
      steps++;
    }
    assertThat(steps)
        .isEqualTo(5); // Header and proposal, header and response, and three handshake messages.
  }

  @Test
  void wrongPeer_isRejectedBeforeDialerSendsItsIdentity() {
    Endpoint wrong = new Endpoint(true, 1, Optional.of(peer(3)), true);
    new FragmentingPipe(wrong.stack, listener.stack, 1, 100).runUntilIdle();
    assertThat(wrong.stack.fault().orElseThrow().kind()).isEqualTo(WireFault.Kind.UNAUTHENTICATED);
    assertThat(wrong.stack.fault().orElseThrow().text())
        .isEqualTo("expected peer " + peer(3) + ", but " + peer(2) + " answered");
    assertThat(listener.secured).isEmpty();
  }

  /** A node connects to itself. */
  @Test
  void connectionToSelf_isRejected() {
    Endpoint sameKeyListener = new Endpoint(false, 1, Optional.empty(), true);
    Endpoint self = new Endpoint(true, 1, Optional.empty(), true);
    new FragmentingPipe(self.stack, sameKeyListener.stack, 1, 100).runUntilIdle();
    assertThat(self.stack.fault().orElseThrow().kind()).isEqualTo(WireFault.Kind.SELF);
  }

  /** Sending one byte per second must not keep a connection open. */
  @Test
  void setUp_after10Seconds_timesOut() {
    for (long millis = 1_000; millis < 10_000; millis += 1_000) {
      listener.stack.receive(
          ByteBuffer.wrap(new byte[] {(byte) 0x13}).limit(millis == 1_000 ? 1 : 0), millis);
      listener.stack.tick(millis);
      assertThat(listener.stack.fault()).isEmpty();
    }
    listener.stack.tick(10_000);
    assertThat(listener.stack.fault().orElseThrow().text())
        .isEqualTo("connection set-up took longer than 10000 ms");
  }

  @Test
  void setUp_aboveByteLimit_throws() throws WireFault {
    byte[] secrets = new byte[64];
    Upgrade upgrade = new Upgrade(false, key(1), Optional.empty(), secrets, true, 120);
    ByteBuffer proposals = ByteBuffer.allocate(1_000);
    proposals.put(Varint.prefixed("/multistream/1.0.0\n".getBytes(StandardCharsets.UTF_8)));
    for (int i = 0; i < 10; i++) {
      proposals.put(Varint.prefixed("/something\n".getBytes(StandardCharsets.UTF_8)));
    }
    int n = proposals.position();
    upgrade.receive(ByteBuffer.wrap(proposals.array(), 0, 120));
    assertThatThrownBy(() -> upgrade.receive(ByteBuffer.wrap(proposals.array(), 120, n - 120)))
        .hasMessageContaining("limit of 120");
  }

  @Property(tries = 500)
  void arbitraryBytes_neverSecureTheConnection(@ForAll byte[] bytes, @ForAll boolean asDialer) {
    Endpoint end = new Endpoint(asDialer, 1, Optional.empty(), true);
    end.stack.receive(ByteBuffer.wrap(bytes), 0);
    assertThat(end.secured).isEmpty();
  }

  /** A flipped bit, anywhere during or after the set-up, is never delivered as data. */
  @Property(tries = 200)
  void flippedBit_neverBecomesData(
      @ForAll @IntRange(max = 700) int at, @ForAll @IntRange(max = 7) int bit) {
    Endpoint left = new Endpoint(true, 1, Optional.of(peer(2)), true);
    Endpoint right = new Endpoint(false, 2, Optional.empty(), true);
    right.offer("/echo", 9, Echo::new);
    byte[] scratch = new byte[ProtocolStack.POLL_BYTES_MAX];
    int seen = 0;
    boolean flipped = false;
    StreamRecorder collector = new StreamRecorder();
    for (int round = 0; round < 20; round++) {
      ProtocolStack from = round % 2 == 0 ? left.stack : right.stack;
      ProtocolStack to = round % 2 == 0 ? right.stack : left.stack;
      for (int n = from.poll(scratch); n > 0; n = from.poll(scratch)) {
        if (at >= seen && at < seen + n) {
          scratch[at - seen] ^= (byte) (1 << bit);
          flipped = true;
        }
        seen += n;
        to.receive(ByteBuffer.wrap(Arrays.copyOf(scratch, n)), 0);
      }
      if (round == 6) {
        left.stack.open(
            List.of("/echo"),
            true,
            s -> collector.sendAndClose(s, "hello".getBytes(StandardCharsets.UTF_8)));
      }
    }
    // The corruption is detected immediately, or causes a length that is never reached. Corrupted
    // bytes are never delivered.
    assertThat(new String(collector.received(), StandardCharsets.UTF_8)).isIn("", "hello");
    if (!flipped) {
      assertThat(collector.remoteClosed).isTrue();
    }
  }

  // ---- streams

  /**
   * Small and large payloads arrive intact and in order in both directions, however the bytes are
   * fragmented.
   */
  @Property(tries = 12)
  void echo_returnsIntactData(
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 70_000) int fragmentMax,
      @ForAll @IntRange(min = 1, max = 1_500_000) int size) {
    int bytes = fragmentMax < 50 ? Math.min(size, 20_000) : size;
    Endpoint left = new Endpoint(true, 1, Optional.of(peer(2)), true);
    Endpoint right = new Endpoint(false, 2, Optional.empty(), true);
    left.offer("/echo", 9, Echo::new);
    right.offer("/echo", 9, Echo::new);
    FragmentingPipe pipe = new FragmentingPipe(left.stack, right.stack, seed, fragmentMax);
    pipe.runUntilIdle();
    byte[] forwardBytes = new byte[bytes];
    new Random(seed).nextBytes(forwardBytes);
    byte[] reverseBytes = forwardBytes.clone();
    reverseBytes[0]++;
    StreamRecorder a = new StreamRecorder();
    StreamRecorder b = new StreamRecorder();
    left.stack.open(List.of("/echo"), false, s -> a.sendAndClose(s, forwardBytes));
    right.stack.open(List.of("/none", "/echo"), false, s -> b.sendAndClose(s, reverseBytes));
    pipe.runUntilIdle();
    assertThat(a.received()).isEqualTo(forwardBytes);
    assertThat(b.received()).isEqualTo(reverseBytes);
    assertThat(a.remoteClosed && b.remoteClosed).isTrue();
    assertThat(left.stack.openStreams() + right.stack.openStreams()).isZero();
    assertThat(left.failed).isEmpty();
    assertThat(right.failed).isEmpty();
  }

  @Test
  void unknownProtocol_failsTheStreamAndNotTheConnection() {
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 100);
    listener.offer("/echo", 9, Echo::new);
    pipe.runUntilIdle();
    StreamRecorder none = new StreamRecorder();
    StreamRecorder echo = new StreamRecorder();
    dialer.stack.open(List.of("/none"), false, s -> none.sendAndClose(s, new byte[] {1}));
    dialer.stack.open(List.of("/echo"), false, s -> echo.sendAndClose(s, new byte[] {1}));
    pipe.runUntilIdle();
    assertThat(none.ended).contains("the peer does not support /none");
    assertThat(echo.received()).containsExactly(1);
    assertThat(dialer.stack.fault()).isEmpty();
    pipe.advanceTime(11_000);
    assertThat(listener.stack.openStreams()).isZero();
  }

  /**
   * The responder half-closes, so the ping streams that are opened every 10 s do not accumulate.
   */
  @Test
  void pings_leakNoStreams() {
    listener.offer(Ping.ID, 2, Ping::new);
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 100);
    pipe.runUntilIdle();
    for (int i = 0; i < 20; i++) {
      CompletableFuture<Long> result = ping(dialer);
      pipe.runUntilIdle();
      assertThat(result).isCompleted();
      assertThat(dialer.stack.openStreams() + listener.stack.openStreams()).isZero();
      pipe.advanceTime(10_000);
    }
    assertThat(dialer.stack.fault()).isEmpty();
  }

  @Test
  void pingStreams_moreThanTwo_areRejected() {
    listener.offer(Ping.ID, 2, Ping::new);
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 100);
    pipe.runUntilIdle();
    for (int i = 0; i < 3; i++) {
      dialer.stack.open(List.of(Ping.ID), false, s -> new StreamRecorder().silent(s));
    }
    pipe.runUntilIdle();
    assertThat(listener.failed)
        .containsExactly("/ipfs/ping/1.0.0 more than 2 streams of /ipfs/ping/1.0.0");
    assertThat(listener.stack.openStreams()).isEqualTo(2);
    assertThat(ping(listener)).isNotNull();
  }

  /**
   * A peer that sends pings without reading is stopped by the window, so no data accumulates on the
   * responder's side.
   */
  @Test
  void pingFlood_isLimitedByTheWindow() {
    listener.offer(Ping.ID, 2, Ping::new);
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 60_000);
    pipe.runUntilIdle();
    StreamRecorder flood = new StreamRecorder();
    flood.consumes = false;
    dialer.stack.open(List.of(Ping.ID), false, s -> flood.sendAndClose(s, new byte[4_000_000]));
    pipe.runUntilIdle();
    pipe.advanceTime(1_000);
    // Both windows are full: one with pings and one with responses.
    assertThat(pipe.transferredBytes()).isLessThan(3 * 262_144);
    assertThat(dialer.stack.fault()).isEmpty();
  }

  @Test
  void streamNegotiation_after10Seconds_timesOut() {
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 100);
    pipe.runUntilIdle();
    StreamHandler.Factory never = s -> new StreamRecorder().silent(s);
    dialer.stack.open(List.of("/echo"), false, never);
    // The listener never receives the proposal, because only the dialer's clock advances.
    dialer.stack.tick(9_999);
    assertThat(dialer.failed).isEmpty();
    dialer.stack.tick(10_000);
    assertThat(dialer.failed).containsExactly("/echo stream negotiation took longer than 10000 ms");
  }

  @Test
  void silentPeer_isPingedAndThenTimesOut() {
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 100);
    pipe.runUntilIdle();
    pipe.advanceTime(300_000);
    assertThat(dialer.stack.fault()).isEmpty(); // The peer responds to pings.
    long now = pipe.millis();
    for (long t = 0; t <= 41_000; t += 250) {
      dialer.stack.tick(now + t);
    }
    assertThat(dialer.stack.fault().orElseThrow().text())
        .isEqualTo("the response to a keep-alive ping took longer than 10000 ms");
  }

  @Test
  void transfer_slowLinkWithLargeBuffer_staysOpen() {
    listener.offer("/sink", 1, s -> new StreamRecorder().silent(s));
    new FragmentingPipe(dialer.stack, listener.stack, 1, 100).runUntilIdle();
    dialer.stack.open(
        List.of("/sink"), false, s -> new StreamRecorder().sendAndClose(s, new byte[250_000]));
    ByteBuffer buffered = ByteBuffer.allocate(300_000);
    byte[] out = new byte[ProtocolStack.POLL_BYTES_MAX];
    int delivered = 0;
    for (long millis = 0; millis < 200_000; millis += 1_000) {
      dialer.stack.tick(millis);
      listener.stack.tick(millis);
      for (int size = dialer.stack.poll(out); size > 0; size = dialer.stack.poll(out)) {
        buffered.put(out, 0, size);
      }
      int length = Math.min(1_500, buffered.position() - delivered);
      listener.stack.receive(ByteBuffer.wrap(buffered.array(), delivered, length), millis);
      delivered += length;
      dialer.stack.receive(ByteBuffer.wrap(out, 0, listener.stack.poll(out)), millis);
    }
    assertThat(delivered).isGreaterThan(250_000);
    assertThat(dialer.stack.fault()).isEmpty();
    assertThat(listener.stack.fault()).isEmpty();
  }

  @Test
  void close_sendsGoAway_andTheOtherSideCloses() {
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 100);
    pipe.runUntilIdle();
    dialer.stack.close("done");
    pipe.runUntilIdle();
    assertThat(listener.stack.fault().orElseThrow().text())
        .isEqualTo("the peer closed the connection");
  }

  // ---- identify

  @Test
  void identify_deliversTheMessage() throws WireFault {
    Identify self =
        new Identify(
            Optional.of((Value.ByteString) Value.of(PeerIds.encodeKey(key(2).publicKey()))),
            List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/1")),
            List.of("/a", "/b"),
            Optional.of(Multiaddr.parse("/ip4/10.0.0.1/tcp/2")),
            Optional.of("ipfs/0.1.0"),
            Optional.of("pleach"));
    listener.offer(Identify.ID, 1, s -> new IdentifyStreams.Sender(s, () -> self));
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 3);
    pipe.runUntilIdle();
    List<Identify> received = new ArrayList<>();
    dialer.stack.open(
        List.of(Identify.ID), true, s -> new IdentifyStreams.Receiver(s, received::add));
    pipe.runUntilIdle();
    assertThat(received).containsExactly(self);
    assertThat(dialer.stack.openStreams() + listener.stack.openStreams()).isZero();
  }

  @Test
  void identify_withAnotherKey_failsTheStream() {
    Identify wrongKeyMessage =
        new Identify(
            Optional.of((Value.ByteString) Value.of(PeerIds.encodeKey(key(3).publicKey()))),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    listener.offer(Identify.ID, 1, s -> new IdentifyStreams.Sender(s, () -> wrongKeyMessage));
    FragmentingPipe pipe = new FragmentingPipe(dialer.stack, listener.stack, 1, 3);
    pipe.runUntilIdle();
    List<Identify> received = new ArrayList<>();
    dialer.stack.open(
        List.of(Identify.ID), true, s -> new IdentifyStreams.Receiver(s, received::add));
    pipe.runUntilIdle();
    assertThat(received).isEmpty();
    assertThat(dialer.failed)
        .containsExactly("/ipfs/id/1.0.0 identify: the key differs from the key of the connection");
  }

  private static CompletableFuture<Long> ping(Endpoint end) {
    CompletableFuture<Long> result = new CompletableFuture<>();
    end.stack.open(
        List.of(Ping.ID), true, s -> new PingClient(s, new byte[32], () -> 0, 10_000, result));
    return result;
  }
}
