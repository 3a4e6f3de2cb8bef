package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** States whether a removal must be final, according to the calls of the scenario. */
enum ExpectedFinality {
  FINAL,
  /** A documented limit applies, so the call must report that the removal is not final. */
  LIMITED,
  /** The scenario does not determine the result. The removal must be final if the call says so. */
  UNKNOWN;

  /** Returns the expectation for a call that a device is about to make. */
  static ExpectedFinality of(Run run, Theft theft, SignIn caller, Peer device) {
    Set<Cid> known = run.ledger.blocksOn(caller.peer().device);
    List<SignIn> targets = run.signIns.ofDevice(device.name());
    if (targets.size() > 1 || !hasFirstRights(run, caller, known)) {
      return UNKNOWN;
    }
    SignIn target = targets.get(0);
    List<Decision> removals =
        run.rights.about(target).filter(one -> known.contains(one.entry())).toList();
    // A limited call may find that the device is finally removed, or that a removal is void.
    boolean isSimple =
        removals.stream().allMatch(one -> one.isAboutDevice() && one.isVoluntary())
            && run.rights.about(run.signIns.current(theft.otherPhone)).findAny().isEmpty()
            && device.equals(theft.lostPhone);
    if (!roleOf(run, caller).mayInvite() || seniority(run).compare(target, caller) < 0) {
      return isSimple ? LIMITED : UNKNOWN;
    }
    return FINAL;
  }

  /** Returns true if a device has joined once, and knows of no decision about its rights. */
  private static boolean hasFirstRights(Run run, SignIn signIn, Set<Cid> known) {
    return run.signIns.ofDevice(signIn.peer().name()).size() == 1
        && run.signIns.isAmong(signIn, known)
        && !run.rights.mayLoseInvite(signIn)
        && !run.rights.mayHaveCancelledInvite(signIn)
        && run.rights.about(signIn).noneMatch(one -> known.contains(one.entry()));
  }

  /**
   * Orders sign-ins by the rank of docs/spec/members.md, the most senior first: by the recovery, by
   * the role, by the time at which the member has joined, and by the time at which the device has.
   */
  private static Comparator<SignIn> seniority(Run run) {
    return Comparator.<SignIn, Boolean>comparing(one -> one.kind() != SignIn.Kind.RECOVERY)
        .thenComparing(one -> roleOf(run, one), Comparator.reverseOrder())
        .thenComparingInt(ExpectedFinality::positionOfMember)
        .thenComparingInt(SignIn::position);
  }

  private static Role roleOf(Run run, SignIn signIn) {
    return run.signIns.firstRoleOf(signIn.member());
  }

  /** A device from {@code inviteDevice} belongs to a linked member, which has its own seniority. */
  private static int positionOfMember(SignIn signIn) {
    return switch (signIn.kind()) {
      case FOUNDER, RECOVERY -> 0;
      case OWN_DEVICE -> positionOfMember(signIn.inviter().orElseThrow());
      case NEW_MEMBER, ADDED_DEVICE -> signIn.position();
    };
  }
}
