package dev.pleach.docdb.internal;

import dev.pleach.port.PeerId;
import java.util.Optional;

/**
 * Queues the messages of a topic for one consumer. Thread-safe. Messages may be lost in the
 * network, so the queue drops new messages while {@value #MESSAGES_MAX} messages are unread, and
 * drops the unread messages beyond the {@link QueueBudget}.
 */
public final class MessageQueue implements EventQueue.Overflow {
  public static final int MESSAGES_MAX = 1_024;

  private final EventQueue<Message> queue =
      new EventQueue<>(
          QueueBudget.PROCESS, message -> EventQueue.Size.of(message.bytes.length), this);

  /** A received message. */
  @SuppressWarnings("ArrayRecordComponent") // Messages are not compared.
  public record Message(PeerId from, byte[] bytes) {}

  /** Creates an empty queue. */
  public MessageQueue() {}

  /** Queues a message, and returns false if the queue is full. */
  public boolean offer(PeerId from, byte[] bytes) {
    if (queue.size() >= MESSAGES_MAX) {
      return false;
    }
    var _ = queue.add(new Message(from, bytes));
    QueueBudget.PROCESS.enforce();
    return true;
  }

  /** Removes and returns the oldest message, or returns empty if the queue is empty. */
  public Optional<Message> poll() {
    return queue.poll();
  }

  /** Drops all unread messages, which is better than ending an older watch. */
  @Override
  public void shrink() {
    queue.clear();
  }
}
