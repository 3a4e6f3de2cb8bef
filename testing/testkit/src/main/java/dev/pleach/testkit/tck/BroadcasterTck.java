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

  private int lastMessageNumber;

  /** Constructor for the subclass of an implementor. */
  protected BroadcasterTck() {}

  /**
   * Creates a transport that has a {@link Transport#broadcaster} and has not been started. The
   * transports of one test must be able to dial each other. The suite closes the transport.
   */
  @Override
  protected abstract Transport create(SigningKey key);

  private RecordingSubscriber subscribe(TestPeer peer, Topic topic) {
    return new RecordingSubscriber(peer, topic, monitor, () -> {});
  }

  /**
   * Returns the sender of a message, which is determined by the message number modulo the number of
   * peers.
   */
  static PeerId sender(int number) {
    return new PeerId(Samples.key(number % NAMES.size() + 1).publicKey());
  }

  /** Publishes messages repeatedly until each of the subscribers has received one. */
  private void publishUntilReceived(
      TestPeer from, Topic topic, int length, RecordingSubscriber... to) {
    int first = nextNumber(from);
    monitor.await(
        "call of message for the messages that " + from + " publishes",
        () -> {
          if (Arrays.stream(to).allMatch(subscriber -> subscriber.hasReceivedSince(first))) {
            return true;
          }
          publish(from, topic, length);
          return false;
        });
  }

  private int nextNumber(TestPeer from) {
    do {
      lastMessageNumber++;
    } while (!sender(lastMessageNumber).equals(from.id()));
    return lastMessageNumber;
  }

  private void publish(TestPeer from, Topic topic, int length) {
    byte[] message = RecordingSubscriber.message(topic, nextNumber(from), length);
    RecordingSubscriber.broadcaster(from).publish(topic, message);
  }

  @Test
  @DisplayName("B1: The subscribers of a topic receive its messages")
  void required_b1_1_publish_reachesOnlySubscribersOfTheTopic() {
    alice().dial(bob());
    alice().dial(carol());
    Topic other = new Topic("hedge");
    RecordingSubscriber subscriber1 = subscribe(bob(), TOPIC);
    RecordingSubscriber otherTopicSubscriber = subscribe(carol(), other);
    publishUntilReceived(alice(), TOPIC, 100, subscriber1); // Alice is not subscribed
    publishUntilReceived(alice(), other, 100, otherTopicSubscriber);
    RecordingSubscriber both = subscribe(carol(), TOPIC);
    publishUntilReceived(alice(), TOPIC, 100, subscriber1, both);
  }

  @Test
  @DisplayName("B1: A message arrives intact")
  void required_b1_2_messagesOfAnyLength_arriveIntact() {
    alice().dial(bob());
    RecordingSubscriber subscriber2 = subscribe(bob(), TOPIC);
    for (int length :
        new int[] {RecordingSubscriber.MESSAGE_BYTES_MIN, 1_000, Broadcaster.MESSAGE_BYTES_MAX}) {
      publishUntilReceived(alice(), TOPIC, length, subscriber2);
    }
  }

  @Test
  @DisplayName("B1: A message may be forwarded by other peers")
  void required_b1_3_threePeersInALine_messagesAreForwarded() {
    alice().dial(bob());
    carol().dial(bob());
    RecordingSubscriber first = subscribe(alice(), TOPIC);
    RecordingSubscriber between = subscribe(bob(), TOPIC);
    RecordingSubscriber last = subscribe(carol(), TOPIC);
    publishUntilReceived(alice(), TOPIC, 100, between, last);
    publishUntilReceived(carol(), TOPIC, 100, between, first);
  }

  @Test
  @DisplayName("B1: A message reaches each listener at most once")
  void required_b1_4_threePeersInATriangle_noMessageIsDuplicated() {
    alice().dial(bob());
    carol().dial(bob());
    alice().dial(carol());
    List<RecordingSubscriber> all = peers.stream().map(peer -> subscribe(peer, TOPIC)).toList();
    for (int i = 0; i < 10; i++) {
      publishUntilReceived(alice(), TOPIC, 1_000, all.get(1), all.get(2));
      publishUntilReceived(bob(), TOPIC, 1_000, all.get(0), all.get(2));
    }
  }

  @Test
  @DisplayName("B2: A peer does not receive its own messages")
  void required_b2_1_publisherIsSubscribed_doesNotReceiveOwnMessages() {
    alice().dial(bob());
    RecordingSubscriber subscriber1 = subscribe(alice(), TOPIC);
    RecordingSubscriber subscriber2 = subscribe(bob(), TOPIC);
    publishUntilReceived(alice(), TOPIC, 100, subscriber2);
    publishUntilReceived(bob(), TOPIC, 100, subscriber1);
    publishUntilReceived(alice(), TOPIC, 100, subscriber2);
  }

  @Test
  @DisplayName("B3: A listener is not called after close of its subscription has returned")
  void required_b3_1_closedSubscription_receivesNoMessages() {
    alice().dial(bob());
    RecordingSubscriber closing = subscribe(bob(), TOPIC);
    RecordingSubscriber remaining = subscribe(bob(), TOPIC);
    publishUntilReceived(alice(), TOPIC, 100, closing, remaining);
    closing.close(lastMessageNumber);
    closing.closeAgain();
    publishUntilReceived(alice(), TOPIC, 100, remaining);
    remaining.close(lastMessageNumber);
    RecordingSubscriber again = subscribe(bob(), TOPIC);
    publishUntilReceived(alice(), TOPIC, 100, again);
  }

  @Test
  @DisplayName("B3: Calls to one listener are serial")
  void required_b3_2_listenerIsStillRunning_nextCallWaits() {
    alice().dial(bob());
    carol().dial(bob());
    CountDownLatch calls = new CountDownLatch(3);
    RecordingSubscriber slow =
        new RecordingSubscriber(
            bob(),
            TOPIC,
            monitor,
            () -> {
              calls.countDown();
              ParallelRunner.awaitBriefly(calls); // waits for an overlapping call
            });
    for (int i = 0; i < 3; i++) {
      publish(alice(), TOPIC, 100);
      publish(carol(), TOPIC, 100);
    }
    publishUntilReceived(alice(), TOPIC, 100, slow);
    publishUntilReceived(carol(), TOPIC, 100, slow);
  }

  @Test
  @DisplayName(
      "B4: Oversized messages are rejected with IllegalArgumentException and have no effect")
  void required_b4_1_oversizedMessage_isRejected() {
    alice().dial(bob());
    RecordingSubscriber subscriber2 = subscribe(bob(), TOPIC);
    ContractAssertions.assertThrows(
        "publish of " + (Broadcaster.MESSAGE_BYTES_MAX + 1) + " bytes",
        IllegalArgumentException.class,
        () -> publish(alice(), TOPIC, Broadcaster.MESSAGE_BYTES_MAX + 1));
    publishUntilReceived(alice(), TOPIC, 100, subscriber2);
  }

  @Test
  @DisplayName("B4: Publishing to a topic without subscribers does nothing")
  void required_b4_2_publish_noSubscribers_returnsNormally() {
    publish(alice(), TOPIC, 100);
    alice().dial(bob());
    publish(alice(), TOPIC, 100);
    publishUntilReceived(alice(), TOPIC, 100, subscribe(bob(), TOPIC));
  }
}
