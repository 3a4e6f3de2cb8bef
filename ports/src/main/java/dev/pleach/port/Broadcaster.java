package dev.pleach.port;

/**
 * Carries short messages to everybody who listens under a topic at that moment. Nothing is stored
 * and nothing is sent again: what must not be lost belongs into a document.
 *
 * <p>Contract. An implementation promises:
 *
 * <ol>
 *   <li>A message reaches each {@link Listener} at most once, whole, and names the peer who sent
 *       it, which is proven. It may come over others, who need not be trusted, and may get lost.
 *   <li>Our own messages do not come back to us.
 *   <li>Calls to one {@link Listener} are serial, and none comes after {@link Subscription#close}
 *       returned, but for one that runs at that moment.
 *   <li>Strangers' messages cost bounded memory and time, and never an exception to the caller.
 * </ol>
 *
 * <p>The text of a {@link Topic} goes over the network as it is. All methods may be called by
 * several threads at once and return at once.
 */
public interface Broadcaster {
  /** Longest message. */
  int MESSAGE_BYTES_MAX = 65_536;

  /** Listens under a topic from now on. Listening twice gives two subscriptions. */
  Subscription subscribe(Topic topic, Listener listener);

  /**
   * As {@link #subscribe}, for a topic whose senders all listen too, and whose messages are hints
   * that are said again and again. Whoever has many peers may then keep the topic from those who do
   * not listen, and pass on only some of its messages to each.
   */
  default Subscription subscribeToHints(Topic topic, Listener listener) {
    return subscribe(topic, listener);
  }

  /**
   * Sends a message to those who listen now; to nobody if nobody does. We need not listen
   * ourselves.
   *
   * @throws IllegalArgumentException if it is longer than {@link #MESSAGE_BYTES_MAX}
   */
  void publish(Topic topic, byte[] message);

  /** Our listening. */
  interface Subscription extends AutoCloseable {
    /** Stops listening; repeating does nothing. */
    @Override
    void close();
  }

  /** Receives messages. */
  interface Listener {
    /** A message has come; the array belongs to the listener. */
    void message(PeerId from, byte[] message);
  }
}
