package dev.pleach.testkit.tck;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests an implementation of {@link PeerDiscovery} against the rules in docs/spec/ports.md. The
 * suite applies to transports that support discovery. Every test also monitors rules D1 and D2
 * throughout.
 */
@Timeout(300)
public abstract class DiscoveryTck extends PeerSuite {
  private static final Topic TOPIC = new Topic("hedges");

  /** Constructor for the subclass of an implementor. */
  protected DiscoveryTck() {}

  /**
   * Creates a transport that has a {@link Transport#discovery} and has not been started. The
   * transports of one test must be able to discover each other. The suite closes the transport.
   */
  @Override
  protected abstract Transport create(SigningKey key);

  private RecordingDiscoveryListener join(TestPeer peer, Topic topic) {
    return new RecordingDiscoveryListener(peer, topic, monitor, () -> {});
  }

  @Test
  @DisplayName("D1: A listener is not called after close of its Gathering has returned")
  void required_d1_1_afterLeavingTopic_listenerIsNotCalled() {
    RecordingDiscoveryListener leaving = join(alice(), TOPIC);
    RecordingDiscoveryListener remaining = join(alice(), TOPIC);
    RecordingDiscoveryListener first = join(bob(), TOPIC);
    leaving.awaitFound(bob());
    remaining.awaitFound(bob());
    leaving.leave();
    leaving.closeAgain();
    first.awaitFound(alice());
    first.leave();
    remaining.awaitLost(bob());
    join(bob(), TOPIC);
    remaining.awaitFound(bob());
  }

  @Test
  @DisplayName("D1: Calls to one listener are serial")
  void required_d1_2_listenerIsStillRunning_nextCallWaits() {
    RecordingDiscoveryListener atBob = join(bob(), TOPIC);
    join(carol(), TOPIC);
    atBob.awaitFound(carol());
    CountDownLatch calls = new CountDownLatch(3); // one call of reachable, two of found
    RecordingDiscoveryListener slow =
        new RecordingDiscoveryListener(
            alice(),
            TOPIC,
            monitor,
            () -> {
              calls.countDown();
              ParallelRunner.awaitBriefly(calls); // waits for an overlapping call
            });
    slow.awaitFound(bob());
    slow.awaitFound(carol());
  }

  @Test
  @DisplayName("D3: A peer that joins the same topic is found, at an address that can be dialled")
  void required_d3_1_twoPeersJoinOneTopic_findOnlyEachOther() {
    RecordingDiscoveryListener otherTopic = join(carol(), new Topic("hedge"));
    RecordingDiscoveryListener atAlice = join(alice(), TOPIC);
    RecordingDiscoveryListener atBob = join(bob(), TOPIC);
    atBob.awaitFound(alice());
    PeerAddress address = atAlice.awaitFound(bob());
    ContractAssertions.assertEqual(
        "canDial() for " + address, true, alice().transport().canDial(address));
    var dial = alice().transport().dial(address).toCompletableFuture();
    alice().awaitDial(bob(), dial);
    join(carol(), TOPIC);
    atAlice.awaitFound(carol());
    for (TestPeer peer : List.of(alice(), bob())) {
      ContractAssertions.assertTrue(
          !otherTopic.hasFound(peer), peer + " is found under a topic that it did not join");
    }
  }

  @Test
  @DisplayName("D3: A peer that leaves the topic or closes its transport is reported as lost")
  void required_d3_2_peersLeave_areReportedAsLost() {
    RecordingDiscoveryListener atAlice = join(alice(), TOPIC);
    RecordingDiscoveryListener leavingBob = join(bob(), TOPIC);
    join(carol(), TOPIC);
    atAlice.awaitFound(bob());
    atAlice.awaitFound(carol());
    leavingBob.awaitFound(carol());
    leavingBob.awaitFound(alice());
    leavingBob.leave();
    atAlice.awaitLost(bob());
    carol().transport().close();
    atAlice.awaitLost(carol());
  }

  @Test
  @DisplayName("D3: Joining twice returns two independent Gathering handles")
  void required_d3_3_joinedTwiceAndLeftOnce_peerRemainsInTopic() {
    RecordingDiscoveryListener one = join(alice(), TOPIC);
    RecordingDiscoveryListener other = join(alice(), TOPIC);
    RecordingDiscoveryListener atBob = join(bob(), TOPIC);
    one.awaitFound(bob());
    other.awaitFound(bob());
    atBob.awaitFound(alice());
    one.leave();
    join(carol(), TOPIC);
    other.awaitFound(carol());
    atBob.awaitFound(carol());
    ContractAssertions.assertTrue(
        atBob.hasFound(alice()),
        "Alice is reported as lost, although she closed only one of her two handles");
  }
}
