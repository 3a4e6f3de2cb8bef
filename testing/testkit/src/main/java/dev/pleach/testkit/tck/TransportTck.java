package dev.pleach.testkit.tck;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests an implementation of {@link Transport} against the rules in docs/spec/ports.md. An
 * implementor writes a subclass:
 *
 * <pre>{@code
 * class MyTransportTest extends TransportTck {
 *   @Override
 *   protected Transport create(SigningKey key) {
 *     return MyTransport.create(key, "127.0.0.1", 0);
 *   }
 * }
 * }</pre>
 *
 * <p>A failure message states the number and sentence of the rule, and what happened. Every test
 * also monitors rules T1 (one connection per pair of peers) and T3 (listener calls) throughout. The
 * specification lists what this suite cannot test. {@link TransportSecurityTck} tests
 * confidentiality, authentication and liveness, which this suite does not test.
 */
@Timeout(300)
public abstract class TransportTck extends PeerSuite {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final int BULK_BYTES = 16 << 20;

  /**
   * The maximum bytes in flight, in all buffers together, to a receiver that has stopped consuming.
   */
  private static final int BUFFERED_BYTES_MAX = 16 << 20;

  private static final int IGNORED_BYTES_MAX = 64 << 20;
  private static final String DIAL_FAILS_RULE =
      "T1: If the address is unsupported, or belongs to a different peer, to no peer"
          + " or to the local peer, the dial fails";

  /** Constructor for the subclass of an implementor. */
  protected TransportTck() {}

  /**
   * Creates a transport that has not been started. The transport must listen where the other
   * transports of the test can dial it: on the loopback interface, on a port that the system
   * chooses. The suite closes the transport.
   */
  @Override
  protected abstract Transport create(SigningKey key);

  /**
   * Returns how long the suite waits for a dial to fail, which is 30 s by default. For events that
   * must follow immediately, such as a frame or the closing of a connection, the suite by default
   * waits until no event has occurred for 8 s. Override this method for a slow medium or machine;
   * the returned duration then replaces both timeouts.
   */
  protected Duration patience() {
    return DEFAULT_TIMEOUT;
  }

  @Override
  final IdleTimeout idleTimeout() {
    return patience().equals(DEFAULT_TIMEOUT)
        ? IdleTimeout.withDefaultDuration()
        : IdleTimeout.of(patience());
  }

  /**
   * Returns the address with the peer id replaced by another peer id. Override this method if
   * addresses do not contain the id in the form {@code /p2p/ID}.
   */
  protected PeerAddress withPeer(PeerAddress address, PeerId original, PeerId other) {
    return new PeerAddress(address.text().replace("/p2p/" + original, "/p2p/" + other));
  }

  @Test
  @DisplayName("T1: Exactly one end reports that it dialled")
  void required_t1_1_dial_connectsAuthenticatedPeersAndReportsDialler() {
    ContractAssertions.assertEqual(
        "Alice's peer id", new PeerId(Samples.key(1).publicKey()), alice().id());
    Connection localEnd = alice().dial(bob()).connection();
    Connection remoteEnd = bob().awaitConnection(alice()).connection();
    ContractAssertions.assertEqual("remote of Alice's connection", bob().id(), localEnd.remote());
    ContractAssertions.assertEqual("remote of Bob's connection", alice().id(), remoteEnd.remote());
    ContractAssertions.assertEqual("isDialler at Alice, who dialled,", true, localEnd.isDialler());
    ContractAssertions.assertEqual(
        "isDialler at Bob, who was dialled,", false, remoteEnd.isDialler());
    int frameBytesMax = localEnd.frameBytesMax();
    ContractAssertions.assertTrue(
        frameBytesMax >= 1 && frameBytesMax <= 65_536,
        "frameBytesMax should be 1 to 65,536 and is " + frameBytesMax);
  }

  @Test
  @DisplayName("T1: If both peers dial at once, exactly one connection remains")
  void required_t1_2_bothDialAtOnce_exactlyOneConnectionRemains() {
    for (int round = 0; round < 10; round++) {
      CompletableFuture<PeerId> first =
          alice().transport().dial(bob().address()).toCompletableFuture();
      CompletableFuture<PeerId> second =
          bob().transport().dial(alice().address()).toCompletableFuture();
      alice().awaitDial(bob(), first);
      bob().awaitDial(alice(), second);
      monitor.await(
          "single connection that is open at both ends", () -> haveSameConnection(alice(), bob()));
      exchange(alice(), bob());
      endConnection(alice(), bob());
    }
  }

