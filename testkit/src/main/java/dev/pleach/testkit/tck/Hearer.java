package dev.pleach.testkit.tck;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Subscribes one peer to a topic, and validates and records the received messages. All state is
 * guarded by the lock of the contract monitor.
 *
 * <p>Each test message encodes its topic and number, and its remaining bytes are derived from the
 * number, so the receiver can validate the message on its own.
 */
final class Hearer implements Broadcaster.Listener {
  static final int MESSAGE_BYTES_MIN = 8;

  private final TestPeer peer;
  private final Topic topic;
  private final Witness witness;
  private final Runnable whileHearing;
  private final Set<Integer> heard = new HashSet<>();
  private final Broadcaster.Subscription subscription;
  private boolean isRunning;
  private boolean hasClosed;

  /** Subscribes to the topic. The action runs inside every listener call. */
  Hearer(TestPeer peer, Topic topic, Witness witness, Runnable whileHearing) {
    this.peer = peer;
    this.topic = topic;
    this.witness = witness;
    this.whileHearing = whileHearing;
    this.subscription = broadcaster(peer).subscribe(topic, this);
  }

  static Broadcaster broadcaster(TestPeer peer) {
    Optional<Broadcaster> broadcaster = peer.transport().broadcaster();
    Check.that(broadcaster.isPresent(), "the transport has no broadcaster");
    return broadcaster.orElseThrow();
  }

  static byte[] message(Topic topic, int number, int length) {
    byte[] bytes = Samples.randomBytes(number, length);
    ByteBuffer.wrap(bytes).putInt(topic.text().hashCode()).putInt(number);
    return bytes;
  }

  /** Closes the subscription. Any later listener call is a violation. */
  void close() {
    subscription.close();
    synchronized (witness) {
      hasClosed = true;
    }
  }

  void closeAgain() {
    subscription.close();
  }

  @Override
  public void message(PeerId from, byte[] message) {
    synchronized (witness) {
      if (isRunning) {
        witness.breach("B3: Calls to one listener are serial: two calls overlapped");
      }
      if (hasClosed) {
        witness.breach(
            "B3: A listener is not called after close of its subscription has returned: a"
                + " message was delivered");
      }
      isRunning = true;
      judge(from, message);
      witness.hear();
    }
    whileHearing.run();
    synchronized (witness) {
      isRunning = false;
    }
  }

  private void judge(PeerId from, byte[] message) {
    if (from.equals(peer.id())) {
      witness.breach("B2: A peer does not receive its own messages: a message returned to " + peer);
    }
    if (message.length < MESSAGE_BYTES_MIN) {
      witness.breach(
          "B1: A message arrives intact: a message of " + message.length + " bytes arrived");
      return;
    }
    ByteBuffer head = ByteBuffer.wrap(message);
    boolean isOfTopic = head.getInt() == topic.text().hashCode();
    int number = head.getInt();
    if (!isOfTopic) {
      witness.breach(
          "B1: The subscribers of a topic receive its messages: "
              + peer
              + " received a message of another topic");
    } else if (!Arrays.equals(message, message(topic, number, message.length))) {
      witness.breach("B1: A message arrives intact: number " + number + " has different bytes");
    } else if (!heard.add(number)) {
      witness.breach(
          "B1: A message reaches each listener at most once: " + number + " arrived twice");
    }
    if (!from.equals(BroadcasterTck.sender(number))) {
      witness.breach(
          "B1: A message identifies its sender: number " + number + " has the sender " + from);
    }
    message[0]++; // each listener owns its array and may modify it
  }

  /** Returns true if a message with at least the given number has been received. */
  boolean hasHeard(int first) {
    synchronized (witness) {
      return heard.stream().anyMatch(number -> number >= first);
    }
  }
}
