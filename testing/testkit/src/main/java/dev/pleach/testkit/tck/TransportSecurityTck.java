package dev.pleach.testkit.tck;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the confidentiality, authentication and liveness of a {@link Transport}: rules T6 to T8 in
 * docs/spec/ports.md. Use this suite in addition to {@link TransportTck}.
 *
 * <p>The suite detects missing protection, but cannot assess the strength of a cipher or a
 * handshake.
 */
@Timeout(300)
public abstract class TransportSecurityTck extends PeerSuite {
  private static final int FRAME_BYTES = 1_000;
  private static final int SAMPLE_BYTES = 12;
  private static final String KEY_RULE =
      "T7: A peer that lacks the private key of its id gets no connection";
  private static final String DATA_RULE =
      "T7: Data that the medium modifies or replays is never delivered as a frame";

  private final ByteArrayOutputStream observed = new ByteArrayOutputStream();
  private volatile Interceptor medium = List::of;

  /** Constructor for the subclass of an implementor. */
  protected TransportSecurityTck() {}

  /**
   * Creates a transport that has not been started. All data between the transports of a test must
   * pass through the interceptor once, for example in a wrapper of the broker client or in a proxy.
   * Configure short timeouts, because three tests may wait for a timeout. The suite closes the
   * transport.
   */
  protected abstract Transport create(SigningKey key, Interceptor interceptor);

  @Override
  protected final Transport create(SigningKey key) {
    return create(
        key,
        data -> {
          observed.writeBytes(data);
          return medium.intercept(data);
        });
  }

  /**
   * Returns how long the suite waits for an event, which is 60 s by default. The duration must be
   * longer than the timeouts of the transport.
   */
  protected Duration timeout() {
    return Duration.ofSeconds(60);
  }

  @Override
  final IdleTimeout idleTimeout() {
    return IdleTimeout.of(timeout());
  }

  @Test
  @DisplayName("T6: The medium cannot read frames")
  void required_t6_1_framesInBothDirections_areNotVisibleOnTheMedium() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    RecordingConnectionListener remoteEnd = bob().awaitConnection(alice());
    assertConfidential(localEnd, remoteEnd);
    assertConfidential(remoteEnd, localEnd);
  }

  private void assertConfidential(
      RecordingConnectionListener sender, RecordingConnectionListener receiver) {
    List<byte[]> frames = frames(sender);
    observed.reset();
    sender.sendAll(frames);
    receiver.awaitFrames(frames, 0);
    assertIntercepted(frames);
    String data = observed.toString(StandardCharsets.ISO_8859_1);
    byte[] frame = frames.get(0);
    for (int from = 0; from + SAMPLE_BYTES <= frame.length; from++) {
      byte[] sample = Arrays.copyOfRange(frame, from, from + SAMPLE_BYTES);
      ContractAssertions.assertTrue(
          encodings(sample).noneMatch(data::contains),
          "the content of a frame was visible on the medium; encrypt the frames");
    }
  }

  private static Stream<String> encodings(byte[] sample) {
    return Stream.of(
        new String(sample, StandardCharsets.ISO_8859_1),
        Base64.getEncoder().encodeToString(sample),
        HexFormat.of().formatHex(sample),
        HexFormat.of().withUpperCase().formatHex(sample));
  }

  private void assertIntercepted(List<byte[]> frames) {
    ContractAssertions.assertTrue(
        observed.size() >= frames.stream().mapToInt(frame -> frame.length).sum(),
        "the interceptor saw only " + observed.size() + " bytes; pass all data to the interceptor");
  }

  /** Returns random frames, which compression cannot hide. */
  private static List<byte[]> frames(RecordingConnectionListener sender) {
    int length = Math.min(FRAME_BYTES, sender.connection().frameBytesMax());
    return IntStream.range(0, 3).mapToObj(seed -> Samples.randomBytes(seed, length)).toList();
  }

  @Test
  @DisplayName(KEY_RULE)
  void required_t7_1_dialledPeerLacksItsKey_isNotConnected() {
    TestPeer impostor = startImpostor();
    monitor.awaitCompletion(
        "end of the dial", alice().transport().dial(impostor.address()).toCompletableFuture());
    assertOnlyBobConnects();
  }

  @Test
  @DisplayName(KEY_RULE)
  void required_t7_2_diallerLacksItsKey_isNotConnected() {
    TestPeer impostor = startImpostor();
    monitor.awaitCompletion(
        "end of the dial", impostor.transport().dial(alice().address()).toCompletableFuture());
    // A dial may complete before the other end has verified the key.
    monitor.await(
        "end of the connection at the peer that lacks its key",
        () -> alice().connectionCount() > 0 || impostor.findOpenConnection(alice().id()).isEmpty());
    assertOnlyBobConnects();
  }

  private TestPeer startImpostor() {
    SigningKey key = Samples.key(4).withClaimedPublicKey(Samples.key(3).publicKey());
    TestPeer impostor = new TestPeer("the impostor", create(key), monitor);
    peers.add(impostor);
    return impostor;
  }

  private void assertOnlyBobConnects() {
    alice().dial(bob());
    ContractAssertions.assertTrue(
        alice().connectionCount() == 1,
        "Alice accepted a peer that claimed Carol's id without Carol's private key");
  }

  @Test
  @DisplayName(DATA_RULE)
  void required_t7_3_mediumModifiesData_noModifiedFrameArrives() {
    AtomicInteger position = new AtomicInteger();
    assertIntactOrClosed(
        data -> {
          byte[] modified = data.clone();
          int index = FRAME_BYTES * 3 / 4 - position.getAndAdd(data.length);
          if (index >= 0 && index < data.length) {
            modified[index] ^= 1;
          }
          return List.of(modified);
        });
  }

  @Test
  @DisplayName(DATA_RULE)
  void required_t7_4_mediumReplaysData_noFrameArrivesTwice() {
    assertIntactOrClosed(data -> List.of(data, data.clone()));
  }

  private void assertIntactOrClosed(Interceptor fault) {
    RecordingConnectionListener sender = alice().dial(bob());
    RecordingConnectionListener receiver = bob().awaitConnection(alice());
    List<byte[]> frames = frames(sender);
    medium = fault;
    for (int i = 0; i < frames.size(); i++) {
      int index = i;
      sender.connection().send(frames.get(index).clone());
      monitor.await(
          "frame or call of closed", () -> receiver.frameCount() > index || !receiver.isOpen());
      if (receiver.frameCount() <= index) {
        return;
      }
      FrameAssertions.assertNextFrame(frames, index, receiver.frame(index));
    }
    assertIntercepted(frames);
  }

  @Test
  @DisplayName("T8: If the medium stops delivering data, the connection closes at both ends")
  void required_t8_1_mediumDropsAllData_idleConnectionCloses() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    RecordingConnectionListener remoteEnd = bob().awaitConnection(alice());
    medium = _ -> List.of();
    monitor.await(
        "call of closed at both ends; the transport needs heartbeats and a timeout",
        () -> !localEnd.isOpen() && !remoteEnd.isOpen());
    medium = List::of;
    alice().dial(bob());
  }
}
