package dev.pleach.mvds;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Delivers messages to groups of peers that are rarely online, using the 2/MVDS protocol. A sent
 * message is retained across any number of restarts until every member has acknowledged it. Members
 * also forward messages to each other.
 *
 * <p>A device acknowledges a message only after storing it durably. While there is nothing to send,
 * the messenger causes no traffic and runs no timer.
 *
 * <p>Thread-safe; listeners may also call the methods. If the store fails, the messenger stops, and
 * every call throws {@link IllegalStateException} with the cause. A new messenger can then be
 * opened on the same store.
 */
public final class Messenger implements AutoCloseable {
  /** The maximum number of members in a group, not counting this peer. */
  public static final int MEMBERS_MAX = 1_024;

  private final MessengerPorts ports;
  private final MessengerEngine engine;

  private Messenger(MessengerPorts ports) {
    this.ports = ports;
    this.engine = new MessengerEngine(ports);
  }

  /**
   * Opens the messenger of this device and starts its transport.
   *
   * @throws IllegalArgumentException if the transport was created with another key
   * @throws dev.pleach.port.StoreException if the store cannot be read
   * @throws dev.pleach.port.TransportException if a listen address cannot be bound
   */
  public static Messenger open(MessengerPorts ports) {
    PeerId self = new PeerId(ports.keys().peerKey().publicKey());
    if (!ports.transport().self().equals(self)) {
      throw new IllegalArgumentException(
          "the transport belongs to peer "
              + ports.transport().self()
              + ", but the key belongs to "
              + self
              + ": create the transport with the peer key of the same key store");
    }
    Messenger messenger = new Messenger(ports);
    messenger.engine.start();
    return messenger;
  }

  /** Returns the id of this peer. */
  public PeerId self() {
    return ports.transport().self();
  }

  /** Returns the addresses at which other peers can reach this peer. */
  public List<PeerAddress> listenAddresses() {
    return ports.transport().listenAddresses();
  }

  /**
   * Dials a peer, and redials whenever the peer is not connected, until the messenger is closed. At
   * least one of two peers must dial the other.
   *
   * @throws IllegalArgumentException if the transport cannot dial this kind of address
   */
  public void dial(PeerAddress address) {
    if (!ports.transport().canDial(address)) {
      throw new IllegalArgumentException("the transport cannot dial " + address);
    }
    engine.dial(address);
  }

  /** Returns the peers that are connected. */
  public Set<PeerId> connected() {
    return engine.connected();
  }

  /**
   * Joins a group or changes its members, with messages delivered in causal order. The membership
   * persists across restarts. Idempotent.
   *
   * <p>Every member must join the group and list the other members. A message that a member
   * forwards is delivered regardless of its author. A newly listed member is offered all messages
   * of the group. A member that is no longer listed receives nothing more from this peer.
   *
   * @param group the group id, which must be unique and the same for all members
   * @param members the members; may include this peer
   * @throws IllegalArgumentException if there are more than {@link #MEMBERS_MAX} other members
   */
  public Group join(Digest group, Set<PeerId> members) {
    return join(group, members, Order.CAUSAL);
  }

  /** Joins a group like {@link #join(Digest, Set)}, with messages delivered in the given order. */
  public Group join(Digest group, Set<PeerId> members, Order order) {
    Set<PeerId> others = new TreeSet<>(members);
    others.remove(self());
    if (others.size() > MEMBERS_MAX) {
      throw new IllegalArgumentException(
          "a group can have at most " + MEMBERS_MAX + " other members, got " + others.size());
    }
    engine.join(group, others, order);
    return new Group(engine, group);
  }

  /**
   * Returns the groups that this messenger, or an earlier messenger on the same store, has joined.
   */
  public List<Group> groups() {
    return engine.groups().stream().sorted().map(id -> new Group(engine, id)).toList();
  }

  /**
   * Closes the transport and stops the messenger. Sent messages remain in the store. Idempotent.
   */
  @Override
  public void close() {
    engine.end("the messenger is closed", null);
  }
}
