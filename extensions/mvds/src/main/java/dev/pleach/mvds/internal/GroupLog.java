package dev.pleach.mvds.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.internal.Backports;
import dev.pleach.mvds.Order;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;

/**
 * Stores the messages of one group in delivery order, numbered from 1, and tracks the messages that
 * are waiting for a parent. Not thread-safe.
 */
final class GroupLog {
  /**
   * The maximum number of parents of a local message. The remaining heads become parents of the
   * next message.
   */
  static final int PARENTS_MAX = 64;

  /**
   * The time that a message waits for its parents, in milliseconds. The wait is limited because the
   * only peer that has a parent may never return.
   */
  static final long PARENT_TIMEOUT_MILLIS = 24 * 3_600_000L;

  static final String STATES = "mvds/group/";
  static final String LOG = "mvds-log";
  private static final String HEAD = "mvds-head";
  private static final String GAP = "mvds-gap";

  private final Digest id;
  private final RowBuffer rows;
  private final MessageTable messages;
  private Set<PeerId> members = new TreeSet<>();
  private Order order = Order.CAUSAL;
  private long nextNumber = 1;
  private final Set<Digest> heads = new LinkedHashSet<>();

  /** Maps each missing parent to the stored messages that reference it. */
  private final Map<Digest, Set<Digest>> children = new HashMap<>();

  /** The stored messages that reference a missing parent. */
  private final Map<Digest, Gap> gaps = new HashMap<>();

  private record Gap(long sinceMillis, Set<Digest> missing) {}

  /** Loads the group's log from the store. The store may contain nothing for the group. */
  GroupLog(Digest id, RowBuffer rows, MessageTable messages) {
    this.id = id;
    this.rows = rows;
    this.messages = messages;
    rows.last(LOG, id.bytes(), RowBuffer.number(-1))
        .ifPresent(key -> nextNumber = 1 + ByteBuffer.wrap(key).getLong(32));
    rows.scan(HEAD, id.bytes(), (key, _) -> heads.add(digest(key, 1)));
    rows.scan(
        GAP,
        id.bytes(),
        (key, value) ->
            recordMissingParent(digest(key, 1), digest(key, 2), ByteBuffer.wrap(value).getLong()));
  }

  private static Digest digest(byte[] key, int part) {
    return Digest.of(Arrays.copyOfRange(key, 32 * part, 32 * part + 32));
  }

  /** Reads the order, stored as its enum ordinal, and the members from a state record. */
  void readMembership(byte[] state) {
    order = Order.values()[state[0]];
    members = new TreeSet<>();
    for (int at = 1; at < state.length; at += 32) {
      members.add(new PeerId(PublicKey.of(Arrays.copyOfRange(state, at, at + 32))));
    }
  }

  Set<PeerId> members() {
    return members;
  }

  Order order() {
    return order;
  }

  /** Replaces the members and the order. The change becomes durable with the next commit. */
  void setMembership(Set<PeerId> others, Order newOrder) {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    state.write(newOrder.ordinal());
    others.forEach(member -> Backports.writeBytes(state, member.key().bytes()));
    rows.put(StateRecord.put(STATES + id.hex(), state.toByteArray()));
    members = new TreeSet<>(others);
    order = newOrder;
    if (order == Order.ARRIVAL) {
      List.copyOf(gaps.keySet()).forEach(this::append);
    }
  }

  /** Returns the parents for a new message, which are the messages without a child. */
  List<Digest> parents() {
    return heads.stream().limit(PARENTS_MAX).toList();
  }

  /**
   * Adds a message that was not stored before.
   *
   * @return the parents that are not in the log
   */
  List<Digest> add(Digest message, WireMessage content, PeerId sender, byte[] bytes, long now) {
    messages.put(message, new MessageTable.StoredMessage(0, sender, bytes));
    List<Digest> missing =
        content.parents().stream()
            .filter(parent -> messages.find(parent).filter(at -> at.number() > 0).isEmpty())
            .toList();
    for (Digest parent : missing) {
      recordMissingParent(parent, message, now);
      rows.put(GAP, gapKey(parent, message), RowBuffer.number(now));
    }
    if (order == Order.ARRIVAL || missing.isEmpty()) {
      append(message);
    }
    return missing;
  }

