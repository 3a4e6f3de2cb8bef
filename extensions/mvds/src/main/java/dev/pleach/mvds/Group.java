package dev.pleach.mvds;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A group of peers in which every member eventually receives the messages of all other members.
 * Thread-safe; listeners may also call the methods. After the group has been left, the methods
 * throw {@link IllegalStateException}.
 */
public final class Group {
  /**
   * The maximum length of a message body, in bytes. Split longer data into several messages, or
   * transfer the data in another way.
   */
  public static final int BODY_BYTES_MAX = 61_440;

  private static final int OFFER_THRESHOLD_BYTES = 512;

  private final MessengerEngine engine;
  private final Digest id;

  Group(MessengerEngine engine, Digest id) {
    this.engine = engine;
    this.id = id;
  }

  /** Returns the id of the group, which is the same for all members. */
  public Digest id() {
    return id;
  }

  /** Returns the members other than this peer. */
  public Set<PeerId> members() {
    return engine.members(id);
  }

  /**
   * Sends a message to all members and chooses the mode automatically. The message is offered first
   * if it is long and members may receive it from each other.
   *
   * @return the message id; when this method returns, the message is durable and will eventually
   *     reach every member
   * @throws IllegalArgumentException if the body is longer than {@link #BODY_BYTES_MAX}
   */
  public Digest send(byte[] body) {
    return sendAll(List.of(body)).get(0);
  }

  /** Sends a message like {@link #send(byte[])}, in the given mode. */
  public Digest send(byte[] body, Mode mode) {
    return engine.send(id, List.of(validatedCopy(body)), _ -> mode).get(0);
  }

  /**
   * Sends several messages in order. The messages are stored atomically and are durable when this
   * method returns. This takes about as long as sending one message.
   *
   * @return the message ids
   * @throws IllegalArgumentException if a body is longer than {@link #BODY_BYTES_MAX}
   */
  public List<Digest> sendAll(List<byte[]> bodies) {
    boolean hasSeveralMembers = members().size() > 1;
    return engine.send(
        id,
        bodies.stream().map(Group::validatedCopy).toList(),
        body ->
            hasSeveralMembers && body.length > OFFER_THRESHOLD_BYTES
                ? Mode.INTERACTIVE
                : Mode.BATCH);
  }

  /**
   * Sends a message once to the members that are connected. The message is not stored, acknowledged
   * or retransmitted, so it may be lost.
   *
   * @throws IllegalArgumentException if the body is longer than {@link #BODY_BYTES_MAX}
   */
  public void sendEphemeral(byte[] body) {
    engine.sendEphemeral(id, validatedCopy(body));
  }

  private static byte[] validatedCopy(byte[] body) {
    if (body.length > BODY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a message can have at most "
              + BODY_BYTES_MAX
              + " bytes, got "
              + body.length
              + ": split it into several messages");
    }
    return body.clone();
  }

  /**
   * Reads messages from the group's log, including this peer's own, in the order that the group
   * uses.
   *
   * @param after the number after which to start; 0 for the beginning
   * @param max the maximum number of messages
   */
  public List<Message> read(long after, int max) {
    return engine.read(id, after, max);
  }

  /**
   * Subscribes to the existing and future log messages with a number greater than {@code after},
   * and to ephemeral messages. Each log message is delivered once. A caller that stores the number
   * of the last processed message can resume there after a restart without missing a message.
   */
  public Subscription subscribe(long after, MessageListener listener) {
    return engine.subscribe(id, after, listener);
  }

  /**
   * Returns the messages, by any author, that members have not yet received or acknowledged. Each
   * message is mapped to those members, and the oldest message comes first.
   */
  public Map<Digest, Set<PeerId>> unacknowledged() {
    return engine.unacknowledged(id);
  }

  /** Leaves the group and deletes its messages on this device. Idempotent. */
  public void leave() {
    engine.leave(id);
  }

  @Override
  public String toString() {
    return "Group(" + id.hex() + ")";
  }
}
