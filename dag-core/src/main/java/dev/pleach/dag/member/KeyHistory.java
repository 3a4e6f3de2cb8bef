package dev.pleach.dag.member;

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
  static final KeyHistory EMPTY = new KeyHistory(SharedMap.empty(), OptionalInt.empty(), null);

  private final SharedMap<Integer, Known> keys;

  private final OptionalInt current;
  private final @Nullable Handing handings;

  /** A key id, with the ids of the former keys that are encrypted under that key. */
  private record Known(int id, Set<Integer> former) {}

  /** A linked list of the groups of recipients that received the current key, latest first. */
  private record Handing(long[] names, @Nullable Handing before) {}

  private KeyHistory(
      SharedMap<Integer, Known> keys, OptionalInt current, @Nullable Handing handings) {
    this.keys = keys;
    this.current = current;
    this.handings = handings;
  }

  /**
   * Returns the history after one more entry that contains a wrapped key. A key that was unknown
   * before becomes the key that writers use.
   *
   * @param giver the recipient id of the device that wrote the entry, which also has the key
   */
  KeyHistory with(HandedKey handed, long giver, Set<Integer> sealedUnderIt) {
    if (handed.isNone()) {
      return this;
    }
    int id = handed.id();
    Known known = keys.get(id);
    SharedMap<Integer, Known> more = keys;
    if (known == null || !known.former.containsAll(sealedUnderIt)) {
      Set<Integer> all = new HashSet<>(sealedUnderIt);
      all.addAll(known == null ? Set.of() : known.former);
      more = keys.put(id, new Known(id, Set.copyOf(all)));
    }
    if (known != null && !current.equals(OptionalInt.of(id))) {
      return new KeyHistory(more, current, handings);
    }
    Handing before = known == null ? null : handings;
    Handing byGiver = new Handing(new long[] {giver}, before);
    return new KeyHistory(more, OptionalInt.of(id), new Handing(handed.recipients(), byGiver));
  }

  boolean knows(int id) {
    return keys.has(id);
  }

  OptionalInt current() {
    return current;
  }

  /** Returns the recipient ids of all devices and invites that received the current key. */
  Set<Long> holders() {
    Set<Long> names = new HashSet<>();
    for (Handing handing = handings; handing != null; handing = handing.before) {
      for (long name : handing.names) {
        names.add(name);
      }
    }
    return names;
  }

  Set<Integer> all() {
    Set<Integer> all = new HashSet<>();
    keys.forEach(known -> all.add(known.id));
    return all;
  }

  /**
   * Returns the ids of the keys that cannot be decrypted, directly or indirectly, with the current
   * key.
   */
  Set<Integer> apart() {
    Set<Integer> apart = all();
    Deque<Integer> open = new ArrayDeque<>();
    current.ifPresent(open::push);
    while (!open.isEmpty()) {
      int next = open.pop();
      Known known = keys.get(next);
      if (apart.remove(next) && known != null) {
        open.addAll(known.former);
      }
    }
    return apart;
  }
}
