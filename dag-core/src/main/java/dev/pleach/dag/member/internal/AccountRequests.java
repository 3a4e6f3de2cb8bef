package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The requests with which a device of an earlier release has asked to remove a device, or to lower
 * the role, of another member of its own account (docs/spec/accounts.md#requests). Immutable.
 *
 * @param bySubject the requested role, by the id of the member or the key of the device
 */
record AccountRequests(SortedMap<Digest, RoleAssignment> bySubject) {
  static final AccountRequests NONE = new AccountRequests(new TreeMap<>());

  private static final int SUBJECT_BYTES = 32;

  private static int level(Optional<Role> role) {
    return role.map(Role::ordinal).orElse(-1);
  }

  private static Optional<Role> roleOf(MemberState state, Cid member) {
    return Optional.ofNullable(state.memberRecords().get(member)).flatMap(MemberRecord::role);
  }

  /** Adds a request, unless its author may not make the request in the given state. */
  AccountRequests with(EntryNode node, byte[] payload, MemberState state, CausalContext context) {
    int level = payload.length == SUBJECT_BYTES + 1 ? (payload[SUBJECT_BYTES] & 0xff) - 1 : -2;
    if (level < -1 || level >= Role.WRITE.ordinal()) {
      return this;
    }
    Digest subject = Digest.of(Arrays.copyOf(payload, SUBJECT_BYTES));
    Optional<Role> role = level < 0 ? Optional.empty() : Optional.of(Role.values()[level]);
    RoleAssignment request = new RoleAssignment(node, role, new TreeSet<>());
    DeviceRecord device = state.devices().get(PublicKey.of(subject.bytes()));
    if (!isAllowed(state, request, device == null ? Cid.ofBlock(subject) : device.member())) {
      return this;
    }
    SortedMap<Digest, RoleAssignment> all = new TreeMap<>(bySubject);
    all.merge(subject, request, (old, next) -> level(old.role()) < level ? old : next);
    AccountRequests result = new AccountRequests(all);
    List<DeviceRecord> concurrent = new ArrayList<>();
    state.devices().forEach(concurrent::add);
    concurrent.removeIf(one -> context.happenedBefore(admissionOf(one), node));
    concurrent.sort(Comparator.comparing(AccountRequests::admissionOf));
    for (DeviceRecord joined : concurrent) {
      result = result.withJoin(joined, state, context);
    }
    return result;
  }

  /**
   * Extends the requested removal of a device to a device that has joined with its invite, unless
   * the requester knew of the join. A direct removal would have voided the invite.
   */
  AccountRequests withJoin(DeviceRecord joined, MemberState state, CausalContext context) {
    EntryNode join = admissionOf(joined);
    Optional<RoleAssignment> request =
        joined
            .effectiveChange()
            .invite()
            .map(invite -> state.authors().get(invite.author()))
            .map(inviter -> bySubject.get(Revocations.subjectOf(inviter)))
            .filter(
                one -> one.node().compareTo(join) < 0 || !context.happenedBefore(join, one.node()));
    if (request.isEmpty()) {
      return this;
    }
    SortedMap<Digest, RoleAssignment> all = new TreeMap<>(bySubject);
    all.putIfAbsent(Revocations.subjectOf(joined.key()), request.get());
    return new AccountRequests(all);
  }

  /** Returns the join of an active device. The record of another device has only its invite. */
  private static EntryNode admissionOf(DeviceRecord device) {
    DeviceRecord.Change change = device.effectiveChange();
    return change.invite().filter(_ -> !device.isActive()).orElse(change.node());
  }

  /** Ends the request about a subject if a later entry has decided about the subject. */
  AccountRequests without(Digest subject, EntryNode later, CausalContext context) {
    RoleAssignment request = bySubject.get(subject);
    if (request == null || !context.happenedBefore(request.node(), later)) {
      return this;
    }
    SortedMap<Digest, RoleAssignment> all = new TreeMap<>(bySubject);
    all.remove(subject);
    return new AccountRequests(all);
  }

  /** Returns the open request for a lower role of a member. */
  Optional<RoleAssignment> aboutMember(MemberState state, Cid member) {
    return Optional.ofNullable(bySubject.get(member.digest()))
        .filter(request -> isAllowed(state, request, member))
        .filter(request -> level(request.role()) < level(roleOf(state, member)));
  }

  /** Returns true if the removal of an active device is requested. */
  boolean removesDevice(MemberState state, PublicKey key) {
    RoleAssignment request = bySubject.get(Revocations.subjectOf(key));
    DeviceRecord device = request == null ? null : state.devices().get(key);
    return request != null
        && device != null
        && device.isActive()
        && isAllowed(state, request, device.member());
  }

  private static boolean isAllowed(MemberState state, RoleAssignment request, Cid target) {
    Authorization author = request.node().authorization().orElseThrow();
    return new Accounts(state).mayRestrict(author.member(), author.role(), target);
  }
}
