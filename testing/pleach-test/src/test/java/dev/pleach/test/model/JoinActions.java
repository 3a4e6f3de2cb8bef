package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.replica.StorageSync;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.model.SignIns.Invitation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Performs the actions with which new devices join long after an invite, or through the folder. */
final class JoinActions {
  /** One place is reserved, because other actions may have added {@link Run#PEERS_MAX} devices. */
  private static final int PEERS_MAX = Run.PEERS_MAX + 1;

  private static final List<Duration> VALIDITIES =
      List.of(Duration.ofHours(2), InviteTerms.USUAL, InviteTerms.USUAL, Duration.ofDays(28));

  private JoinActions() {}

  /** Creates an invite that a later step may use. */
  static void inviteForLater(Run run, SeededRandom random) {
    if (run.countPeers() + run.model.unusedInvites.size() < PEERS_MAX) {
      run.model.unusedInvites.add(invite(run, random));
    }
  }

  /**
   * Lets a new device use the oldest unused invite, or else a new invite after a pause. The device
   * syncs with the inviter, and then meets another device, which may not know the invite.
   */
  static void useInvite(Run run, SeededRandom random) {
    if (run.countPeers() >= PEERS_MAX) {
      return;
    }
    if (run.model.unusedInvites.isEmpty()) {
      run.model.unusedInvites.add(invite(run, random));
      if (run.has(Feature.LONG_PAUSES)) {
        DeviceActions.pause(run, random);
      }
    }
    Peer other = run.drawPeer(random);
    Invitation invitation = run.model.unusedInvites.remove();
    Peer inviter = invitation.inviter().orElseThrow().peer();
    Peer guest = join(run, invitation);
    if (random.chance(0.3) && run.has(Feature.FOLDER_JOINS)) {
      shareFolder(run, guest, inviter);
    } else {
      NetworkActions.meet(run, guest, inviter);
    }
    if (!other.equals(inviter)) {
      NetworkActions.meet(run, guest, other);
    }
  }

  /** Lets a new device use a new invite at once, and reach the inviter only through the folder. */
  static void joinThroughFolder(Run run, SeededRandom random) {
    if (run.countPeers() < PEERS_MAX) {
      Invitation invitation = invite(run, random);
      shareFolder(run, join(run, invitation), invitation.inviter().orElseThrow().peer());
    }
  }

  private static Invitation invite(Run run, SeededRandom random) {
    return invite(run, AccountActions.drawAdmin(run, random), random.pick(VALIDITIES));
  }

  /** Invites a new member who may write. */
  static Invitation invite(Run run, Peer admin, Duration validity) {
    String name = "guest" + ++run.model.guests;
    run.log(admin + " invites " + name + " for " + validity.toHours() + " hours");
    InviteTerms terms =
        InviteTerms.of(Role.WRITE).withName(name).withExpires(Optional.of(validity));
    return run.signIns.inviteMember(
        admin, name, Role.WRITE, validity, () -> admin.database().members().invite(terms));
  }

  static Peer join(Run run, Invitation invitation) {
    run.log(invitation.member() + " uses the invite");
    return run.join(invitation.member(), invitation, Role.WRITE, "*");
  }

  /** Disconnects all devices, and lets a device and a member sync with the folder. */
  static void shareFolder(Run run, Peer peer, Peer member) {
    run.log(peer + " and " + member + " sync only through the folder");
    run.network.disconnectAll();
    List<StorageSync> syncs = new ArrayList<>();
    try {
      for (Peer one : List.of(member, peer)) {
        syncs.add(one.device.pleach().syncThrough(SharingActions.FOLDER));
      }
      run.network.settle();
      run.joins.checkAdmitted(peer, member);
    } finally {
      run.resetLinks();
      syncs.forEach(StorageSync::close);
    }
  }

  /** Gives each device that is refused for a late join one new invite for the same member. */
  static void inviteLateDevicesAgain(Run run) {
    for (Peer peer : run.peers) {
      SignIn late = run.signIns.current(peer);
      if (run.joins.isRefusedAsLate(late)) {
        run.joins.checkRefusalIsReported(late);
        run.log(peer + " joins with a new invite for " + late.member());
        AccountActions.signIn(
            run, peer, AccountActions.inviteDevice(run, run.owner(), late.member()));
        run.network.settle();
        run.joins.checkActive(peer, run.owner());
      }
    }
  }
}
