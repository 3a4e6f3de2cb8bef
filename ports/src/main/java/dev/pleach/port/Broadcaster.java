package dev.pleach.port;

/**
 * Delivers short messages to all peers that are currently subscribed to a topic. Messages are
 * neither stored nor retransmitted, so data that must not be lost belongs in a document.
 *
 * <p>Contract. An implementation guarantees:
 *
 * <ol>
 *   <li>A message reaches each {@link Listener} at most once and intact, with the authenticated id
 *       of the sending peer. A message may be forwarded by other peers, which need not be trusted,
 *       and may be lost.
 *   <li>A peer does not receive its own messages.
 *   <li>Calls to one {@link Listener} are serial. No call starts after {@link Subscription#close}
 *       has returned, but a call that is already running may finish.
 *   <li>Messages from untrusted peers cost bounded memory and time, and never cause an exception
 *       for the caller.
 * </ol>
 *
 * <p>The string of a {@link Topic} is sent over the network unchanged. All methods are thread-safe
 * and do not block.
 */
public interface Broadcaster {
  /** The maximum length of a message, in bytes. */
  int MESSAGE_BYTES_MAX = 65_536;

  /** Subscribes to a topic. Subscribing twice creates two subscriptions. */
  Subscription subscribe(Topic topic, Listener listener);

  /**
   * Subscribes like {@link #subscribe} to a topic whose senders are all subscribers too, and whose
   * messages are hints that are repeated regularly. A node with many peers may then withhold the
   * topic from peers that are not subscribed, and may forward only some of its messages to each
   * peer.
   */
  default Subscription subscribeToHints(Topic topic, Listener listener) {
    return subscribe(topic, listener);
  }

  /**
   * Sends a message to the current subscribers, if there are any. The sender does not have to be
   * subscribed.
   *
   * @throws IllegalArgumentException if the message is longer than {@link #MESSAGE_BYTES_MAX}
   */
  void publish(Topic topic, byte[] message);

  /** An active subscription to a topic. */
  interface Subscription extends AutoCloseable {
    /** Cancels the subscription. The method is idempotent. */
    @Override
    void close();
  }

  /** Receives messages. */
  interface Listener {
    /** Receives a message. The listener takes ownership of the array. */
    void message(PeerId from, byte[] message);
  }
}
