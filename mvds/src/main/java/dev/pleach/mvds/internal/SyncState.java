package dev.pleach.mvds.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the 2/MVDS records, which specify what still has to be sent to each peer. There is at most
 * one record per peer and message. The record exists until the peer has acknowledged or sent the
 * message. This class receives events and times, and produces payloads. State that must survive a
 * restart is written to the row buffer.
 *
 * <p>Send counts are not persisted, because connections end with the process and each connection
 * starts counting from zero. Times are milliseconds of one monotonic clock. Not thread-safe.
 */
final class SyncState {
  /**
   * The time to wait for a response before the first retransmission, in milliseconds. Each further
   * wait is twice as long.
   */
  static final long FIRST_WAIT_MILLIS = 4_000;

  /** The longest wait, in milliseconds, before a random jitter of plus or minus half is applied. */
  static final long WAIT_MILLIS_MAX = 300_000;

  /**
   * The maximum number of ephemeral messages queued for one peer. Beyond this limit, the oldest are
   * dropped.
   */
  static final int EPHEMERAL_MAX = 256;

  /**
   * The maximum number of outstanding requests to one peer. Further offers are ignored, and the
   * peer repeats them later.
   */
  static final int REQUESTS_MAX = 65_536;

  private static final String INDEX = "mvds-record";

  /** The next thing to send about a message. The ordinals are persisted in the store. */
  enum Type {
    OFFER,
    REQUEST,
    MESSAGE
  }

  private final Rows rows;
  private final Entropy entropy;
  private final Map<PeerId, Peer> peers = new TreeMap<>();
  private long places;

  /** Loads the records from the store. */
  SyncState(Rows rows, Entropy entropy) {
    this.rows = rows;
    this.entropy = entropy;
    rows.scan(
        INDEX,
        new byte[0],
        (key, value) -> {
          Item item = Item.read(Arrays.copyOfRange(key, 32, 64), value);
          peer(new PeerId(PublicKey.of(Arrays.copyOf(key, 32)))).add(item);
          places = Math.max(places, item.place + 1);
        });
  }

  private static final class Item {
    /** The send order: by due time, and then in the order in which the records were created. */
    static final Comparator<Item> ORDER =
        Comparator.<Item>comparingLong(item -> item.due).thenComparingLong(item -> item.place);

    final Digest id;
    final long place;
    final @Nullable Digest group;
    Type type;
    long due;

    /** The number of times that this record was sent on the current connection. */
    int tries;

    /** True if the message was sent on an earlier connection, so the peer may already have it. */
    boolean wasSent;

    Item(Digest id, long place, @Nullable Digest group, Type type) {
      this.id = id;
      this.place = place;
      this.group = group;
      this.type = type;
    }

    static Item read(byte[] id, byte[] value) {
      ByteBuffer in = ByteBuffer.wrap(value);
      Type type = Type.values()[in.get()];
      long place = in.getLong();
      byte[] group = new byte[in.remaining()];
      in.get(group);
      return new Item(Digest.of(id), place, group.length == 0 ? null : Digest.of(group), type);
    }

    byte[] value() {
      byte[] known = group == null ? new byte[0] : group.bytes();
      return Rows.key(new byte[] {(byte) type.ordinal()}, Rows.number(place), known);
    }

    /**
     * Returns true if the next attempt sends the full message. Every second attempt for an
     * unacknowledged message sends only an offer, because the peer may already have the message.
     */
    boolean isWhole() {
      return type == Type.MESSAGE && tries % 2 == (wasSent ? 1 : 0);
    }
  }

  private static final class Peer {
    final Map<Digest, Item> items = new HashMap<>();
    final TreeSet<Item> queue = new TreeSet<>(Item.ORDER);
    final Set<Digest> acks = new LinkedHashSet<>();
    final Queue<byte[]> ephemeral = new ArrayDeque<>();
    boolean isOnline;
    int requests;

    void add(Item item) {
      items.put(item.id, item);
      queue.add(item);
      requests += item.type == Type.REQUEST ? 1 : 0;
    }

    void remove(Item item) {
      items.remove(item.id);
      queue.remove(item);
      requests -= item.type == Type.REQUEST ? 1 : 0;
    }
  }

  private Peer peer(PeerId id) {
    return peers.computeIfAbsent(id, any -> new Peer());
  }