  /**
   * Returns true if both peers have the same connection open. Each peer dialled one of two
   * simultaneous connections, so exactly one end of the same connection is the dialler. Until a
   * peer learns which connection remains, the peer may have the other connection open.
   */
  private static boolean haveSameConnection(TestPeer one, TestPeer other) {
    Optional<RecordingConnectionListener> localEnd = one.findOpenConnection(other.id());
    Optional<RecordingConnectionListener> remoteEnd = other.findOpenConnection(one.id());
    return localEnd.isPresent()
        && remoteEnd.isPresent()
        && localEnd.get().connection().isDialler() != remoteEnd.get().connection().isDialler();
  }

  @Test
  @DisplayName("T1: A dial of a peer that is connected completes without another connection")
  void required_t1_3_dialOfConnectedPeer_completesWithoutAnotherConnection() {
    alice().dial(bob());
    bob().awaitConnection(alice());
    alice().dial(bob());
    bob().dial(alice());
    exchange(alice(), bob());
    ContractAssertions.assertEqual(
        "the number of connections reported at Alice", 1, alice().connectionCount());
    ContractAssertions.assertEqual(
        "the number of connections reported at Bob", 1, bob().connectionCount());
  }

  @Test
  @DisplayName(DIAL_FAILS_RULE)
  void required_t1_4_addressNamesAnotherPeer_theDialFails() {
    PeerId otherPeer = new PeerId(Samples.key(3).publicKey());
    assertDialFails(alice(), withPeer(bob().address(), bob().id(), otherPeer));
  }

  @Test
  @DisplayName(DIAL_FAILS_RULE)
  void required_t1_5_nobodyListens_theDialFails() {
    PeerAddress closedAddress = bob().address();
    bob().transport().close();
    assertDialFails(alice(), closedAddress);
  }

  @Test
  @DisplayName(DIAL_FAILS_RULE)
  void required_t1_6_ownAddress_theDialFails() {
    assertDialFails(alice(), alice().address());
  }

  @Test
  @DisplayName(DIAL_FAILS_RULE)
  void required_t1_7_unsupportedAddress_isNotDialled() {
    PeerAddress unsupported = new PeerAddress("no address of any transport");
    ContractAssertions.assertEqual(
        "canDial() for '" + unsupported + "'", false, alice().transport().canDial(unsupported));
    ContractAssertions.assertEqual(
        "canDial() for the transport's own address",
        true,
        alice().transport().canDial(alice().address()));
    assertDialFails(alice(), unsupported);
  }

  @Test
  @DisplayName("T1: There are no listen addresses before start")
  void required_t1_8_listenAddresses_areEmptyBeforeStart() {
    Transport transport = create(Samples.key(1));
    ContractAssertions.assertEqual(
        "listenAddresses before start", List.of(), transport.listenAddresses());
    transport.close();
    ContractAssertions.assertTrue(
        !startPeer(2).transport().listenAddresses().isEmpty(),
        "there are no listen addresses after start");
  }

  private void assertDialFails(TestPeer from, PeerAddress address) {
    int before = from.connectionCount();
    CompletableFuture<PeerId> dial = from.transport().dial(address).toCompletableFuture();
    monitor.awaitCompletion("end of the dial of " + address, dial, IdleTimeout.of(patience()));
    try {
      throw new AssertionError("the dial of " + address + " reached " + dial.join());
    } catch (CompletionException e) {
      Throwable failure = e.getCause();
      ContractAssertions.assertTrue(
          failure instanceof TransportException
              && String.valueOf(failure.getMessage()).contains(address.text()),
          "a dial of "
              + address
              + " should fail with a TransportException that names the address, not with "
              + failure);
    }
    ContractAssertions.assertEqual(
        "the number of connections after the failed dial", before, from.connectionCount());
  }

