package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.List;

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

  private MemberIndex() {}

  /** Creates the index of a state from its difference to the preceding state. */
  MemberIndex(
      MemberState before,
      PersistentHashMap<PublicKey, DeviceRecord> allDevices,
      PersistentHashMap<Cid, DeviceRecord> allInvites,
      Rejoins rejoins) {
    MemberIndex previous = before.index();
    activeDevices = previous.activeDevices;
    activeInvites = previous.activeInvites;
    devicesByMember = previous.devicesByMember;
    retiredByMember = previous.retiredByMember;
    invites = previous.invites;
    allDevices.forEachChange(
        before.devices(),
        (key, row) -> {
          activeDevices = row.isActive() ? activeDevices.put(key, row) : activeDevices.remove(key);
          if (!devicesOf(row.member()).contains(key)) {
            devicesByMember = append(devicesByMember, row.member(), key);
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
    return map.put(key, Revocations.append(get(map, key), value));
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
