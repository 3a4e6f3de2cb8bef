package dev.pleach.docdb;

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
 * Short messages to everybody who listens under a name at that moment: that somebody is typing,
 * say. Nothing is stored and nothing is sent again, so a message may get lost; what must not be
 * lost belongs into a document.
 *
 * <p>They go over all transports of the node that carry messages, which libp2p does, also by way of
 * others who listen. Safe for use by many threads; no call waits.
 */
public final class MessageTopic {
  /** Longest message. */
  public static final int MESSAGE_BYTES_MAX = SealedBroadcaster.SEALED_BYTES_MAX;

  /** Messages that wait for one listener; further ones are lost. */
  private static final int WAITING_MAX = 1_024;

  private final Scheduler scheduler;
  private final Executor events;
  private final Entropy entropy;
  private final List<Broadcaster> broadcasters;
  private final Topic topic;

  MessageTopic(
      Scheduler scheduler,
      Executor events,
      Entropy entropy,
      List<Broadcaster> broadcasters,
      String name) {
    this.scheduler = scheduler;
    this.events = events;
    this.entropy = entropy;
    this.broadcasters = broadcasters;
    this.topic = new Topic(name);
  }

  /** Returns the name. */
  public String name() {
    return topic.text();
  }

  /** Returns false if no transport of this node carries messages, so that nobody is reached. */
  public boolean isCarried() {
    return !broadcasters.isEmpty();
  }

  /**
   * Sends a message to those who listen now, but not to ourselves. We need not listen.
   *
   * @throws IllegalArgumentException if it is longer than {@link #MESSAGE_BYTES_MAX}
   */
  public void publish(byte[] message) {
    if (message.length > MESSAGE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a message has up to " + MESSAGE_BYTES_MAX + " bytes, got " + message.length);
    }
    broadcasters.forEach(one -> one.publish(topic, message));
  }

  /** As {@link #publish(byte[])}, with the text's UTF-8 bytes. */
  public void publish(String message) {
    publish(message.getBytes(StandardCharsets.UTF_8));
  }

  /** Listens from now on. Listening twice gives two watches. */
  public Watch subscribe(MessageListener listener) {
    AtomicInteger waiting = new AtomicInteger();
    return listen(
        (from, message, isOver) -> {
          if (waiting.incrementAndGet() > WAITING_MAX) {
            waiting.decrementAndGet();
            return;
          }
          events.execute(
              () -> {
                waiting.decrementAndGet();
                if (!isOver.get()) {
                  listener.message(from, message);
                }
              });
        });
  }

  /** Receives messages on any thread, several at once. */
  interface Ear {
    void message(PeerId from, byte[] message, AtomicBoolean isOver);
  }

  Watch listen(Ear ear) {
    AtomicBoolean isOver = new AtomicBoolean();
    List<Broadcaster.Subscription> subscriptions =
        broadcasters.stream()
            .map(one -> one.subscribe(topic, (from, message) -> ear.message(from, message, isOver)))
            .toList();
    return () -> {
      isOver.set(true);
      subscriptions.forEach(Broadcaster.Subscription::close);
    };
  }

  /**
   * Begins to share values with everybody who does so under this name: who is here, and where the
   * cursor is. They are told apart from the messages of the topic.
   *
   * @param timeToLive how long the others keep a value that is no longer repeated, from 1 second to
   *     1 hour; each is repeated three times within it
   */
  public EphemeralValues shareValues(Duration timeToLive) {
    return new EphemeralValues(
        scheduler,
        events,
        entropy,
        new MessageTopic(scheduler, events, entropy, broadcasters, name() + "/values"),
        timeToLive);
  }
}
