package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.model.SignIns.Invitation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Performs the actions of docs/how-to/accounts.md, which sign devices in and out. */
final class AccountActions {
  private AccountActions() {}

  /** Lets an admin add a new device to any member. */
  static void addDevice(Run run, SeededRandom random) {
    Peer admin = drawAdmin(run, random);
    String member = run.peers.get(random.between(1, 2)).name();
    if (run.countPeers() < Run.PEERS_MAX && knows(run, admin, member)) {
      String name = "phone" + run.peers.size();
      run.log(admin + " adds the device " + name + " to " + member);
      Peer added =
          run.join(name, inviteDevice(run, admin, member), run.signIns.firstRoleOf(member), "*");
      meetInviter(run, added, admin, random);
    }
  }

  static Invitation inviteOwnDevice(Run run, Peer peer) {
    return run.signIns.invite(
        peer,
        run.signIns.current(peer).member(),
        SignIn.Kind.OWN_DEVICE,
        () -> membersOf(peer).inviteOwnDevice(Optional.empty()));
  }

  static Invitation inviteDevice(Run run, Peer admin, String member) {
    return run.signIns.invite(
        admin,
        member,
        SignIn.Kind.ADDED_DEVICE,
        () -> membersOf(admin).inviteDevice(run.signIns.idOf(member), Optional.empty()));
  }

  /** Signs a device out, which may have synced before, and may tell another device afterwards. */
  static void signOut(Run run, SeededRandom random) {
    Peer peer = drawOtherThanOwner(run, random);
    if (random.chance(0.6)) {
      meetAnyone(run, peer, random);
    }
    signOut(run, peer);
    if (random.chance(0.6)) {
      meetAnyone(run, peer, random);
    }
  }

  static void signOut(Run run, Peer peer) {
    if (membersOf(peer).self().isPresent()) {
      SignIn ended = run.signIns.current(peer);
      run.log(peer + " signs out");
      run.rights.removeDevice(peer, peer, () -> membersOf(peer).signOutAfterSync(Duration.ZERO));
      run.model.signedOut.add(ended);
    }
  }

  /** Lets an admin, or another device of the same member, remove a device that may be out. */
  static void removeDevice(Run run, SeededRandom random) {
    Peer lost = drawOtherThanOwner(run, random);
    Peer admin = drawAdmin(run, random);
    boolean prefersOwnDevice = random.chance(0.6);
    String member = run.signIns.current(lost).member();
    Peer decider =
        run.honestPeers().stream()
            .filter(peer -> prefersOwnDevice && !peer.equals(lost))
            .filter(peer -> run.signIns.current(peer).member().equals(member))
            .findFirst()
            .orElse(admin);
    if (!decider.equals(lost)) {
      removeDevice(run, decider, lost);
    }
  }

  static void removeDevice(Run run, Peer decider, Peer lost) {
    if (isListed(decider, lost)) {
      run.log(decider + " removes the device " + lost);
      run.rights.removeDevice(
          decider,
          lost,
          () -> membersOf(decider).removeDevice(lost.device.peerId(), Duration.ZERO));
    }
  }

  /** Lets a member leave, or lower its own role. The founder stays an owner. */
  static void leaveOrStepDown(Run run, SeededRandom random) {
    Peer peer = drawOtherThanOwner(run, random);
    Optional<Role> role =
        random.pick(List.of(Optional.empty(), Optional.of(Role.READ), Optional.of(Role.WRITE)));
    if (random.chance(0.6)) {
      meetAnyone(run, peer, random);
    }
    giveUpRole(run, peer, role);
  }

  static void giveUpRole(Run run, Peer peer, Optional<Role> role) {
    String member = run.signIns.current(peer).member();
    Members members = membersOf(peer);
    Optional<Role> own = members.self().flatMap(Member::role);
    if (member.equals(Run.OWNER)
        || own.isEmpty()
        || role.filter(one -> one.compareTo(own.orElseThrow()) >= 0).isPresent()) {
      return;
    }
    run.log(peer + role.map(one -> " steps down to " + one).orElse(" leaves") + " as " + member);
    String id = run.signIns.idOf(member);
    run.rights.decide(
        peer,
        member,
        role,
        () ->
            role.ifPresentOrElse(
                one -> members.grant(id, one, List.of(), Duration.ZERO),
                () -> members.revoke(id, Duration.ZERO)));
  }

