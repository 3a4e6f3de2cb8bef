package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a log says of the keys of collections, if there are any: who was given which. And, in every
 * database, whether the current content key is older than a decision. Immutable.
 *
 * @param isUsed false if the database seals everything under the content key itself
 * @param shares the latest share; those before follow
 * @param decisions those that no other decision was made in sight of
 * @param isKeyOutdated whether the current content key was made without sight of some decision:
 *     whoever has not heard of that may still share it with somebody who has lost the right
 */
record CollectionKeys(
    boolean isUsed, @Nullable Shares shares, List<PlacedEntry> decisions, boolean isKeyOutdated) {
  static final CollectionKeys UNUSED = new CollectionKeys(false, null, List.of(), false);
  static final CollectionKeys BEGUN = new CollectionKeys(true, null, List.of(), false);

  record Shares(Entry.Share latest, @Nullable Shares before) {}

  /** A device or invite of a limited reader, and the ids of the keys of a collection it lacks. */
  record Lack(DeviceRow reader, ScopeId scope, Set<Integer> keys) {}

  private record Holder(long name, ScopeId scope) {}

  CollectionKeys with(Entry.Share share) {
    return new CollectionKeys(isUsed, new Shares(share, shares), decisions, isKeyOutdated);
  }

  CollectionKeys withDecision(PlacedEntry decision, PriorEntries past) {
    boolean readsOn =
        decision.entry() instanceof Entry.Decide decide
            && decide.role().filter(Role::mayRead).isPresent();
    if (readsOn && !isUsed) { // where all read the same, it takes nothing from anybody
      return this;
    }
    List<PlacedEntry> latest = new ArrayList<>(decisions);
    latest.removeIf(earlier -> past.isBefore(earlier, decision));
    latest.add(decision);
    return new CollectionKeys(isUsed, shares, List.copyOf(latest), true);
  }

  CollectionKeys withNewKey(PlacedEntry key, PriorEntries past) {
    boolean isOutdated = !decisions.stream().allMatch(decision -> past.isBefore(decision, key));
    return new CollectionKeys(isUsed, shares, decisions, isOutdated);
  }

  /**
   * Returns what limited readers lack: each is due all keys of each of its collections.
   *
   * @param keys the ids of all content keys
   */
  List<Lack> lacks(List<DeviceRow> readers, SharedMap<Cid, MemberRow> members, Set<Integer> keys) {
    Map<Holder, Set<Integer>> lacking = new HashMap<>();
    List<Lack> all = new ArrayList<>();
    for (DeviceRow reader : readers) {
      for (ScopeId scope : Objects.requireNonNull(members.get(reader.member())).only()) {
        Holder holder = new Holder(AgreementKey.nameOf(reader.point()), scope);
        all.add(
            new Lack(reader, scope, lacking.computeIfAbsent(holder, any -> new TreeSet<>(keys))));
      }
    }
    for (Shares next = shares; next != null; next = next.before) {
      Entry.Share share = next.latest;
      for (long name : share.handed().recipients()) {
        Set<Integer> ids = lacking.get(new Holder(name, share.scope()));
        if (ids != null) {
          share.keys().forEach(key -> ids.remove(key.id()));
        }
      }
    }
    all.removeIf(lack -> lack.keys().isEmpty());
    return all;
  }
}
