package dev.pleach.adapter.webrtc.internal.signal;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Queues the outgoing messages for a signalling server. Regular messages are sent in order, and
 * hellos are sent after them. A client that joins many full rooms, or whose rooms many others join,
 * needs to send more hellos than the rate limit allows in a minute. Hellos therefore never delay
 * other messages, are created only when they are about to be sent, and do not count towards the
 * queue limit. There is at most one hello per room and member, and the caller limits the number of
 * those. Not thread-safe.
 */
final class Outbox {
  static final int MESSAGES_MAX = 1_024;

  private record Recipient(String room, String member) {}

  private final ArrayDeque<String> messages = new ArrayDeque<>();
  private final Map<Recipient, Supplier<String>> hellos = new LinkedHashMap<>();

  /**
   * Enqueues a message and returns true, or returns false if {@value #MESSAGES_MAX} messages are
   * already queued.
   */
  boolean enqueue(String message) {
    return messages.size() < MESSAGES_MAX && messages.add(message);
  }

  /** Enqueues a hello to a member of a room, replacing any queued hello to that member. */
  void enqueueHello(String room, String member, Supplier<String> hello) {
    hellos.put(new Recipient(room, member), hello);
  }

  /** Drops the hello to a member that has left. */
  void dropHellos(String room, String member) {
    hellos.remove(new Recipient(room, member));
  }

  /** Drops all hellos for a room that this client has left or rejoined. */
  void dropHellos(String room) {
    hellos.keySet().removeIf(recipient -> recipient.room().equals(room));
  }

  /**
   * Returns the next message to send. The message stays in the queue until {@link #markSent} is
   * called.
   */
  Optional<String> next() {
    if (messages.isEmpty() && !hellos.isEmpty()) {
      Iterator<Supplier<String>> first = hellos.values().iterator();
      messages.add(first.next().get());
      first.remove();
    }
    return Optional.ofNullable(messages.peek());
  }

  /** Returns true if all messages other than hellos have been sent. */
  boolean isEmpty() {
    return messages.isEmpty();
  }

  /** Removes the first message after it has been sent. */
  void markSent() {
    messages.remove();
  }
}
