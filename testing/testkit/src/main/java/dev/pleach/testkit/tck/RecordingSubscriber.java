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
final class RecordingSubscriber implements Broadcaster.Listener {
  static final int MESSAGE_BYTES_MIN = 8;

  private final TestPeer peer;
  private final Topic topic;
  private final ContractMonitor monitor;
  private final Runnable callAction;
  private final Set<Integer> receivedNumbers = new HashSet<>();
  private final Broadcaster.Subscription subscription;
  private boolean isRunning;
  private int lastNumberBeforeClose = Integer.MAX_VALUE;

  /** Subscribes to the topic. The action runs inside every listener call. */
  RecordingSubscriber(TestPeer peer, Topic topic, ContractMonitor monitor, Runnable callAction) {
    this.peer = peer;
    this.topic = topic;
    this.monitor = monitor;
    this.callAction = callAction;
    this.subscription = broadcaster(peer).subscribe(topic, this);
  }

  static Broadcaster broadcaster(TestPeer peer) {
    Optional<Broadcaster> broadcaster = peer.transport().broadcaster();
    ContractAssertions.assertTrue(broadcaster.isPresent(), "the transport has no broadcaster");
    return broadcaster.orElseThrow();
  }

  static byte[] message(Topic topic, int number, int length) {
    byte[] bytes = Samples.randomBytes(number, length);
    ByteBuffer.wrap(bytes).putInt(topic.text().hashCode()).putInt(number);
    return bytes;
  }

  /**
   * Closes the subscription. The call for an earlier message may already be running, so only the
   * delivery of a later message is a violation.
   *
   * @param lastPublished the number of the last message that was published
   */
  void close(int lastPublished) {
    subscription.close();
    synchronized (monitor) {
      lastNumberBeforeClose = lastPublished;
    }
  }

  void closeAgain() {
    subscription.close();
  }

  @Override
  public void message(PeerId from, byte[] message) {
    synchronized (monitor) {
      if (isRunning) {
        monitor.recordViolation("B3: Calls to one listener are serial: two calls overlapped");
      }
      if (message.length >= MESSAGE_BYTES_MIN
          && ByteBuffer.wrap(message).getInt(Integer.BYTES) > lastNumberBeforeClose) {
        monitor.recordViolation(
            "B3: A listener is not called after close of its subscription has returned: a"
                + " message was delivered");
      }
      isRunning = true;
      validate(from, message);
      monitor.recordEvent();
    }
    callAction.run();
    synchronized (monitor) {
      isRunning = false;
    }
  }

  private void validate(PeerId from, byte[] message) {
    if (from.equals(peer.id())) {
      monitor.recordViolation(
          "B2: A peer does not receive its own messages: a message returned to " + peer);
    }
    if (message.length < MESSAGE_BYTES_MIN) {
      monitor.recordViolation(
          "B1: A message arrives intact: a message of " + message.length + " bytes arrived");
      return;
    }
    ByteBuffer header = ByteBuffer.wrap(message);
    boolean isOfTopic = header.getInt() == topic.text().hashCode();
    int number = header.getInt();
    if (!isOfTopic) {
      monitor.recordViolation(
          "B1: The subscribers of a topic receive its messages: "
              + peer
              + " received a message of another topic");
    } else if (!Arrays.equals(message, message(topic, number, message.length))) {
      monitor.recordViolation(
          "B1: A message arrives intact: number " + number + " has different bytes");
    } else if (!receivedNumbers.add(number)) {
      monitor.recordViolation(
          "B1: A message reaches each listener at most once: " + number + " arrived twice");
    }
    if (!from.equals(BroadcasterTck.sender(number))) {
      monitor.recordViolation(
          "B1: A message identifies its sender: number " + number + " has the sender " + from);
    }
    message[0]++; // each listener owns its array and may modify it
  }

  /** Returns true if a message with at least the given number has been received. */
  boolean hasReceivedSince(int first) {
    synchronized (monitor) {
      return receivedNumbers.stream().anyMatch(number -> number >= first);
    }
  }
}
