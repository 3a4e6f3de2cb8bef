package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.List;
import java.util.Objects;

/**
 * Indexes the devices and invites of a member state, so that a query does not visit all former
 * members. A shared device adds a member, an invite and an author key with each sign-in. Immutable
 * after construction.
 */
final class MemberIndex {
  static final MemberIndex EMPTY = new MemberIndex();

  private PersistentHashMap<PublicKey, DeviceRecord> activeDevices = PersistentHashMap.empty();
  private PersistentHashMap<Cid, DeviceRecord> activeInvites = PersistentHashMap.empty();
  private PersistentHashMap<Cid, List<PublicKey>> devicesByMember = PersistentHashMap.empty();
  private PersistentHashMap<Cid, List<AuthorId>> retiredByMember = PersistentHashMap.empty();

  /** Lists each invite under its member, its public key and its recipient id. */
  private PersistentHashMap<Object, List<Cid>> invites = PersistentHashMap.empty();

  /**
   * The members that the member list needs even if they are not in use: the primary members by
   * their ids, and for each account and device the first member to which the device has belonged.
   */
  private PersistentHashMap<Object, Cid> listedMembers = PersistentHashMap.empty();

  private MemberIndex() {}

  /** Creates the index of a state from its difference to the preceding state. */
  MemberIndex(
      MemberState before,
      PersistentHashMap<PublicKey, DeviceRecord> allDevices,
      PersistentHashMap<Cid, DeviceRecord> allInvites,
      PersistentHashMap<Cid, MemberRecord> members,
      Rejoins rejoins) {
    MemberIndex previous = before.index();
    activeDevices = previous.activeDevices;
    activeInvites = previous.activeInvites;
    devicesByMember = previous.devicesByMember;
    retiredByMember = previous.retiredByMember;
    invites = previous.invites;
    listedMembers = previous.listedMembers;
    members.forEachChange(
        before.memberRecords(),
        (id, row) -> {
          if (row.origin().account().isEmpty()) {
            listedMembers = listedMembers.put(id, id);
          }
        });
    allDevices.forEachChange(
        before.devices(),
        (key, row) -> {
          activeDevices = row.isActive() ? activeDevices.put(key, row) : activeDevices.remove(key);
          if (!devicesOf(row.member()).contains(key)) {
            devicesByMember = append(devicesByMember, row.member(), key);
            Object pair =
                List.of(Objects.requireNonNull(members.get(row.member())).origin().account(), key);
            if (!listedMembers.containsKey(pair)) {
              listedMembers = listedMembers.put(pair, row.member());
            }
          }
        });
    allInvites.forEachChange(
        before.invites(),
        (id, row) -> {
          activeInvites = row.isActive() ? activeInvites.put(id, row) : activeInvites.remove(id);
          if (!before.invites().containsKey(id)) {
            invites = append(invites, row.member(), id);
            invites = append(invites, row.key(), id);
            invites = append(invites, AgreementKey.recipientId(row.point()), id);
          }
        });
    rejoins
        .retiredAuthors()
        .forEachChange(
            before.rejoins().retiredAuthors(),
            (author, row) -> retiredByMember = append(retiredByMember, row.member(), author));
  }

  private static <K, V> PersistentHashMap<K, List<V>> append(
      PersistentHashMap<K, List<V>> map, K key, V value) {
    return map.put(key, AppendOnlyList.append(get(map, key), value));
  }

  private static <K, V> List<V> get(PersistentHashMap<K, List<V>> map, K key) {
    List<V> found = map.get(key);
    return found == null ? List.of() : found;
  }

  /** Returns the devices that were not removed, including those of removed members. */
  PersistentHashMap<PublicKey, DeviceRecord> activeDevices() {
    return activeDevices;
  }

  /** Returns the invites that were not revoked, including spent and expired invites. */
  PersistentHashMap<Cid, DeviceRecord> activeInvites() {
    return activeInvites;
  }

  PersistentHashMap<Object, Cid> listedMembers() {
    return listedMembers;
  }

  /** Returns the devices that have ever belonged to a member. */
  List<PublicKey> devicesOf(Cid member) {
    return get(devicesByMember, member);
  }

  List<AuthorId> retiredAuthorsOf(Cid member) {
    return get(retiredByMember, member);
  }

  List<Cid> invitesOf(Cid member) {
    return get(invites, member);
  }

  List<Cid> invitesWith(PublicKey key) {
    return get(invites, key);
  }

  List<Cid> invitesWith(long recipientId) {
    return get(invites, recipientId);
  }
}