  /**
   * Presents a new invite on a used device, for the same member, another member or a new member.
   * The device is usually out, but may not know that yet.
   */
  static void signIn(Run run, SeededRandom random) {
    Peer drawn = drawOtherThanOwner(run, random);
    boolean prefersDeviceThatIsOut = random.chance(0.85);
    Peer peer =
        run.honestPeers().stream()
            .filter(one -> prefersDeviceThatIsOut && run.rights.mayBeOut(one))
            .findFirst()
            .orElse(drawn);
    Peer admin = drawAdmin(run, random);
    String member =
        random.pick(
            List.of(
                run.signIns.current(peer).member(),
                run.peers.get(random.between(1, 2)).name(),
                "user" + run.signIns.members().size()));
    if (admin.equals(peer)) {
      return;
    }
    if (random.chance(0.5)) {
      NetworkActions.meet(run, peer, admin);
    }
    boolean isNew = !run.signIns.members().contains(member);
    if (isNew || knows(run, admin, member)) {
      run.log(peer + " signs in as " + member + " with an invite from " + admin);
      signIn(
          run, peer, isNew ? inviteWriter(run, admin, member) : inviteDevice(run, admin, member));
      meetInviter(run, peer, admin, random);
    }
  }

  static Invitation inviteWriter(Run run, Peer admin, String member) {
    return inviteMember(run, admin, member, Role.WRITE);
  }

  static Invitation inviteMember(Run run, Peer admin, String member, Role role) {
    return run.signIns.inviteMember(
        admin, member, role, () -> membersOf(admin).invite(InviteTerms.of(role).withName(member)));
  }

  static void signIn(Run run, Peer peer, Invitation invitation) {
    peer.hasJoinedLate = true;
    peer.snapshot = Optional.empty();
    run.signIns.add(peer, invitation, run.recorder.size());
    peer.device.pleach().join(invitation.link(), peer.name());
  }

  /** Joins with the recovery link on a new device, or on a device that is out. */
  static void recover(Run run, SeededRandom random) {
    Invitation link = Invitation.ofRecovery(run.model.recoveryLink.orElseThrow());
    Peer peer = drawOtherThanOwner(run, random);
    if (run.rights.hasSignedOut(peer)) {
      run.log(peer + " joins with the recovery link");
      signIn(run, peer, link);
    } else if (run.countPeers() < Run.PEERS_MAX) {
      String name = "spare" + run.peers.size();
      run.log(name + " joins with the recovery link");
      peer = run.join(name, link, Role.OWNER, "*");
    } else {
      return;
    }
    meetInviter(run, peer, run.owner(), random);
  }

  static void acceptWrites(Run run, SeededRandom random) {
    Peer admin = drawAdmin(run, random);
    String member = run.signIns.current(drawOtherThanOwner(run, random)).member();
    if (run.rights.hasDecisions() && knows(run, admin, member)) {
      run.log(admin + " accepts the writes of " + member);
      run.rights.accept(admin, member);
    }
  }

  /** Lets the owner give a member who has left or stepped down its first role again. */
  static void reinstate(Run run, SeededRandom random) {
    Peer member = run.peers.get(random.between(1, 2));
    MemberActions.changeRole(run, run.owner(), member, Optional.of(member.initialRole));
  }

  /** Returns true if the member list of one device has another device as an active device. */
  static boolean isActive(Peer viewer, Peer peer) {
    return membersOf(viewer).list().stream()
        .filter(member -> member.role().isPresent())
        .flatMap(member -> member.devices().stream())
        .anyMatch(device -> device.peer().equals(peer.device.peerId()) && !device.isOut());
  }

  /** Returns true if the member list of one device has another device, which may be out. */
  static boolean isListed(Peer viewer, Peer peer) {
    return membersOf(viewer).list().stream()
        .flatMap(member -> member.devices().stream())
        .anyMatch(device -> device.peer().equals(peer.device.peerId()));
  }

  static boolean knows(Run run, Peer peer, String member) {
    String id = run.signIns.idOf(member);
    return membersOf(peer).list().stream().anyMatch(one -> one.id().equals(id));
  }

  private static Members membersOf(Peer peer) {
    return peer.database().members();
  }

  private static Peer drawOtherThanOwner(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    Peer substitute = run.peers.get(random.between(1, 2));
    return peer.equals(run.owner()) ? substitute : peer;
  }

  /** Chooses the owner, or another device that may be an admin. */
  static Peer drawAdmin(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    return run.rights.possibleRoles(peer).stream().anyMatch(Role::mayInvite) ? peer : run.owner();
  }

  private static void meetInviter(Run run, Peer peer, Peer inviter, SeededRandom random) {
    if (random.chance(0.6)) {
      NetworkActions.meet(run, peer, inviter);
    } else {
      NetworkActions.meetInterrupted(run, peer, inviter, random.between(5, 60));
    }
  }

  private static void meetAnyone(Run run, Peer peer, SeededRandom random) {
    Peer other = run.drawPeer(random);
    if (run.hasHost() && random.chance(0.6)) {
      HostActions.sync(run, peer, Duration.ofMinutes(1));
    } else if (!other.equals(peer)) {
      NetworkActions.meet(run, peer, other);
    }
    run.conservation.check();
  }
}
