package dev.pleach.mvds.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.internal.ExponentialBackoff;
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

  private final RowBuffer rows;
  private final Entropy entropy;
  private final Map<PeerId, PeerState> peers = new TreeMap<>();
  private long nextPosition;

  /** Loads the records from the store. */
  SyncState(RowBuffer rows, Entropy entropy) {
    this.rows = rows;
    this.entropy = entropy;
    rows.scan(
        INDEX,
        new byte[0],
        (key, value) -> {
          SyncRecord item = SyncRecord.read(Arrays.copyOfRange(key, 32, 64), value);
          peer(new PeerId(PublicKey.of(Arrays.copyOf(key, 32)))).add(item);
          nextPosition = Math.max(nextPosition, item.position + 1);
        });
  }

  private static final class SyncRecord {
    /** The send order: by due time, and then in the order in which the records were created. */
    static final Comparator<SyncRecord> ORDER =
        Comparator.<SyncRecord>comparingLong(item -> item.due)
            .thenComparingLong(item -> item.position);

    final Digest id;
    final long position;
    final @Nullable Digest group;
    Type type;
    long due;

    /** The number of times that this record was sent on the current connection. */
    int sendCount;

    /** True if the message was sent on an earlier connection, so the peer may already have it. */
    boolean wasSent;

    SyncRecord(Digest id, long position, @Nullable Digest group, Type type) {
      this.id = id;
      this.position = position;
      this.group = group;
      this.type = type;
    }

    static SyncRecord read(byte[] id, byte[] value) {
      ByteBuffer in = ByteBuffer.wrap(value);
      Type type = Type.values()[in.get()];
      long position = in.getLong();
      byte[] group = new byte[in.remaining()];
      in.get(group);
      return new SyncRecord(
          Digest.of(id), position, group.length == 0 ? null : Digest.of(group), type);
    }

    byte[] value() {
      byte[] groupBytes = group == null ? new byte[0] : group.bytes();
      return RowBuffer.key(
          new byte[] {(byte) type.ordinal()}, RowBuffer.number(position), groupBytes);
    }

    /**
     * Returns true if the next attempt sends the full message. Every second attempt for an
     * unacknowledged message sends only an offer, because the peer may already have the message.
     */
    boolean sendsFullMessage() {
      return type == Type.MESSAGE && sendCount % 2 == (wasSent ? 1 : 0);
    }
  }

  private static final class PeerState {
    final Map<Digest, SyncRecord> items = new HashMap<>();
    final TreeSet<SyncRecord> queue = new TreeSet<>(SyncRecord.ORDER);
    final Set<Digest> acks = new LinkedHashSet<>();
    final Queue<byte[]> ephemeral = new ArrayDeque<>();
    boolean isOnline;
    int requests;

    void add(SyncRecord item) {
      items.put(item.id, item);
      queue.add(item);
      requests += item.type == Type.REQUEST ? 1 : 0;
    }

    void remove(SyncRecord item) {
      items.remove(item.id);
      queue.remove(item);
      requests -= item.type == Type.REQUEST ? 1 : 0;
    }
  }

  private PeerState peer(PeerId id) {
    return peers.computeIfAbsent(id, _ -> new PeerState());
  }

  boolean isOnline(PeerId peer) {
    return peer(peer).isOnline;
  }

  /** Returns the type of the record for a peer and a message, or empty if there is no record. */
  Optional<Type> record(PeerId peer, Digest id) {
    return Optional.ofNullable(peer(peer).items.get(id)).map(item -> item.type);
  }

  /** Queues a stored message for a peer, either in full or as an offer. */
  void enqueue(PeerId peer, Digest group, Digest id, Type type, long now) {
    set(peer, group, id, type, now);
  }

  /**
   * Queues a request for a missing message that a peer has offered or referenced as a parent. If
   * several peers have the message, the requests are sent to one peer after another.
   */
  void onOfferOfMissing(PeerId peer, Digest id, long now) {
    if (record(peer, id).isEmpty() && peer(peer).requests < REQUESTS_MAX) {
      boolean isAlreadyRequested =
          peers.values().stream().anyMatch(other -> other.isOnline && other.items.containsKey(id));
      set(peer, null, id, Type.REQUEST, isAlreadyRequested ? now + retryDelayMillis(1) : now);
    }
  }

  /** Cancels the requests for a message to all peers. */
  void cancelRequests(Digest id) {
    peers.keySet().forEach(peer -> cancelRequest(peer, id));
  }

  /** Cancels all requests to a peer. */
  void cancelRequests(PeerId peer) {
    List.copyOf(peer(peer).items.keySet()).forEach(id -> cancelRequest(peer, id));
  }

  /** Cancels the request for a message to a peer. */
  void cancelRequest(PeerId peer, Digest id) {
    removeIf(peer, id, Type.REQUEST::equals);
  }

  /**
   * Records that a message has arrived. Every peer from which the message was requested already has
   * it, and is sent an acknowledgement.
   */
  void onMessageArrived(Digest id) {
    peers.forEach(
        (peer, peerState) -> {
          if (peerState.items.containsKey(id)) {
            confirmPeerHas(peer, id);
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
  boolean onOfferOfStored(PeerId peer, Digest id) {
    SyncRecord item = peer(peer).items.get(id);
    return item != null && item.type != Type.REQUEST && item.sendCount > 0
        ? onAcknowledged(peer, id)
        : confirmPeerHas(peer, id);
  }

  /**
   * Records that a peer has a local message, and queues an acknowledgement. The local message is
   * durable at the latest with the next commit.
   *
   * @return true if the message was queued for the peer
   */
  boolean confirmPeerHas(PeerId peer, Digest id) {
    peer(peer).acks.add(id);
    cancelRequest(peer, id);
    return onAcknowledged(peer, id);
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
  boolean onAcknowledged(PeerId peer, Digest id) {
    return removeIf(peer, id, type -> type != Type.REQUEST);
  }

  /** Queues an ephemeral message for a peer if the peer is online. */
  void enqueueEphemeral(PeerId peer, byte[] message) {
    PeerState peerState = peer(peer);
    if (peerState.isOnline) {
      peerState.ephemeral.add(message);
      if (peerState.ephemeral.size() > EPHEMERAL_MAX) {
        peerState.ephemeral.remove();
      }
    }
  }

  /**
   * Records that a peer has connected. All of its records become due, and messages that were sent
   * on an earlier connection are offered first.
   */
  void online(PeerId peer, long now) {
    PeerState peerState = peer(peer);
    peerState.isOnline = true;
    peerState.queue.clear();
    for (SyncRecord item : peerState.items.values()) {
      item.due = now;
      item.wasSent |= item.sendCount > 0;
      item.sendCount = 0;
      peerState.queue.add(item);
    }
  }

  /**
   * Records that a peer has disconnected. Its queued acknowledgements are dropped, and are queued
   * again when the peer retransmits the messages.
   */
  void offline(PeerId peer) {
    PeerState peerState = peer(peer);
    peerState.isOnline = false;
    peerState.acks.clear();
    peerState.ephemeral.clear();
    if (peerState.items.isEmpty()) {
      peers.remove(peer); // it may have been a non-member
    }
  }

  /** Removes the messages of a group from the queue of a peer. */
  void removeGroupRecords(PeerId peer, Digest group) {
    List<Digest> queued =
        peer(peer).items.values().stream()
            .filter(item -> group.equals(item.group))
            .map(item -> item.id)
            .toList();
    queued.forEach(id -> onAcknowledged(peer, id));
  }

  /** Returns the messages of a group that peers have not acknowledged, oldest first. */
  Map<Digest, Set<PeerId>> unacknowledged(Digest group) {
    Map<SyncRecord, PeerId> found = new TreeMap<>(Comparator.comparingLong(item -> item.position));
    peers.forEach(
        (peer, peerState) ->
            peerState.items.values().stream()
                .filter(item -> group.equals(item.group))
                .forEach(item -> found.put(item, peer)));
    Map<Digest, Set<PeerId>> missing = new LinkedHashMap<>();
    found.forEach(
        (item, peer) -> missing.computeIfAbsent(item.id, _ -> new LinkedHashSet<>()).add(peer));
    return missing;
  }

  /**
   * Returns the time at which the next payload for a peer is due. Returns empty if nothing is
   * queued or the peer is offline.
   */
  OptionalLong due(PeerId peer) {
    PeerState peerState = peer(peer);
    if (!peerState.isOnline
        || (peerState.queue.isEmpty()
            && peerState.acks.isEmpty()
            && peerState.ephemeral.isEmpty())) {
      return OptionalLong.empty();
    }
    boolean isNow = !peerState.acks.isEmpty() || !peerState.ephemeral.isEmpty();
    return OptionalLong.of(isNow ? Long.MIN_VALUE : peerState.queue.first().due);
  }

  /**
   * Builds a payload from the items that are due for a peer, as many as fit.
   *
   * @param bytesMax the maximum length of the payload; always large enough for a single message
   * @param messages returns the encoding of a stored message
   */
  Payload next(PeerId peer, long now, int bytesMax, Function<Digest, byte[]> messages) {
    PeerState peerState = peer(peer);
    Payload payload = new Payload();
    int bytesLeft = bytesMax;
    for (var acks = peerState.acks.iterator(); acks.hasNext() && bytesLeft >= Payload.ID_BYTES; ) {
      payload.acks().add(acks.next());
      acks.remove();
      bytesLeft -= Payload.ID_BYTES;
    }
    while (!peerState.ephemeral.isEmpty()
        && Payload.messageBytes(peerState.ephemeral.element()) <= bytesLeft) {
      byte[] message = peerState.ephemeral.remove();
      payload.messages().add(message);
      bytesLeft -= Payload.messageBytes(message);
    }
    while (peerState.isOnline && !peerState.queue.isEmpty() && peerState.queue.first().due <= now) {
      SyncRecord item = peerState.queue.first();
      byte[] message = item.sendsFullMessage() ? messages.apply(item.id) : new byte[0];
      int size = item.sendsFullMessage() ? Payload.messageBytes(message) : Payload.ID_BYTES;
      if (size > bytesLeft) {
        break;
      }
      bytesLeft -= size;
      if (item.sendsFullMessage()) {
        payload.messages().add(message);
      } else {
        (item.type == Type.REQUEST ? payload.requests() : payload.offers()).add(item.id);
      }
      peerState.queue.remove(item);
      item.sendCount++;
      item.due = now + retryDelayMillis(item.sendCount);
      peerState.queue.add(item);
    }
    return payload;
  }

  private long retryDelayMillis(int sendCount) {
    long millis = ExponentialBackoff.delay(FIRST_WAIT_MILLIS, sendCount - 1, WAIT_MILLIS_MAX);
    return (long) (millis * (0.5 + RandomFractions.next(entropy)));
  }

  private void set(PeerId peer, @Nullable Digest group, Digest id, Type type, long due) {
    PeerState peerState = peer(peer);
    SyncRecord before = peerState.items.get(id);
    long position = before == null ? nextPosition++ : before.position;
    if (before != null) {
      peerState.remove(before);
    }
    SyncRecord item = new SyncRecord(id, position, group, type);
    item.due = due;
    peerState.add(item);
    if (before == null || before.type != type) {
      rows.put(INDEX, key(peer, id), item.value());
    }
  }

  private boolean removeIf(PeerId peer, Digest id, Predicate<Type> shouldRemove) {
    PeerState peerState = peer(peer);
    SyncRecord item = peerState.items.get(id);
    if (item == null || !shouldRemove.test(item.type)) {
      return false;
    }
    peerState.remove(item);
    rows.delete(INDEX, key(peer, id));
    return true;
  }

  private static byte[] key(PeerId peer, Digest id) {
    return RowBuffer.key(peer.key().bytes(), id.bytes());
  }
}
