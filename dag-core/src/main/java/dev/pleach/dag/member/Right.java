package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The authorization with which a device wrote an invite, a role assignment or a removal, according
 * to the state before that entry.
 *
 * @param device the device that wrote the entry
 * @param member the member who owns the device
 * @param role the role of the member
 * @param needed the lowest role that may write the entry
 * @param roleSince the entry since which the member has had this role, or the entry that added the
 *     member if the member is not an admin or owner
 * @param deviceSince the entry with which the device joined
 * @param invite the invite with which the device joined; empty for the device that created the
 *     database
 * @param warrants the entries that the authorization depends on
 */
record Right(
    PublicKey device,
    Cid member,
    Role role,
    Role needed,
    PlacedEntry roleSince,
    PlacedEntry deviceSince,
    Optional<PlacedEntry> invite,
    List<PlacedEntry> warrants) {
  /**
   * Orders members by seniority: owners, then admins, then all others. Within a group, the member
   * who entered the group earlier is senior.
   */
  private static final Comparator<Right> MEMBERS_FIRST =
      Comparator.comparing((Right right) -> right.role.mayInvite() ? right.role : Role.RELAY)
          .reversed()
          .thenComparing(Right::roleSince);

  private static final Comparator<Right> SENIORS_FIRST =
      MEMBERS_FIRST.thenComparing(Right::deviceSince);

  private static final Comparator<PlacedEntry> IN_TURN =
      Comparator.comparing((PlacedEntry place) -> place.right().orElseThrow(), MEMBERS_FIRST)
          .thenComparing(Right::stageOf)
          .thenComparing(place -> place.right().orElseThrow(), SENIORS_FIRST)
          .thenComparing(Comparator.naturalOrder());

  boolean isSeniorTo(Right other) {
    return SENIORS_FIRST.compare(this, other) < 0;
  }

  /**
   * Orders entries that have an authorization: senior members first, and each member's entries in
   * log order. Among the entries of one member, removals of its other devices come first, then
   * entries in which it gives up its own permissions, and then all others. As a result, a stolen
   * device cannot give up the member's permissions, and the other entries of a member who has left
   * have no effect.
   */
  static int seniorsFirst(PlacedEntry a, PlacedEntry b) {
    return IN_TURN.compare(a, b);
  }

  private static int stageOf(PlacedEntry place) {
    Right right = place.right().orElseThrow();
    boolean isOwnDevice = place.entry() instanceof Entry.Out && right.needed == Role.RELAY;
    return right.givesUp(place.entry()) ? 1 : isOwnDevice ? 0 : 2;
  }

  /**
   * Returns true if the holder of this authorization gives up one of its own permissions with the
   * entry.
   */
  boolean givesUp(Entry entry) {
    return entry instanceof Entry.Decide decide
        ? decide.member().equals(member)
        : entry instanceof Entry.Out out && out.device().equals(device);
  }

  /**
   * Returns true if the entry revokes this authorization for entries that are concurrent with it.
   */
  boolean isTakenBy(Entry entry) {
    if (entry instanceof Entry.Out out) {
      return out.device().equals(device);
    }
    if (entry instanceof Entry.TakeBack back) {
      return invite.isPresent() && invite.get().cid().equals(back.invite());
    }
    return entry instanceof Entry.Decide decide
        && decide.member().equals(member)
        && (decide.role().isEmpty() || decide.role().get().compareTo(needed) < 0);
  }
}