  boolean isOnline(PeerId peer) {
    return peer(peer).isOnline;
  }

  /** Returns the type of the record for a peer and a message, or empty if there is no record. */
  Optional<Type> record(PeerId peer, Digest id) {
    return Optional.ofNullable(peer(peer).items.get(id)).map(item -> item.type);
  }

  /** Queues a stored message for a peer, either in full or as an offer. */
  void give(PeerId peer, Digest group, Digest id, Type type, long now) {
    set(peer, group, id, type, now);
  }

  /**
   * Queues a request for a missing message that a peer has offered or referenced as a parent. If
   * several peers have the message, the requests are sent to one peer after another.
   */
  void offered(PeerId peer, Digest id, long now) {
    if (record(peer, id).isEmpty() && peer(peer).requests < REQUESTS_MAX) {
      boolean isAsked =
          peers.values().stream().anyMatch(other -> other.isOnline && other.items.containsKey(id));
      set(peer, null, id, Type.REQUEST, isAsked ? now + wait(1) : now);
    }
  }

  /** Cancels the requests for a message to all peers. */
  void forgetRequests(Digest id) {
    peers.keySet().forEach(peer -> forgetRequest(peer, id));
  }

  /** Cancels all requests to a peer. */
  void forgetRequests(PeerId peer) {
    List.copyOf(peer(peer).items.keySet()).forEach(id -> forgetRequest(peer, id));
  }

  /** Cancels the request for a message to a peer. */
  void forgetRequest(PeerId peer, Digest id) {
    removeIf(peer, id, Type.REQUEST::equals);
  }

  /**
   * Records that a message has arrived. Every peer from which the message was requested already has
   * it, and is sent an acknowledgement.
   */
  void arrived(Digest id) {
    peers.forEach(
        (peer, at) -> {
          if (at.items.containsKey(id)) {
            shared(peer, id);
          }
        });
  }

  /**
   * Handles a peer's offer of a message that is already stored. The peer is sent an
   * acknowledgement, unless this peer has already offered the same message, because an offer also
   * proves possession.
   *
   * @return true if the message was queued for the peer
   */
  boolean offeredHeld(PeerId peer, Digest id) {
    Item item = peer(peer).items.get(id);
    return item != null && item.type != Type.REQUEST && item.tries > 0
        ? acknowledged(peer, id)
        : shared(peer, id);
  }

  /**
   * Records that a peer has a local message, and queues an acknowledgement. The local message is
   * durable at the latest with the next commit.
   *
   * @return true if the message was queued for the peer
   */
  boolean shared(PeerId peer, Digest id) {
    peer(peer).acks.add(id);
    forgetRequest(peer, id);
    return acknowledged(peer, id);
  }

  /**
   * Returns true if an acknowledgement of a message is queued for a peer, which implies that the
   * peer has the message.
   */
  boolean isAcknowledging(PeerId peer, Digest id) {
    return peer(peer).acks.contains(id);
  }

  /**
   * Handles a peer's acknowledgement of a message. A pending request to the peer for that message
   * remains.
   *
   * @return true if the message was queued for the peer
   */
  boolean acknowledged(PeerId peer, Digest id) {
    return removeIf(peer, id, type -> type != Type.REQUEST);
  }

  /** Queues an ephemeral message for a peer if the peer is online. */
  void giveOnce(PeerId peer, byte[] message) {
    Peer at = peer(peer);
    if (at.isOnline) {
      at.ephemeral.add(message);
      if (at.ephemeral.size() > EPHEMERAL_MAX) {
        at.ephemeral.remove();
      }
    }
  }

  /**
   * Records that a peer has connected. All of its records become due, and messages that were sent
   * on an earlier connection are offered first.
   */
  void online(PeerId peer, long now) {
    Peer at = peer(peer);
    at.isOnline = true;
    at.queue.clear();
    for (Item item : at.items.values()) {
      item.due = now;
      item.wasSent |= item.tries > 0;
      item.tries = 0;
      at.queue.add(item);
    }
  }

  /**
   * Records that a peer has disconnected. Its queued acknowledgements are dropped, and are queued
   * again when the peer retransmits the messages.
   */
  void offline(PeerId peer) {
    Peer at = peer(peer);
    at.isOnline = false;
    at.acks.clear();
    at.ephemeral.clear();
    if (at.items.isEmpty()) {
      peers.remove(peer); // it may have been a non-member
    }
  }