  private void recordMissingParent(Digest parent, Digest child, long sinceMillis) {
    children.computeIfAbsent(parent, _ -> new LinkedHashSet<>()).add(child);
    gaps.computeIfAbsent(child, _ -> new Gap(sinceMillis, new LinkedHashSet<>()))
        .missing()
        .add(parent);
  }

  /**
   * Assigns the next log number to a message, and then to the messages that were waiting only for
   * that message.
   */
  private void append(Digest first) {
    Queue<Digest> ready = new ArrayDeque<>(List.of(first));
    while (!ready.isEmpty()) {
      Digest message = ready.remove();
      MessageTable.StoredMessage stored = messages.get(message);
      if (stored.number() == 0) {
        messages.put(message, stored.withNumber(nextNumber));
        rows.put(LOG, RowBuffer.key(id.bytes(), RowBuffer.number(nextNumber)), message.bytes());
        nextNumber++;
        updateHeads(message, stored.message());
      }
      for (Digest child : List.copyOf(children.getOrDefault(message, Set.of()))) {
        if (resolveParent(message, child)) {
          ready.add(child);
        }
      }
    }
  }

  /**
   * Updates the heads. Only a signed message can become a parent, because unsigned messages are not
   * forwarded to peers that lack them.
   */
  private void updateHeads(Digest message, WireMessage content) {
    for (Digest parent : content.parents()) {
      if (heads.remove(parent)) {
        rows.delete(HEAD, RowBuffer.key(id.bytes(), parent.bytes()));
      }
    }
    if (content.author().isPresent() && !children.containsKey(message)) {
      heads.add(message);
      rows.put(HEAD, RowBuffer.key(id.bytes(), message.bytes()), new byte[0]);
    }
  }

  /**
   * Removes a parent that has arrived or timed out from the missing parents of a child. Returns
   * true if the child has no other missing parent.
   */
  private boolean resolveParent(Digest parent, Digest child) {
    rows.delete(GAP, gapKey(parent, child));
    Set<Digest> waitingChildren = children.getOrDefault(parent, new LinkedHashSet<>());
    waitingChildren.remove(child);
    if (waitingChildren.isEmpty()) {
      children.remove(parent);
    }
    Gap gap = gaps.get(child);
    if (gap == null) {
      return false;
    }
    gap.missing().remove(parent);
    if (gap.missing().isEmpty()) {
      gaps.remove(child);
      return true;
    }
    return false;
  }

  private byte[] gapKey(Digest parent, Digest child) {
    return RowBuffer.key(id.bytes(), parent.bytes(), child.bytes());
  }

  /**
   * Returns the earliest time at which a message stops waiting for its parents, on the same clock
   * as {@link #add}.
   */
  OptionalLong nextParentTimeout() {
    return gaps.values().stream().mapToLong(gap -> gap.sinceMillis() + PARENT_TIMEOUT_MILLIS).min();
  }

  /**
   * Appends the messages whose missing parents have not arrived in time.
   *
   * @return the parents that timed out
   */
  List<Digest> expireMissingParents(long now) {
    List<Digest> expired = new ArrayList<>();
    for (Map.Entry<Digest, Gap> waiting : List.copyOf(gaps.entrySet())) {
      if (waiting.getValue().sinceMillis() + PARENT_TIMEOUT_MILLIS <= now) {
        List<Digest> missing = List.copyOf(waiting.getValue().missing());
        missing.forEach(parent -> resolveParent(parent, waiting.getKey()));
        expired.addAll(missing);
        append(waiting.getKey());
      }
    }
    return expired;
  }

  /** Returns all stored messages. The messages that are waiting for a parent come last. */
  List<Digest> all() {
    Set<Digest> ids = new LinkedHashSet<>();
    rows.scan(LOG, id.bytes(), (_, value) -> ids.add(Digest.of(value)));
    ids.addAll(gaps.keySet());
    return List.copyOf(ids);
  }

  /** Deletes all stored data of the group. */
  void delete() {
    for (Digest message : all()) {
      messages.delete(message);
    }
    for (String index : List.of(LOG, HEAD, GAP)) {
      rows.scan(index, id.bytes(), (key, _) -> rows.delete(index, key));
    }
    rows.put(StateRecord.delete(STATES + id.hex()));
  }
}
