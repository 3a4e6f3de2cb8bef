package dev.pleach.docdb;

import dev.pleach.docdb.internal.MessageQueue;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Topic;
import dev.pleach.replica.SealedBroadcaster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A publish/subscribe channel for short, transient messages, such as typing indicators. A message
 * goes to the peers that are subscribed to the topic at that moment. Messages are neither stored
 * nor resent, so they may be lost. Use a document for data that must not be lost.
 *
 * <p>Messages are sent over every transport of the node that supports broadcasting, such as libp2p,
 * and may be forwarded by other subscribers.
 *
 * <p>Thread-safe. No method blocks.
 */
public final class MessageTopic {
  /** The maximum length of a message in bytes. */
  public static final int MESSAGE_BYTES_MAX = SealedBroadcaster.SEALED_BYTES_MAX;

  private final Scheduler scheduler;
  private final Executor listenerExecutor;
  private final Entropy entropy;
  private final List<Broadcaster> broadcasters;
  private final boolean refusesMessages;
  private final Topic topic;

  MessageTopic(
      Scheduler scheduler,
      Executor listenerExecutor,
      Entropy entropy,
      List<Broadcaster> broadcasters,
      boolean refusesMessages,
      String name) {
    this.scheduler = scheduler;
    this.listenerExecutor = listenerExecutor;
    this.entropy = entropy;
    this.broadcasters = broadcasters;
    this.refusesMessages = refusesMessages;
    this.topic = new Topic(name);
  }

  /** Returns the name of this topic. */
  public String name() {
    return topic.text();
  }

  /**
   * Returns true if a transport of this node supports broadcasting. Otherwise, messages cannot
   * reach any peer.
   */
  public boolean isCarried() {
    return !broadcasters.isEmpty();
  }

  /**
   * Sends a message to the peers that are currently subscribed. This node does not receive its own
   * message, and does not need to be subscribed.
   *
   * @throws IllegalArgumentException if the message is longer than {@link #MESSAGE_BYTES_MAX}
   * @throws IllegalStateException if the node has transports, but the topic is not {@linkplain
   *     #isCarried carried}
   */
  public void publish(byte[] message) {
    requireBroadcaster();
    if (message.length > MESSAGE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a message may have at most " + MESSAGE_BYTES_MAX + " bytes, got " + message.length);
    }
    broadcasters.forEach(broadcaster -> broadcaster.publish(topic, message));
  }

  private void requireBroadcaster() {
    if (refusesMessages) {
      throw new IllegalStateException(
          "no transport supports broadcasting, so the topic '"
              + name()
              + "' reaches no peer; use documents instead,"
              + " add a transport such as libp2p, or check isCarried() first");
    }
  }

  /** Sends a string, encoded as UTF-8. See {@link #publish(byte[])}. */
  public void publish(String message) {
    publish(message.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Subscribes a listener to the messages that arrive from now on. Each call creates a separate
   * subscription, which ends when the returned watch is closed.
   */
  public Watch subscribe(MessageListener listener) {
    MessageQueue queue = new MessageQueue();
    AtomicInteger scheduledTasks = new AtomicInteger();
    return subscribeRaw(
        (from, bytes, isUnsubscribed) -> {
          // The tasks of discarded messages count too, because a blocked executor retains them.
          if (scheduledTasks.get() < MessageQueue.MESSAGES_MAX && queue.offer(from, bytes)) {
            scheduledTasks.incrementAndGet();
            listenerExecutor.execute(
                () -> {
                  scheduledTasks.decrementAndGet();
                  queue
                      .poll()
                      .filter(_ -> !isUnsubscribed.get())
                      .ifPresent(message -> listener.message(message.from(), message.bytes()));
                });
          }
        });
  }

  /** Receives messages directly from the transports. Calls may be concurrent, and on any thread. */
  interface RawListener {
    void message(PeerId from, byte[] message, AtomicBoolean isUnsubscribed);
  }

  Watch subscribeRaw(RawListener rawListener) {
    AtomicBoolean isUnsubscribed = new AtomicBoolean();
    List<Broadcaster.Subscription> subscriptions =
        broadcasters.stream()
            .map(
                broadcaster ->
                    broadcaster.subscribe(
                        topic,
                        (from, message) -> rawListener.message(from, message, isUnsubscribed)))
            .toList();
    return () -> {
      isUnsubscribed.set(true);
      subscriptions.forEach(Broadcaster.Subscription::close);
    };
  }

  /**
   * Starts to share ephemeral values, such as presence and cursor positions, with all peers that
   * call this method on the same topic. The values are separate from the messages of the topic.
   *
   * @param timeToLive how long other peers retain a value that is no longer refreshed, from 1
   *     second to 1 hour; each value is refreshed three times within this period
   * @throws IllegalStateException if {@link #publish(byte[])} would throw that exception
   */
  public EphemeralValues shareValues(Duration timeToLive) {
    requireBroadcaster();
    return new EphemeralValues(
        scheduler,
        listenerExecutor,
        entropy,
        new MessageTopic(
            scheduler, listenerExecutor, entropy, broadcasters, false, name() + "/values"),
        timeToLive);
  }
}