  @Test
  @DisplayName("T2: Frames arrive intact, in order, at most once")
  void required_t2_1_sixteenMebibytesBothWaysAtOnce_arriveIntactAndInOrder() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    RecordingConnectionListener remoteEnd = bob().awaitConnection(alice());
    List<byte[]> outbound = bulk(1, localEnd.connection().frameBytesMax());
    List<byte[]> inbound = bulk(2, remoteEnd.connection().frameBytesMax());
    ParallelRunner.run(
        4,
        number -> {
          switch (number) {
            case 0 -> localEnd.sendAll(outbound);
            case 1 -> remoteEnd.sendAll(inbound);
            case 2 -> remoteEnd.awaitFrames(outbound, 0);
            default -> localEnd.awaitFrames(inbound, 0);
          }
        });
  }

  private static List<byte[]> bulk(int seed, int frameBytesMax) {
    List<byte[]> frames = new ArrayList<>();
    int bytes = 0;
    for (int i = 0; bytes < BULK_BYTES; i++) {
      int length = 1 + (int) (Integer.toUnsignedLong(i * 0x9E3779B9) % frameBytesMax);
      frames.add(Samples.randomBytes(31L * seed + i, length));
      bytes += length;
    }
    return frames;
  }

  @Test
  @DisplayName("T2: Frames of 1 to frameBytesMax bytes arrive intact")
  void required_t2_2_shortestAndLongestFrame_arrive() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    int longest = localEnd.connection().frameBytesMax();
    List<byte[]> frames =
        List.of(
            new byte[] {7},
            Samples.randomBytes(1, longest),
            new byte[] {8},
            Samples.randomBytes(2, longest));
    localEnd.sendAll(frames);
    bob().awaitConnection(alice()).awaitFrames(frames, 0);
  }

  @Test
  @DisplayName(
      "T2: Empty and oversized frames are rejected with IllegalArgumentException and"
          + " have no effect")
  void required_t2_3_emptyAndOversizedFrames_areRejectedWithoutEffect() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    Connection connection = localEnd.connection();
    int tooLong = connection.frameBytesMax() + 1;
    Class<IllegalArgumentException> expectedType = IllegalArgumentException.class;
    ContractAssertions.assertThrows(
        "send of an empty frame", expectedType, () -> connection.send(new byte[0]));
    ContractAssertions.assertThrows(
        "send of " + tooLong + " bytes", expectedType, () -> connection.send(new byte[tooLong]));
    localEnd.sendAll(List.of(new byte[] {7}));
    bob().awaitConnection(alice()).awaitFrames(List.of(new byte[] {7}), 0);
  }

  @Test
  @DisplayName("T2: Frames arrive intact, in order, at most once")
  void required_t2_4_tenThousandSmallFrames_arriveInOrder() {
    List<byte[]> frames = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      frames.add(Samples.randomBytes(i, 20));
    }
    alice().dial(bob()).sendAll(frames);
    bob().awaitConnection(alice()).awaitFrames(frames, 0);
  }

  @Test
  @DisplayName("T3: Frames that arrive while connected runs are delivered after it returns")
  void required_t3_1_framesArriveWhileConnectedRuns_areDeliveredAfterwards() {
    CountDownLatch sent = new CountDownLatch(1);
    bob().setConnectAction(() -> ParallelRunner.awaitBriefly(sent));
    RecordingConnectionListener localEnd = alice().dial(bob());
    List<byte[]> frames = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});
    localEnd.sendAll(frames);
    sent.countDown();
    bob().awaitConnection(alice()).awaitFrames(frames, 0);
  }

  @Test
  @DisplayName("T3: closed is called exactly once at each end, and no call follows it")
  void required_t3_2_closedByOneEnd_bothEndsAreNotifiedOnce() {
    endConnection(alice(), bob());
    reconnectAndExchange(alice(), bob());
  }

  @Test
  @DisplayName("T3: closed is called exactly once at each end, and no call follows it")
  void required_t3_3_closedUnderLoad_noListenerCallFollows() {
    for (int round = 0; round < 5; round++) {
      RecordingConnectionListener localEnd = alice().dial(bob());
      RecordingConnectionListener remoteEnd = bob().awaitConnection(alice());
      int closeAfter = 10 * round;
      ParallelRunner.run(
          3,
          number -> {
            if (number == 2) {
              monitor.await(
                  "further frame",
                  () -> remoteEnd.frameCount() >= closeAfter || !remoteEnd.isOpen());
              (closeAfter % 20 == 0 ? localEnd : remoteEnd).connection().close("under load");
            } else {
              sendUntilClosed(number == 0 ? localEnd : remoteEnd);
            }
          });
      awaitClosed(localEnd, remoteEnd);
    }
  }

  private void sendUntilClosed(RecordingConnectionListener listener) {
    while (listener.isOpen()) {
      long before = listener.writableCount();
      if (!listener.connection().send(new byte[1_000])) {
        monitor.await(
            "call of writable or closed for a blocked sender",
            () -> listener.writableCount() > before || !listener.isOpen());
      }
    }
  }

  @Test
  @DisplayName("T3: Calls to one listener are serial")
  void required_t3_4_listenerIsStillRunning_nextCallWaits() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    RecordingConnectionListener remoteEnd = bob().awaitConnection(alice());
    CountDownLatch second = new CountDownLatch(2);
    remoteEnd.setFrameAction(
        () -> {
          second.countDown();
          ParallelRunner.awaitBriefly(second); // waits for an overlapping call (a violation)
          remoteEnd.setFrameAction(() -> {});
        });
    List<byte[]> frames = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});
    localEnd.sendAll(frames);
    remoteEnd.awaitFrames(frames, 0);
  }

  @Test
  @DisplayName("T3: The methods of a closed connection do nothing")
  void required_t3_5_closedConnection_methodsDoNothing() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    RecordingConnectionListener remoteEnd = bob().awaitConnection(alice());
    localEnd.connection().close("done");
    localEnd.connection().close("done again");
    awaitClosed(localEnd, remoteEnd);
    for (RecordingConnectionListener listener : List.of(localEnd, remoteEnd)) {
      listener.connection().close("closed already");
      listener.connection().send(new byte[] {1});
      listener.connection().consumed(0);
    }
    reconnectAndExchange(alice(), bob());
    ContractAssertions.assertEqual(
        "the number of frames at the end that closed", 0, localEnd.frameCount());
    ContractAssertions.assertEqual(
        "the number of frames at the other end", 0, remoteEnd.frameCount());
  }

  @Test
  @DisplayName("T4: A receiver that does not call consumed blocks the sender within 16 MiB")
  void required_t4_1_receiverStops_senderIsBlockedUntilReceiverResumes() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    RecordingConnectionListener remoteEnd = bob().awaitConnection(alice());
    remoteEnd.stopConsuming();
    List<byte[]> sent = sendUntilBlocked(localEnd);
    List<byte[]> control = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});
    control.forEach(frame -> localEnd.connection().send(frame.clone()));
    ContractAssertions.assertEqual(
        "the calls of writable before anything was consumed", 0L, localEnd.writableCount());
    ContractAssertions.assertTrue(
        localEnd.isOpen(), "the connection ended, though the sender had stopped");
    remoteEnd.consumeAll();
    sent.addAll(control);
    remoteEnd.awaitFrames(sent, 0);
    monitor.await(
        "call of writable for the blocked sender, though all was consumed",
        () -> localEnd.writableCount() > 0);
    exchange(alice(), bob());
  }

  private static List<byte[]> sendUntilBlocked(RecordingConnectionListener listener) {
    List<byte[]> sent = new ArrayList<>();
    int frameBytes = listener.connection().frameBytesMax();
    boolean isWritable = true;
    while (isWritable) {
      ContractAssertions.assertTrue(
          sent.size() * (long) frameBytes <= BUFFERED_BYTES_MAX,
          "send still returned true after "
              + sent.size() * (long) frameBytes
              + " bytes of which none was consumed");
      byte[] frame = Samples.randomBytes(sent.size(), frameBytes);
      sent.add(frame);
      isWritable = listener.connection().send(frame.clone());
    }
    return sent;
  }

  @Test
  @DisplayName("T4: A sender that ignores back-pressure is disconnected within 64 MiB")
  void required_t4_2_senderIgnoresBackPressure_isDisconnected() {
    RecordingConnectionListener localEnd = alice().dial(bob());
    RecordingConnectionListener remoteEnd = bob().awaitConnection(alice());
    remoteEnd.stopConsuming();
    int frameBytes = localEnd.connection().frameBytesMax();
    for (int i = 0; i < IGNORED_BYTES_MAX / frameBytes && localEnd.isOpen(); i++) {
      localEnd.connection().send(new byte[frameBytes]);
    }
    awaitClosed(localEnd, remoteEnd);
    long receivedBytes = remoteEnd.frameCount() * (long) frameBytes;
    ContractAssertions.assertTrue(
        receivedBytes <= BUFFERED_BYTES_MAX,
        receivedBytes + " bytes arrived at a receiver that had consumed nothing");
  }

  @Test
  @DisplayName("T4: A receiver that does not call consumed blocks only that sender")
  void required_t4_3_oneReceiverStops_theOthersAreServed() {
    RecordingConnectionListener toBob = alice().dial(bob());
    bob().awaitConnection(alice()).stopConsuming();
    sendUntilBlocked(toBob);
    alice().dial(carol());
    exchange(alice(), carol());
  }

  @Test
  @DisplayName("T5: Peers can reconnect after a connection or an entire transport has closed")
  void required_t5_1_connectionClosed_peersReconnect() {
    for (int round = 0; round < 5; round++) {
      reconnectAndExchange(round % 2 == 0 ? alice() : bob(), round % 2 == 0 ? bob() : alice());
      endConnection(alice(), bob());
    }
  }

  @Test
  @DisplayName("T5: Several peers are served at once")
  void required_t5_2_threePeersAtOnce_allExchangeFrames() {
    List<TestPeer> three = List.of(startPeer(1), startPeer(2), startPeer(3));
    ParallelRunner.run(3, n -> three.get(n).dial(three.get((n + 1) % 3)));
    for (int n = 0; n < 3; n++) {
      exchange(three.get(n), three.get((n + 1) % 3));
    }
    // Checked only now, because the acceptor may report a connection later than the dialler.
    three.forEach(
        peer ->
            ContractAssertions.assertEqual(
                "the number of connections reported at " + peer, 2, peer.connectionCount()));
  }

  @Test
  @DisplayName(
      "T5: close of a transport closes its connections at both ends, prevents new"
          + " connections, and may be repeated")
  void required_t5_3_transportCloses_connectionsCloseAndDialsFail() {
    List<RecordingConnectionListener> listeners = new ArrayList<>();
    for (TestPeer other : List.of(bob(), carol())) {
      listeners.add(alice().dial(other));
      listeners.add(other.awaitConnection(alice()));
    }
    final PeerAddress address = alice().address();
    alice().transport().close();
    alice().transport().close();
    awaitClosed(listeners.get(0), listeners.get(1));
    awaitClosed(listeners.get(2), listeners.get(3));
    assertDialFails(alice(), bob().address());
    assertDialFails(bob(), address);
    exchange(bob(), carol());
  }

  @Test
  @DisplayName("T5: Peers can reconnect after a connection or an entire transport has closed")
  void required_t5_4_peerRestartsWithNewTransport_isReachableAgain() {
    TestPeer first = startPeer(2);
    RecordingConnectionListener localEnd = alice().dial(first);
    RecordingConnectionListener remoteEnd = first.awaitConnection(alice());
    first.transport().close();
    awaitClosed(remoteEnd, localEnd);
    exchange(alice(), startPeer(2));
  }

  private static void reconnectAndExchange(TestPeer from, TestPeer to) {
    from.dial(to);
    exchange(from, to);
  }

  /** Sends one frame in each direction, and connects the peers first if necessary. */
  private static void exchange(TestPeer one, TestPeer other) {
    if (one.findOpenConnection(other.id()).isEmpty()) {
      one.dial(other);
    }
    RecordingConnectionListener localEnd = one.awaitConnection(other);
    RecordingConnectionListener remoteEnd = other.awaitConnection(one);
    int remoteFrameCount = remoteEnd.frameCount();
    int localFrameCount = localEnd.frameCount();
    localEnd.sendAll(List.of(new byte[] {42}));
    remoteEnd.sendAll(List.of(new byte[] {43}));
    remoteEnd.awaitFrames(List.of(new byte[] {42}), remoteFrameCount);
    localEnd.awaitFrames(List.of(new byte[] {43}), localFrameCount);
  }

  private void endConnection(TestPeer one, TestPeer other) {
    if (one.findOpenConnection(other.id()).isEmpty()) {
      one.dial(other);
    }
    RecordingConnectionListener localEnd = one.awaitConnection(other);
    RecordingConnectionListener remoteEnd = other.awaitConnection(one);
    localEnd.connection().close("end of the round");
    awaitClosed(localEnd, remoteEnd);
  }

  private void awaitClosed(RecordingConnectionListener closer, RecordingConnectionListener other) {
    monitor.await("call of closed at the end that closes", () -> !closer.isOpen());
    monitor.await("call of closed at the other end", () -> !other.isOpen());
  }
}
