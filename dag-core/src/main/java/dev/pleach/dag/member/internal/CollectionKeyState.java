package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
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
 * @param hasKeyPerCollection false if the database encrypts everything directly with the content
 *     key
 * @param shares a linked list of the share entries, latest first
 * @param permissionChanges the permission changes that are not an ancestor of another permission
 *     change
 * @param isKeyOutdated whether some permission change is not an ancestor of the entry that created
 *     the current content key. A device that has not received that change may still share the key
 *     with a member who has lost access.
 */
record CollectionKeyState(
    boolean hasKeyPerCollection,
    @Nullable ShareList shares,
    List<EntryNode> permissionChanges,
    boolean isKeyOutdated) {
  static final CollectionKeyState SINGLE_KEY =
      new CollectionKeyState(false, null, List.of(), false);
  static final CollectionKeyState PER_COLLECTION =
      new CollectionKeyState(true, null, List.of(), false);

  record ShareList(Entry.Share latest, @Nullable ShareList previous) {}

  /**
   * A device or invite of a limited reader, with the ids of the keys that it is missing for one
   * collection.
   */
  record MissingKeys(DeviceRecord reader, ScopeId scope, Set<Integer> keys) {}

  private record Holder(long recipientId, ScopeId scope) {}

  CollectionKeyState with(Entry.Share share) {
    return new CollectionKeyState(
        hasKeyPerCollection, new ShareList(share, shares), permissionChanges, isKeyOutdated);
  }

  CollectionKeyState withPermissionChange(EntryNode change, CausalContext context) {
    boolean keepsReadAccess =
        change.entry() instanceof Entry.AssignRole decide
            && decide.role().filter(Role::mayRead).isPresent();
    if (keepsReadAccess && !hasKeyPerCollection) { // with a single key, this revokes no read access
      return this;
    }
    List<EntryNode> latest = new ArrayList<>(permissionChanges);
    latest.removeIf(earlier -> context.happenedBefore(earlier, change));
    latest.add(change);
    return new CollectionKeyState(hasKeyPerCollection, shares, List.copyOf(latest), true);
  }

  CollectionKeyState withNewKey(EntryNode key, CausalContext context) {
    boolean isOutdated =
        !permissionChanges.stream().allMatch(change -> context.happenedBefore(change, key));
    return new CollectionKeyState(hasKeyPerCollection, shares, permissionChanges, isOutdated);
  }

  /**
   * Returns the keys that limited readers are missing. Each limited reader is entitled to all keys
   * of each of its collections.
   *
   * @param keys the ids of all content keys
   */
  List<MissingKeys> findMissingKeys(
      List<DeviceRecord> readers, PersistentHashMap<Cid, MemberRecord> members, Set<Integer> keys) {
    Map<Holder, Set<Integer>> missing = new HashMap<>();
    List<MissingKeys> all = new ArrayList<>();
    for (DeviceRecord reader : readers) {
      for (ScopeId scope : Objects.requireNonNull(members.get(reader.member())).scopes()) {
        Holder holder = new Holder(AgreementKey.recipientId(reader.point()), scope);
        all.add(
            new MissingKeys(
                reader, scope, missing.computeIfAbsent(holder, _ -> new TreeSet<>(keys))));
      }
    }
    for (ShareList next = shares; next != null; next = next.previous) {
      Entry.Share share = next.latest;
      for (long recipientId : share.wrappedKey().recipients()) {
        Set<Integer> ids = missing.get(new Holder(recipientId, share.scope()));
        if (ids != null) {
          share.keys().forEach(key -> ids.remove(key.id()));
        }
      }
    }
    all.removeIf(missingKeys -> missingKeys.keys().isEmpty());
    return all;
  }
}
