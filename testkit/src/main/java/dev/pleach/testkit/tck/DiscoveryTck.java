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

  private Finder join(TestPeer peer, Topic topic) {
    return new Finder(peer, topic, witness, () -> {});
  }

  @Test
  @DisplayName("D1: A listener is not called after close of its Gathering has returned")
  void required_d1_1_gatheringIsClosed_itHearsNoMore() {
    Finder left = join(alice(), TOPIC);
    Finder stays = join(alice(), TOPIC);
    Finder first = join(bob(), TOPIC);
    left.awaitFound(bob());
    stays.awaitFound(bob());
    left.leave();
    left.closeAgain();
    first.awaitFound(alice());
    first.leave();
    stays.awaitLost(bob());
    join(bob(), TOPIC);
    stays.awaitFound(bob());
  }

  @Test
  @DisplayName("D1: Calls to one listener are serial")
  void required_d1_2_callIsStillRunning_whatComesWaitsForIt() {
    Finder there = join(bob(), TOPIC);
    join(carol(), TOPIC);
    there.awaitFound(carol());
    CountDownLatch calls = new CountDownLatch(3); // one call of reachable, two of found
    Finder slow =
        new Finder(
            alice(),
            TOPIC,
            witness,
            () -> {
              calls.countDown();
              InParallel.awaitBriefly(calls); // waits for an overlapping call
            });
    slow.awaitFound(bob());
    slow.awaitFound(carol());
  }

  @Test
  @DisplayName("D3: A peer that joins the same topic is found, at an address that can be dialled")
  void required_d3_1_twoJoinOneTopic_theyFindEachOtherAndNobodyElse() {
    Finder elsewhere = join(carol(), new Topic("hedge"));
    Finder here = join(alice(), TOPIC);
    Finder there = join(bob(), TOPIC);
    there.awaitFound(alice());
    PeerAddress address = here.awaitFound(bob());
    Check.equal("canDial() for " + address, true, alice().transport().canDial(address));
    var dial = alice().transport().dial(address).toCompletableFuture();
    alice().awaitDial(bob(), dial);
    join(carol(), TOPIC);
    here.awaitFound(carol());
    for (TestPeer peer : List.of(alice(), bob())) {
      Check.that(!elsewhere.sees(peer), peer + " is found under a topic that it did not join");
    }
  }

  @Test
  @DisplayName("D3: A peer that leaves the topic or closes its transport is reported as lost")
  void required_d3_2_peersLeave_theyAreLost() {
    Finder here = join(alice(), TOPIC);
    Finder leaves = join(bob(), TOPIC);
    join(carol(), TOPIC);
    here.awaitFound(bob());
    here.awaitFound(carol());
    leaves.awaitFound(carol());
    leaves.awaitFound(alice());
    leaves.leave();
    here.awaitLost(bob());
    carol().transport().close();
    here.awaitLost(carol());
  }

  @Test
  @DisplayName("D3: Joining twice returns two independent Gathering handles")
  void required_d3_3_joinedTwice_oneMayLeave() {
    Finder one = join(alice(), TOPIC);
    Finder other = join(alice(), TOPIC);
    Finder there = join(bob(), TOPIC);
    one.awaitFound(bob());
    other.awaitFound(bob());
    there.awaitFound(alice());
    one.leave();
    join(carol(), TOPIC);
    other.awaitFound(carol());
    there.awaitFound(carol());
    Check.that(
        there.sees(alice()),
        "Alice is reported as lost, although she closed only one of her two handles");
  }
}