  /** Removes the messages of a group from the queue of a peer. */
  void forget(PeerId peer, Digest group) {
    List<Digest> given =
        peer(peer).items.values().stream()
            .filter(item -> group.equals(item.group))
            .map(item -> item.id)
            .toList();
    given.forEach(id -> acknowledged(peer, id));
  }

  /** Returns the messages of a group that peers have not acknowledged, oldest first. */
  Map<Digest, Set<PeerId>> unacknowledged(Digest group) {
    Map<Item, PeerId> found = new TreeMap<>(Comparator.comparingLong(item -> item.place));
    peers.forEach(
        (peer, at) ->
            at.items.values().stream()
                .filter(item -> group.equals(item.group))
                .forEach(item -> found.put(item, peer)));
    Map<Digest, Set<PeerId>> missing = new LinkedHashMap<>();
    found.forEach(
        (item, peer) -> missing.computeIfAbsent(item.id, any -> new LinkedHashSet<>()).add(peer));
    return missing;
  }

  /**
   * Returns the time at which the next payload for a peer is due. Returns empty if nothing is
   * queued or the peer is offline.
   */
  OptionalLong due(PeerId peer) {
    Peer at = peer(peer);
    if (!at.isOnline || (at.queue.isEmpty() && at.acks.isEmpty() && at.ephemeral.isEmpty())) {
      return OptionalLong.empty();
    }
    boolean isNow = !at.acks.isEmpty() || !at.ephemeral.isEmpty();
    return OptionalLong.of(isNow ? Long.MIN_VALUE : at.queue.first().due);
  }

  /**
   * Builds a payload from the items that are due for a peer, as many as fit.
   *
   * @param bytesMax the maximum length of the payload; always large enough for a single message
   * @param messages returns the encoding of a stored message
   */
  Payload next(PeerId peer, long now, int bytesMax, Function<Digest, byte[]> messages) {
    Peer at = peer(peer);
    Payload payload = new Payload();
    int room = bytesMax;
    for (var acks = at.acks.iterator(); acks.hasNext() && room >= Payload.ID_BYTES; ) {
      payload.acks().add(acks.next());
      acks.remove();
      room -= Payload.ID_BYTES;
    }
    while (!at.ephemeral.isEmpty() && Payload.messageBytes(at.ephemeral.element()) <= room) {
      byte[] message = at.ephemeral.remove();
      payload.messages().add(message);
      room -= Payload.messageBytes(message);
    }
    while (at.isOnline && !at.queue.isEmpty() && at.queue.first().due <= now) {
      Item item = at.queue.first();
      byte[] message = item.isWhole() ? messages.apply(item.id) : new byte[0];
      int size = item.isWhole() ? Payload.messageBytes(message) : Payload.ID_BYTES;
      if (size > room) {
        break;
      }
      room -= size;
      if (item.isWhole()) {
        payload.messages().add(message);
      } else {
        (item.type == Type.REQUEST ? payload.requests() : payload.offers()).add(item.id);
      }
      at.queue.remove(item);
      item.tries++;
      item.due = now + wait(item.tries);
      at.queue.add(item);
    }
    return payload;
  }

  private long wait(int tries) {
    long millis = Math.min(WAIT_MILLIS_MAX, FIRST_WAIT_MILLIS << Math.min(tries - 1, 16));
    return (long) (millis * (0.5 + Chance.of(entropy)));
  }

  private void set(PeerId peer, @Nullable Digest group, Digest id, Type type, long due) {
    Peer at = peer(peer);
    Item before = at.items.get(id);
    long place = before == null ? places++ : before.place;
    if (before != null) {
      at.remove(before);
    }
    Item item = new Item(id, place, group, type);
    item.due = due;
    at.add(item);
    if (before == null || before.type != type) {
      rows.put(INDEX, key(peer, id), item.value());
    }
  }

  private boolean removeIf(PeerId peer, Digest id, Predicate<Type> isOver) {
    Peer at = peer(peer);
    Item item = at.items.get(id);
    if (item == null || !isOver.test(item.type)) {
      return false;
    }
    at.remove(item);
    rows.delete(INDEX, key(peer, id));
    return true;
  }

  private static byte[] key(PeerId peer, Digest id) {
    return Rows.key(peer.key().bytes(), id.bytes());
  }
}
