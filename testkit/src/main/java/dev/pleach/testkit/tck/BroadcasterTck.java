package dev.pleach.testkit.tck;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests an implementation of {@link Broadcaster} against the rules in docs/spec/ports.md. The suite
 * applies to transports that have a broadcaster. Every test also monitors rules B1 to B3
 * throughout. Because a message may be lost, a test publishes messages repeatedly until one is
 * received.
 */
@Timeout(300)
public abstract class BroadcasterTck extends PeerSuite {
  private static final Topic TOPIC = new Topic("hedges");

  private int numbered;

  /** Constructor for the subclass of an implementor. */
  protected BroadcasterTck() {}

  /**
   * Creates a transport that has a {@link Transport#broadcaster} and has not been started. The
   * transports of one test must be able to dial each other. The suite closes the transport.
   */
  @Override
  protected abstract Transport create(SigningKey key);

  private Hearer hearer(TestPeer peer, Topic topic) {
    return new Hearer(peer, topic, witness, () -> {});
  }

  /**
   * Returns the sender of a message, which is determined by the message number modulo the number of
   * peers.
   */
  static PeerId sender(int number) {
    return new PeerId(Samples.key(number % NAMES.size() + 1).publicKey());
  }

  /** Publishes messages repeatedly until each of the subscribers has received one. */
  private void carry(TestPeer from, Topic topic, int length, Hearer... to) {
    int first = nextNumber(from);
    witness.await(
        "call of message for the messages that " + from + " publishes",
        () -> {
          if (Arrays.stream(to).allMatch(hearer -> hearer.hasHeard(first))) {
            return true;
          }
          publish(from, topic, length);
          return false;
        });
  }

  private int nextNumber(TestPeer from) {
    do {
      numbered++;
    } while (!sender(numbered).equals(from.id()));
    return numbered;
  }

  private void publish(TestPeer from, Topic topic, int length) {
    byte[] message = Hearer.message(topic, nextNumber(from), length);
    Hearer.broadcaster(from).publish(topic, message);
  }

  @Test
  @DisplayName("B1: The subscribers of a topic receive its messages")
  void required_b1_1_threeListen_twoUnderTheTopic_othersHearNothing() {
    alice().dial(bob());
    alice().dial(carol());
    Topic other = new Topic("hedge");
    Hearer here = hearer(bob(), TOPIC);
    Hearer elsewhere = hearer(carol(), other);
    carry(alice(), TOPIC, 100, here); // Alice is not subscribed
    carry(alice(), other, 100, elsewhere);
    Hearer both = hearer(carol(), TOPIC);
    carry(alice(), TOPIC, 100, here, both);
  }

  @Test
  @DisplayName("B1: A message arrives intact")
  void required_b1_2_messagesOfAnyLength_arriveWhole() {
    alice().dial(bob());
    Hearer there = hearer(bob(), TOPIC);
    for (int length : new int[] {Hearer.MESSAGE_BYTES_MIN, 1_000, Broadcaster.MESSAGE_BYTES_MAX}) {
      carry(alice(), TOPIC, length, there);
    }
  }

  @Test
  @DisplayName("B1: A message may be forwarded by other peers")
  void required_b1_3_threeInALine_theEndsHearEachOther() {
    alice().dial(bob());
    carol().dial(bob());
    Hearer first = hearer(alice(), TOPIC);
    Hearer between = hearer(bob(), TOPIC);
    Hearer last = hearer(carol(), TOPIC);
    carry(alice(), TOPIC, 100, between, last);
    carry(carol(), TOPIC, 100, between, first);
  }

  @Test
  @DisplayName("B1: A message reaches each listener at most once")
  void required_b1_4_threeInATriangle_nobodyHearsOneTwice() {
    alice().dial(bob());
    carol().dial(bob());
    alice().dial(carol());
    List<Hearer> all = peers.stream().map(peer -> hearer(peer, TOPIC)).toList();
    for (int i = 0; i < 10; i++) {
      carry(alice(), TOPIC, 1_000, all.get(1), all.get(2));
      carry(bob(), TOPIC, 1_000, all.get(0), all.get(2));
    }
  }

  @Test
  @DisplayName("B2: A peer does not receive its own messages")
  void required_b2_1_bothListenAndPublish_eachHearsTheOtherOnly() {
    alice().dial(bob());
    Hearer here = hearer(alice(), TOPIC);
    Hearer there = hearer(bob(), TOPIC);
    carry(alice(), TOPIC, 100, there);
    carry(bob(), TOPIC, 100, here);
    carry(alice(), TOPIC, 100, there);
  }

  @Test
  @DisplayName("B3: A listener is not called after close of its subscription has returned")
  void required_b3_1_oneOfTwoSubscriptionsIsClosed_itHearsNoMore() {
    alice().dial(bob());
    Hearer closes = hearer(bob(), TOPIC);
    Hearer stays = hearer(bob(), TOPIC);
    carry(alice(), TOPIC, 100, closes, stays);
    closes.close();
    closes.closeAgain();
    carry(alice(), TOPIC, 100, stays);
    stays.close();
    Hearer again = hearer(bob(), TOPIC);
    carry(alice(), TOPIC, 100, again);
  }

  @Test
  @DisplayName("B3: Calls to one listener are serial")
  void required_b3_2_callIsStillRunning_whatComesWaitsForIt() {
    alice().dial(bob());
    carol().dial(bob());
    CountDownLatch calls = new CountDownLatch(3);
    Hearer slow =
        new Hearer(
            bob(),
            TOPIC,
            witness,
            () -> {
              calls.countDown();
              InParallel.awaitBriefly(calls); // waits for an overlapping call
            });
    for (int i = 0; i < 3; i++) {
      publish(alice(), TOPIC, 100);
      publish(carol(), TOPIC, 100);
    }
    carry(alice(), TOPIC, 100, slow);
    carry(carol(), TOPIC, 100, slow);
  }

  @Test
  @DisplayName(
      "B4: Oversized messages are rejected with IllegalArgumentException and have no effect")
  void required_b4_1_messageIsTooLong_isRefused() {
    alice().dial(bob());
    Hearer there = hearer(bob(), TOPIC);
    Check.refuses(
        "publish of " + (Broadcaster.MESSAGE_BYTES_MAX + 1) + " bytes",
        IllegalArgumentException.class,
        () -> publish(alice(), TOPIC, Broadcaster.MESSAGE_BYTES_MAX + 1));
    carry(alice(), TOPIC, 100, there);
  }

  @Test
  @DisplayName("B4: Publishing to a topic without subscribers does nothing")
  void required_b4_2_nobodyListens_publishingReturns() {
    publish(alice(), TOPIC, 100);
    alice().dial(bob());
    publish(alice(), TOPIC, 100);
    carry(alice(), TOPIC, 100, hearer(bob(), TOPIC));
  }
}
