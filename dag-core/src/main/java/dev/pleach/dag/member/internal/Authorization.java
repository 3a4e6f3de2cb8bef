package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The authorization with which a device wrote an invite, a role assignment or a removal, according
 * to the state before that entry.
 *
 * @param device the device that wrote the entry
 * @param member the member who owns the device
 * @param role the role of the member
 * @param requiredRole the lowest role that may write the entry
 * @param roleSince the entry since which the member has had this role, or the entry that added the
 *     member if the member is not an admin or owner
 * @param deviceSince the entry with which the device joined
 * @param invite the invite with which the device joined; empty for the device that created the
 *     database
 * @param prerequisites the entries that the authorization depends on
 * @param rank the {@linkplain Recovery#rankOf rank} of the device
 */
record Authorization(
    PublicKey device,
    Cid member,
    Role role,
    Role requiredRole,
    EntryNode roleSince,
    EntryNode deviceSince,
    Optional<EntryNode> invite,
    List<EntryNode> prerequisites,
    long rank) {
  /**
   * Orders members by seniority: recovered devices by rank, then owners, then admins, then all
   * others. Within a group, the member who entered the group earlier is senior.
   */
  private static final Comparator<Authorization> BY_MEMBER_SENIORITY =
      Comparator.comparingLong(Authorization::rank)
          .thenComparing(
              (Authorization authorization) ->
                  authorization.role.mayInvite() ? authorization.role : Role.RELAY)
          .reversed()
          .thenComparing(Authorization::roleSince);

  private static final Comparator<Authorization> BY_DEVICE_SENIORITY =
      BY_MEMBER_SENIORITY.thenComparing(Authorization::deviceSince);

  private static final Comparator<EntryNode> PROCESSING_ORDER =
      Comparator.comparing(
              (EntryNode node) -> node.authorization().orElseThrow(), BY_MEMBER_SENIORITY)
          .thenComparing(Authorization::stageOf)
          .thenComparing(node -> node.authorization().orElseThrow(), BY_DEVICE_SENIORITY)
          .thenComparing(Comparator.naturalOrder());

  /**
   * Returns the authorization of a device that has a role.
   *
   * @param required the lowest role that may write the entry, or empty if any role is sufficient
   */
  static Authorization of(MemberState before, DeviceRecord device, Optional<Role> required) {
    MemberRecord member = Objects.requireNonNull(before.memberRecords().get(device.member()));
    Role role = member.role().orElseThrow();
    List<EntryNode> prerequisites = new ArrayList<>();
    required.flatMap(member::since).ifPresent(prerequisites::add);
    Optional<EntryNode> invite = device.effectiveChange().invite();
    invite.filter(node -> node.entry() instanceof Entry.InviteDevice).ifPresent(prerequisites::add);
    long rank = Recovery.rankOf(before, device.key());
    if (rank > 0) {
      prerequisites.clear(); // The recovery key gives the role, so no earlier grant is needed.
    }
    prerequisites.add(device.effectiveChange().node());
    return new Authorization(
        device.key(),
        device.member(),
        role,
        required.orElse(Role.RELAY),
        findRoleSince(member, role),
        device.effectiveChange().node(),
        invite,
        List.copyOf(prerequisites),
        rank);
  }

  private static EntryNode findRoleSince(MemberRecord member, Role role) {
    return role.mayInvite() ? member.since(role).orElse(member.origin()) : member.origin();
  }

  /** Returns the authorization of a device for an entry that needs a role, if it has the role. */
  static Optional<Authorization> find(MemberState state, PublicKey device, Role required) {
    return state
        .role(device)
        .filter(role -> role.compareTo(required) >= 0)
        .map(_ -> Objects.requireNonNull(state.devices().get(device)))
        .map(row -> of(state, row, Optional.of(required)));
  }

  boolean isSeniorTo(Authorization other) {
    return BY_DEVICE_SENIORITY.compare(this, other) < 0;
  }

  /** Returns true if this authorization is senior to each user of an invite in a state. */
  boolean isSeniorToUsersOf(MemberState state, DeviceRecord invite) {
    MemberRecord invited = Objects.requireNonNull(state.memberRecords().get(invite.member()));
    // A device can join directly after the invite, however late the device really uses the invite.
    EntryNode created = invite.effectiveChange().invite().orElseThrow();
    return invited
        .role()
        .map(
            given ->
                new Authorization(
                    invite.key(),
                    invite.member(),
                    given,
                    Role.RELAY,
                    findRoleSince(invited, given),
                    created,
                    Optional.of(created),
                    List.of(),
                    0))
        .map(this::isSeniorTo)
        .orElse(true);
  }

  /**
   * Orders entries that have an authorization: senior members first, and each member's entries in
   * log order. Among the entries of one member, removals of its other devices come first, then
   * entries in which it gives up its own permissions, and then all others. As a result, a stolen
   * device cannot give up the member's permissions, and the other entries of a member who has left
   * have no effect.
   */
  static int compareBySeniority(EntryNode a, EntryNode b) {
    return PROCESSING_ORDER.compare(a, b);
  }

  private static int stageOf(EntryNode node) {
    Authorization authorization = node.authorization().orElseThrow();
    boolean isOwnDevice =
        node.entry() instanceof Entry.RemoveDevice && authorization.requiredRole == Role.RELAY;
    return authorization.isSelfRevocation(node.entry()) ? 1 : isOwnDevice ? 0 : 2;
  }

  /**
   * Returns true if the holder of this authorization gives up one of its own permissions with the
   * entry.
   */
  boolean isSelfRevocation(Entry entry) {
    return entry instanceof Entry.AssignRole decide
        ? decide.member().equals(member)
        : entry instanceof Entry.RemoveDevice removal && removal.device().equals(device);
  }

  /**
   * Returns true if the entry revokes this authorization for entries that are concurrent with it.
   */
  boolean isRevokedBy(Entry entry) {
    if (entry instanceof Entry.RemoveDevice removal) {
      return removal.device().equals(device);
    }
    if (entry instanceof Entry.RevokeInvite revocation) {
      return invite.isPresent() && invite.get().cid().equals(revocation.invite());
    }
    return entry instanceof Entry.AssignRole decide
        && decide.member().equals(member)
        && (decide.role().isEmpty() || decide.role().get().compareTo(requiredRole) < 0);
  }
}
