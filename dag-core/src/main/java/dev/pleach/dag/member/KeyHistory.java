package dev.pleach.dag.member;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The content keys that the log names: which one writers use, who has been handed it, and which
 * former keys can be had from which. Immutable.
 */
final class KeyHistory {
  static final KeyHistory EMPTY = new KeyHistory(SharedMap.empty(), OptionalInt.empty(), null);

  private final SharedMap<Integer, Known> keys;

  private final OptionalInt current;
  private final @Nullable Handing handings;

  /** A key, and the former keys that are sealed under it. */
  private record Known(int id, Set<Integer> former) {}

  /** The current key was handed to some; what was before follows. */
  private record Handing(long[] names, @Nullable Handing before) {}

  private KeyHistory(
      SharedMap<Integer, Known> keys, OptionalInt current, @Nullable Handing handings) {
    this.keys = keys;
    this.current = current;
    this.handings = handings;
  }

  /**
   * Returns the history with one more entry that hands a key over. A key that was not known is the
   * one that writers use from there on.
   *
   * @param giver the name of the device that wrote the entry, and has the key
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

  /** Returns the names of all who were handed the current key. */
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

  /** Returns the keys that who has the current one cannot have. */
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
