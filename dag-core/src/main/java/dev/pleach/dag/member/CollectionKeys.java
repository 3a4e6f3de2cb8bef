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
 * The state of per-collection keys in a member log: which keys were shared with which recipients.
 * In every database, this record also tracks whether the current content key predates a permission
 * change. Immutable.
 *
 * @param isUsed false if the database encrypts everything directly with the content key
 * @param shares a linked list of the share entries, latest first
 * @param decisions the permission changes that are not an ancestor of another permission change
 * @param isKeyOutdated whether some permission change is not an ancestor of the entry that created
 *     the current content key. A device that has not received that change may still share the key
 *     with a member who has lost access.
 */
record CollectionKeys(
    boolean isUsed, @Nullable Shares shares, List<PlacedEntry> decisions, boolean isKeyOutdated) {
  static final CollectionKeys UNUSED = new CollectionKeys(false, null, List.of(), false);
  static final CollectionKeys BEGUN = new CollectionKeys(true, null, List.of(), false);

  record Shares(Entry.Share latest, @Nullable Shares before) {}

  /**
   * A device or invite of a limited reader, with the ids of the keys that it is missing for one
   * collection.
   */
  record Lack(DeviceRow reader, ScopeId scope, Set<Integer> keys) {}

  private record Holder(long name, ScopeId scope) {}

  CollectionKeys with(Entry.Share share) {
    return new CollectionKeys(isUsed, new Shares(share, shares), decisions, isKeyOutdated);
  }

  CollectionKeys withDecision(PlacedEntry decision, PriorEntries past) {
    boolean readsOn =
        decision.entry() instanceof Entry.Decide decide
            && decide.role().filter(Role::mayRead).isPresent();
    if (readsOn && !isUsed) { // with a single key, this revokes no read access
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
   * Returns the keys that limited readers are missing. Each limited reader is entitled to all keys
   * of each of its collections.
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
