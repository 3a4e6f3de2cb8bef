package dev.pleach.dag.member.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the content keys of a member log: which key writers use, which recipients have received
 * that key, and which former keys can be decrypted with which key. Immutable.
 */
final class KeyHistory {
  static final KeyHistory EMPTY =
      new KeyHistory(PersistentHashMap.empty(), OptionalInt.empty(), null, true);

  private final PersistentHashMap<Integer, KeyInfo> keys;

  private final OptionalInt current;
  private final @Nullable Distribution distributions;

  /**
   * True if the current key is known to decrypt all other keys. {@link #unreachableKeys} may set
   * the field later, and threads that race compute the same value.
   */
  private boolean isLinked;

  /** A key id, with the ids of the former keys that are encrypted under that key. */
  private record KeyInfo(int id, Set<Integer> former) {}

  /** A linked list of the groups of recipients that received the current key, latest first. */
  private record Distribution(long[] recipientIds, @Nullable Distribution previous) {}

  private KeyHistory(
      PersistentHashMap<Integer, KeyInfo> keys,
      OptionalInt current,
      @Nullable Distribution distributions,
      boolean isLinked) {
    this.isLinked = isLinked;
    this.keys = keys;
    this.current = current;
    this.distributions = distributions;
  }

  /**
   * Returns the history after one more entry that contains a wrapped key. A key that was unknown
   * before becomes the key that writers use.
   *
   * @param senderId the recipient id of the device that wrote the entry, which also has the key
   */
  KeyHistory with(WrappedKey wrappedKey, long senderId, Set<Integer> formerKeyIds) {
    if (wrappedKey.isNone()) {
      return this;
    }
    int id = wrappedKey.id();
    KeyInfo known = keys.get(id);
    PersistentHashMap<Integer, KeyInfo> more = keys;
    if (known == null || !known.former.containsAll(formerKeyIds)) {
      Set<Integer> all = new HashSet<>(formerKeyIds);
      all.addAll(known == null ? Set.of() : known.former);
      more = keys.put(id, new KeyInfo(id, Set.copyOf(all)));
    }
    if (known != null && !current.equals(OptionalInt.of(id))) {
      return new KeyHistory(more, current, distributions, isLinked);
    }
    Distribution previous = known == null ? null : distributions;
    Distribution ofSender = new Distribution(new long[] {senderId}, previous);
    boolean keepsKeys =
        known != null || current.isEmpty() || formerKeyIds.contains(current.getAsInt());
    return new KeyHistory(
        more,
        OptionalInt.of(id),
        new Distribution(wrappedKey.recipients(), ofSender),
        isLinked && keepsKeys);
  }

  boolean contains(int id) {
    return keys.containsKey(id);
  }

  OptionalInt current() {
    return current;
  }

  /** Returns the recipient ids of all devices and invites that received the current key. */
  Set<Long> holders() {
    return recipientsOf(distributions);
  }

  private static Set<Long> recipientsOf(@Nullable Distribution latest) {
    Set<Long> recipientIds = new HashSet<>();
    for (Distribution distribution = latest;
        distribution != null;
        distribution = distribution.previous) {
      for (long recipientId : distribution.recipientIds) {
        recipientIds.add(recipientId);
      }
    }
    return recipientIds;
  }

  /** Returns the holders of the current key that the entry which introduced the key names. */
  Set<Long> firstHolders() {
    Distribution first = distributions;
    while (first != null && first.previous != null && first.previous.previous != null) {
      first = first.previous;
    }
    return recipientsOf(first);
  }

  Set<Integer> all() {
    return addedSince(EMPTY);
  }

  /** Returns the ids of the keys that another history lacks. */
  Set<Integer> addedSince(KeyHistory other) {
    Set<Integer> ids = new HashSet<>();
    keys.forEachChange(other.keys, (id, _) -> ids.add(id));
    ids.removeIf(other::contains);
    return ids;
  }

  /**
   * Returns the ids of the keys that cannot be decrypted, directly or indirectly, with the current
   * key.
   */
  Set<Integer> unreachableKeys() {
    if (isLinked) {
      return Set.of();
    }
    Set<Integer> unreachable = all();
    Deque<Integer> pending = new ArrayDeque<>();
    current.ifPresent(pending::push);
    while (!pending.isEmpty()) {
      int next = pending.pop();
      KeyInfo known = keys.get(next);
      if (unreachable.remove(next) && known != null) {
        pending.addAll(known.former);
      }
    }
    isLinked = unreachable.isEmpty();
    return unreachable;
  }
}
