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
 * specification lists what this suite cannot test.
 */
@Timeout(300)
public abstract class TransportTck extends PeerSuite {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int BULK_BYTES = 16 << 20;

  /**
   * The maximum bytes in flight, in all buffers together, to a receiver that has stopped consuming.
   */
  private static final int BUFFERED_BYTES_MAX = 16 << 20;

  private static final int IGNORED_BYTES_MAX = 64 << 20;
  private static final String DIAL_FAILS =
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
    return PATIENCE;
  }

  @Override
  final Patience silence() {
    return patience().equals(PATIENCE) ? Patience.begin() : Patience.of(patience());
  }

  /**
   * Returns the address with the peer id replaced by another peer id. Override this method if
   * addresses do not contain the id in the form {@code /p2p/ID}.
   */
  protected PeerAddress withPeer(PeerAddress address, PeerId was, PeerId other) {
    return new PeerAddress(address.text().replace("/p2p/" + was, "/p2p/" + other));
  }

  @Test
  @DisplayName("T1: Exactly one end reports that it dialled")
  void required_t1_1_dial_connectsTwoProvenPeersAndTellsWhoDialled() {
    Check.equal("Alice's peer id", new PeerId(Samples.key(1).publicKey()), alice().id());
    Connection there = alice().dial(bob()).connection();
    Connection here = bob().ear(alice()).connection();
    Check.equal("remote of Alice's connection", bob().id(), there.remote());
    Check.equal("remote of Bob's connection", alice().id(), here.remote());
    Check.equal("isDialler at Alice, who dialled,", true, there.isDialler());
    Check.equal("isDialler at Bob, who was dialled,", false, here.isDialler());
    int frameBytesMax = there.frameBytesMax();
    Check.that(
        frameBytesMax >= 1 && frameBytesMax <= 65_536,
        "frameBytesMax should be 1 to 65,536 and is " + frameBytesMax);
  }

  @Test
  @DisplayName("T1: If both peers dial at once, exactly one connection remains")
  void required_t1_2_bothDialAtOnce_exactlyOneConnectionStays() {
    for (int round = 0; round < 10; round++) {
      CompletableFuture<PeerId> first =
          alice().transport().dial(bob().address()).toCompletableFuture();
      CompletableFuture<PeerId> second =
          bob().transport().dial(alice().address()).toCompletableFuture();
      alice().awaitDial(bob(), first);
      bob().awaitDial(alice(), second);
      witness.await(
          "single connection that is open at both ends", () -> holdTheSame(alice(), bob()));
      exchange(alice(), bob());
      endConnection(alice(), bob());
    }
  }

  /**
   * Returns true if both peers have the same connection open. Each peer dialled one of two
   * simultaneous connections, so exactly one end of the same connection is the dialler. Until a
   * peer learns which connection remains, the peer may have the other connection open.
   */
  private static boolean holdTheSame(TestPeer one, TestPeer other) {
    Optional<Ear> there = one.openEar(other.id());
    Optional<Ear> here = other.openEar(one.id());
    return there.isPresent()
        && here.isPresent()
        && there.get().connection().isDialler() != here.get().connection().isDialler();
  }

  @Test
  @DisplayName("T1: A dial of a peer that is connected completes without another connection")
  void required_t1_3_dialOfAnOpenPeer_completesWithoutAnotherConnection() {
    alice().dial(bob());
    bob().ear(alice());
    alice().dial(bob());
    bob().dial(alice());
    exchange(alice(), bob());
    Check.equal("the number of connections reported at Alice", 1, alice().connectionCount());
    Check.equal("the number of connections reported at Bob", 1, bob().connectionCount());
  }

  @Test
  @DisplayName(DIAL_FAILS)
  void required_t1_4_addressNamesAnotherPeer_theDialFails() {
    PeerId stranger = new PeerId(Samples.key(3).publicKey());
    assertDialFails(alice(), withPeer(bob().address(), bob().id(), stranger));
  }

  @Test
  @DisplayName(DIAL_FAILS)
  void required_t1_5_nobodyListens_theDialFails() {
    PeerAddress gone = bob().address();
    bob().transport().close();
    assertDialFails(alice(), gone);
  }

  @Test
  @DisplayName(DIAL_FAILS)
  void required_t1_6_ownAddress_theDialFails() {
    assertDialFails(alice(), alice().address());
  }

  @Test
  @DisplayName(DIAL_FAILS)
  void required_t1_7_addressOfAnotherForm_isNotDialled() {
    PeerAddress strange = new PeerAddress("no address of any transport");
    Check.equal("canDial() for '" + strange + "'", false, alice().transport().canDial(strange));
    Check.equal(
        "canDial() for the transport's own address",
        true,
        alice().transport().canDial(alice().address()));
    assertDialFails(alice(), strange);
  }

  @Test
  @DisplayName("T1: There are no listen addresses before start")
  void required_t1_8_listenAddresses_areEmptyBeforeStart() {
    Transport transport = create(Samples.key(1));
    Check.equal("listenAddresses before start", List.of(), transport.listenAddresses());
    transport.close();
    Check.that(
        !peer(2).transport().listenAddresses().isEmpty(),
        "there are no listen addresses after start");
  }

  private void assertDialFails(TestPeer from, PeerAddress address) {
    int before = from.connectionCount();
    CompletableFuture<PeerId> dial = from.transport().dial(address).toCompletableFuture();
    witness.awaitEnd("end of the dial of " + address, dial, Patience.of(patience()));
    try {
      throw new AssertionError("the dial of " + address + " reached " + dial.join());
    } catch (CompletionException e) {
      Throwable failure = e.getCause();
      Check.that(
          failure instanceof TransportException
              && String.valueOf(failure.getMessage()).contains(address.text()),
          "a dial of "
              + address
              + " should fail with a TransportException that names the address, not with "
              + failure);
    }
    Check.equal("the number of connections after the failed dial", before, from.connectionCount());
  }

  @Test
  @DisplayName("T2: Frames arrive intact, in order, at most once")
  void required_t2_1_sixteenMebibytesBothWaysAtOnce_arriveWholeAndInOrder() {
    Ear there = alice().dial(bob());
    Ear here = bob().ear(alice());
    List<byte[]> forth = bulk(1, there.connection().frameBytesMax());
    List<byte[]> back = bulk(2, here.connection().frameBytesMax());
    InParallel.run(
        4,
        number -> {
          switch (number) {
            case 0 -> there.sendAll(forth);
            case 1 -> here.sendAll(back);
            case 2 -> here.expect(forth, 0);
            default -> there.expect(back, 0);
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
    Ear there = alice().dial(bob());
    int longest = there.connection().frameBytesMax();
    List<byte[]> frames =
        List.of(
            new byte[] {7},
            Samples.randomBytes(1, longest),
            new byte[] {8},
            Samples.randomBytes(2, longest));
    there.sendAll(frames);
    bob().ear(alice()).expect(frames, 0);
  }

  @Test
  @DisplayName(
      "T2: Empty and oversized frames are rejected with IllegalArgumentException and"
          + " have no effect")
  void required_t2_3_emptyAndOverlongFrame_areRefusedAndDoNoHarm() {
    Ear there = alice().dial(bob());
    Connection connection = there.connection();
    int tooLong = connection.frameBytesMax() + 1;
    Class<IllegalArgumentException> refusal = IllegalArgumentException.class;
    Check.refuses("send of an empty frame", refusal, () -> connection.send(new byte[0]));
    Check.refuses(
        "send of " + tooLong + " bytes", refusal, () -> connection.send(new byte[tooLong]));
    there.sendAll(List.of(new byte[] {7}));
    bob().ear(alice()).expect(List.of(new byte[] {7}), 0);
  }

  @Test
  @DisplayName("T2: Frames arrive intact, in order, at most once")
  void required_t2_4_tenThousandSmallFrames_arriveInOrder() {
    List<byte[]> frames = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      frames.add(Samples.randomBytes(i, 20));
    }
    alice().dial(bob()).sendAll(frames);
    bob().ear(alice()).expect(frames, 0);
  }

  @Test
  @DisplayName("T3: Frames that arrive while connected runs are delivered after it returns")
  void required_t3_1_framesSentWhileTheOtherEndIsStillConnecting_waitForIt() {
    CountDownLatch sent = new CountDownLatch(1);
    bob().whileConnecting(() -> InParallel.awaitBriefly(sent));
    Ear there = alice().dial(bob());
    List<byte[]> frames = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});
    there.sendAll(frames);
    sent.countDown();
    bob().ear(alice()).expect(frames, 0);
  }

  @Test
  @DisplayName("T3: closed is called exactly once at each end, and no call follows it")
  void required_t3_2_closedByOneEnd_bothHearItOnce() {
    endConnection(alice(), bob());
    reconnectAndExchange(alice(), bob());
  }

  @Test
  @DisplayName("T3: closed is called exactly once at each end, and no call follows it")
  void required_t3_3_closedUnderLoad_nothingIsHeardAfterwards() {
    for (int round = 0; round < 5; round++) {
      Ear there = alice().dial(bob());
      Ear here = bob().ear(alice());
      int closeAfter = 10 * round;
      InParallel.run(
          3,
          number -> {
            if (number == 2) {
              witness.await(
                  "further frame", () -> here.frameCount() >= closeAfter || !here.isOpen());
              (closeAfter % 20 == 0 ? there : here).connection().close("under load");
            } else {
              sendUntilClosed(number == 0 ? there : here);
            }
          });
      awaitClosed(there, here);
    }
  }

  private void sendUntilClosed(Ear ear) {
    while (ear.isOpen()) {
      long before = ear.writables();
      if (!ear.connection().send(new byte[1_000])) {
        witness.await(
            "call of writable or closed for a blocked sender",
            () -> ear.writables() > before || !ear.isOpen());
      }
    }
  }

  @Test
  @DisplayName("T3: Calls to one listener are serial")
  void required_t3_4_frameIsStillRunning_whatComesWaitsForIt() {
    Ear there = alice().dial(bob());
    Ear here = bob().ear(alice());
    CountDownLatch second = new CountDownLatch(2);
    here.whileInFrame(
        () -> {
          second.countDown();
          InParallel.awaitBriefly(second); // waits for an overlapping call (a violation)
          here.whileInFrame(() -> {});
        });
    List<byte[]> frames = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});
    there.sendAll(frames);
    here.expect(frames, 0);
  }

  @Test
  @DisplayName("T3: The methods of a closed connection do nothing")
  void required_t3_5_usedAfterItsEnd_aConnectionDoesNothing() {
    Ear there = alice().dial(bob());
    Ear here = bob().ear(alice());
    there.connection().close("done");
    there.connection().close("done again");
    awaitClosed(there, here);
    for (Ear ear : List.of(there, here)) {
      ear.connection().close("closed already");
      ear.connection().send(new byte[] {1});
      ear.connection().consumed(0);
    }
    reconnectAndExchange(alice(), bob());
    Check.equal("the number of frames at the end that closed", 0, there.frameCount());
    Check.equal("the number of frames at the other end", 0, here.frameCount());
  }

  @Test
  @DisplayName("T4: A receiver that does not call consumed blocks the sender within 16 MiB")
  void required_t4_1_receiverStops_theSenderIsBlockedUntilItGoesOn() {
    Ear there = alice().dial(bob());
    Ear here = bob().ear(alice());
    here.stopConsuming();
    List<byte[]> sent = sendUntilBlocked(there);
    List<byte[]> control = List.of(new byte[] {1}, new byte[] {2}, new byte[] {3});
    control.forEach(frame -> there.connection().send(frame.clone()));
    Check.equal("the calls of writable before anything was consumed", 0L, there.writables());
    Check.that(there.isOpen(), "the connection ended, though the sender had stopped");
    here.consumeAll();
    sent.addAll(control);
    here.expect(sent, 0);
    witness.await(
        "call of writable for the blocked sender, though all was consumed",
        () -> there.writables() > 0);
    exchange(alice(), bob());
  }

  private static List<byte[]> sendUntilBlocked(Ear ear) {
    List<byte[]> sent = new ArrayList<>();
    int frameBytes = ear.connection().frameBytesMax();
    boolean isWritable = true;
    while (isWritable) {
      Check.that(
          sent.size() * (long) frameBytes <= BUFFERED_BYTES_MAX,
          "send still returned true after "
              + sent.size() * (long) frameBytes
              + " bytes of which none was consumed");
      byte[] frame = Samples.randomBytes(sent.size(), frameBytes);
      sent.add(frame);
      isWritable = ear.connection().send(frame.clone());
    }
    return sent;
  }

  @Test
  @DisplayName("T4: A sender that ignores back-pressure is disconnected within 64 MiB")
  void required_t4_2_senderIgnoresTheSignal_itIsCutOff() {
    Ear there = alice().dial(bob());
    Ear here = bob().ear(alice());
    here.stopConsuming();
    int frameBytes = there.connection().frameBytesMax();
    for (int i = 0; i < IGNORED_BYTES_MAX / frameBytes && there.isOpen(); i++) {
      there.connection().send(new byte[frameBytes]);
    }
    awaitClosed(there, here);
    long heard = here.frameCount() * (long) frameBytes;
    Check.that(
        heard <= BUFFERED_BYTES_MAX,
        heard + " bytes arrived at a receiver that had consumed nothing");
  }

  @Test
  @DisplayName("T4: A receiver that does not call consumed blocks only that sender")
  void required_t4_3_oneReceiverStops_theOthersAreServed() {
    Ear toBob = alice().dial(bob());
    bob().ear(alice()).stopConsuming();
    sendUntilBlocked(toBob);
    alice().dial(carol());
    exchange(alice(), carol());
  }

  @Test
  @DisplayName("T5: Peers can reconnect after a connection or an entire transport has closed")
  void required_t5_1_afterTheEnd_theyConnectAgain() {
    for (int round = 0; round < 5; round++) {
      reconnectAndExchange(round % 2 == 0 ? alice() : bob(), round % 2 == 0 ? bob() : alice());
      endConnection(alice(), bob());
    }
  }

  @Test
  @DisplayName("T5: Several peers are served at once")
  void required_t5_2_threePeersAtOnce_eachHearsTheOthers() {
    List<TestPeer> three = List.of(peer(1), peer(2), peer(3));
    InParallel.run(3, n -> three.get(n).dial(three.get((n + 1) % 3)));
    for (int n = 0; n < 3; n++) {
      exchange(three.get(n), three.get((n + 1) % 3));
    }
    // Checked only now, because the acceptor may report a connection later than the dialler.
    three.forEach(
        peer ->
            Check.equal(
                "the number of connections reported at " + peer, 2, peer.connectionCount()));
  }

  @Test
  @DisplayName(
      "T5: close of a transport closes its connections at both ends, prevents new"
          + " connections, and may be repeated")
  void required_t5_3_transportCloses_itsConnectionsEndAndNoneBegins() {
    List<Ear> ears = new ArrayList<>();
    for (TestPeer other : List.of(bob(), carol())) {
      ears.add(alice().dial(other));
      ears.add(other.ear(alice()));
    }
    final PeerAddress address = alice().address();
    alice().transport().close();
    alice().transport().close();
    awaitClosed(ears.get(0), ears.get(1));
    awaitClosed(ears.get(2), ears.get(3));
    assertDialFails(alice(), bob().address());
    assertDialFails(bob(), address);
    exchange(bob(), carol());
  }

  @Test
  @DisplayName("T5: Peers can reconnect after a connection or an entire transport has closed")
  void required_t5_4_peerComesBackAsANewTransport_itIsReachedAgain() {
    TestPeer first = peer(2);
    Ear there = alice().dial(first);
    Ear here = first.ear(alice());
    first.transport().close();
    awaitClosed(here, there);
    exchange(alice(), peer(2));
  }

  private static void reconnectAndExchange(TestPeer from, TestPeer to) {
    from.dial(to);
    exchange(from, to);
  }

  /** Sends one frame in each direction, and connects the peers first if necessary. */
  private static void exchange(TestPeer one, TestPeer other) {
    if (one.openEar(other.id()).isEmpty()) {
      one.dial(other);
    }
    Ear there = one.ear(other);
    Ear here = other.ear(one);
    int heardHere = here.frameCount();
    int heardThere = there.frameCount();
    there.sendAll(List.of(new byte[] {42}));
    here.sendAll(List.of(new byte[] {43}));
    here.expect(List.of(new byte[] {42}), heardHere);
    there.expect(List.of(new byte[] {43}), heardThere);
  }

  private void endConnection(TestPeer one, TestPeer other) {
    if (one.openEar(other.id()).isEmpty()) {
      one.dial(other);
    }
    Ear there = one.ear(other);
    Ear here = other.ear(one);
    there.connection().close("end of the round");
    awaitClosed(there, here);
  }

  private void awaitClosed(Ear closer, Ear other) {
    witness.await("call of closed at the end that closes", () -> !closer.isOpen());
    witness.await("call of closed at the other end", () -> !other.isOpen());
  }
}
