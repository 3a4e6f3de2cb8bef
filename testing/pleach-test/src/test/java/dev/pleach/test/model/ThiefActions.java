package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.replica.StorageSync;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.model.SignIns.Invitation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Performs the actions of a thief, who calls only the public API. The thief's devices are offline
 * except in {@link #connect}, so they usually do not know that they are removed.
 */
final class ThiefActions {
  private static final int DEVICES_MAX = 3;

  /** The actions that use only one device, and that a thief can therefore perform offline. */
  private static final List<Action> WRITES =
      List.of(
          Action.WRITE,
          Action.APPLY_OPERATOR,
          Action.DELETE_OR_INSERT,
          Action.EDIT_TEXT,
          Action.EDIT_TREE,
          Action.TRANSFER,
          Action.UNDO_OR_REDO,
          Action.ERASE,
          Action.PURGE,
          Action.ATTACH,
          Action.UPSERT,
          Action.REPLACE,
          Action.SET_PRICE);

  private ThiefActions() {}

  /** Makes one of the writes that the features of the scenario allow. */
  static void write(Run run, SeededRandom random) {
    Action action = random.pick(WRITES.stream().filter(run::mayPerform).toList());
    TheftActions.afterLoss(
        run,
        theft ->
            run.attempt(
                () -> run.runAs(drawDevice(theft, random), () -> action.perform(run, random))));
  }

  private static Peer drawDevice(Theft theft, SeededRandom random) {
    return random.chance(0.4) ? theft.lostPhone : random.pick(theft.thiefDevices());
  }

  /**
   * Lets a new device, or a device that the thief has signed out, join with an invite of the thief.
   * The device usually writes at once.
   */
  static void addDevice(Run run, SeededRandom random) {
    TheftActions.afterLoss(
        run,
        theft -> {
          Optional<Peer> signedOut =
              theft.thiefDevices().stream().filter(run.rights::hasSignedOut).findFirst();
          Peer inviter = drawDevice(theft, random);
          boolean reuses = signedOut.filter(one -> !one.equals(inviter)).isPresent();
          if (!reuses && theft.thiefDevices().size() >= DEVICES_MAX) {
            return;
          }
          Invitation invitation = drawInvite(run, theft, inviter, random);
          Peer device = reuses ? signedOut.orElseThrow() : join(run, theft, invitation);
          if (reuses) {
            run.log(device + " signs in again with the invite");
            AccountActions.signIn(run, device, invitation);
          }
          NetworkActions.meet(run, device, inviter);
          if (random.chance(0.7)) {
            TheftActions.write(run, device, DocumentLocation.draw(random));
            NetworkActions.meet(run, device, inviter);
          }
        });
  }

  private static Invitation drawInvite(Run run, Theft theft, Peer inviter, SeededRandom random) {
    if (random.chance(0.6) && !theft.openInvites.isEmpty()) {
      run.log("the thief takes the older invite");
      return theft.openInvites.remove(0);
    }
    if (random.chance(0.6) && theft.backupInvite.isPresent()) {
      run.log("the thief takes the invite of the backup");
      return theft.backupInvite.orElseThrow();
    }
    if (random.chance(0.3) && inviter.initialRole.mayInvite()) {
      String member = "accomplice" + run.signIns.members().size();
      run.log(inviter + " invites the member " + member);
      return AccountActions.inviteWriter(run, inviter, member);
    }
    run.log(inviter + " creates a device invite");
    return AccountActions.inviteOwnDevice(run, inviter);
  }

  /** Lets a new device of the thief present an invite. The device has reached no peer yet. */
  static Peer join(Run run, Theft theft, Invitation invitation) {
    String name = "thief" + run.peers.size();
    run.log(name + " joins with the invite");
    run.network.disconnectAll();
    Peer device = run.join(name, invitation, run.signIns.firstRoleOf(invitation.member()), "*");
    theft.addThiefDevice(device);
    run.resetLinks();
    return device;
  }

  /** Removes the member's other phone, or sometimes the lost phone or the device of an admin. */
  static void removeDevice(Run run, SeededRandom random) {
    TheftActions.afterLoss(
        run,
        theft -> {
          Peer thief = drawDevice(theft, random);
          Peer admin =
              random.pick(
                  Stream.concat(Stream.of(run.peers.get(1)), theft.newAdmins.stream()).toList());
          boolean removesAdmin = random.chance(0.3) && thief.initialRole.mayInvite();
          boolean removesLostPhone = random.chance(0.4) && !thief.equals(theft.lostPhone);
          if (removesLostPhone) {
            AccountActions.removeDevice(run, thief, theft.lostPhone);
            NetworkActions.meet(run, thief, theft.lostPhone);
          } else {
            AccountActions.removeDevice(run, thief, removesAdmin ? admin : theft.otherPhone);
          }
        });
  }

  /** Gives up the role of the member, which would also end the rights of the other phone. */
  static void leaveOrStepDown(Run run, SeededRandom random) {
    Optional<Role> role = Optional.of(Role.READ).filter(any -> random.chance(0.5));
    TheftActions.afterLoss(
        run, theft -> AccountActions.giveUpRole(run, drawDevice(theft, random), role));
  }

  static void signOut(Run run, SeededRandom random) {
    TheftActions.afterLoss(run, theft -> AccountActions.signOut(run, drawDevice(theft, random)));
  }

  /** Returns the lost phone to its state at the loss, so that the phone knows of no removal. */
  static void restoreCopy(Run run, SeededRandom random) {
    TheftActions.afterLoss(
        run,
        theft -> {
          Peer phone = theft.lostPhone;
          if (phone.snapshot.isPresent() && run.rights.knowsRemoval(phone)) {
            DeviceActions.restore(run, phone);
          }
        });
  }

  /**
   * Lets a device of the thief sync with the host, the folder or a member. The thief usually waits
   * for a removal, because the devices and writes that an admin has already received stay. The
   * thief prefers a member who knows of no final removal, and so accepts the thief's writes.
   */
  static void connect(Run run, SeededRandom random) {
    TheftActions.afterLoss(
        run,
        theft -> {
          Peer thief = drawDevice(theft, random);
          List<Peer> uninformed = theft.checks.uninformedPeers();
          Peer member =
              random.chance(0.7) && !uninformed.isEmpty()
                  ? random.pick(uninformed)
                  : run.drawPeer(random);
          if (random.chance(0.7) && !theft.checks.hasFinalRemoval()) {
            return;
          }
          if (random.chance(0.7)) {
            TheftActions.write(run, thief, DocumentLocation.draw(random));
          }
          if (random.chance(0.4) && run.hasHost()) {
            TheftActions.meetHost(run, thief);
          } else if (random.chance(0.6) && run.usesFolder()) {
            syncFolder(run, thief);
          } else if (random.chance(0.2)) {
            NetworkActions.meetInterrupted(run, thief, member, random.between(5, 30));
          } else {
            NetworkActions.meet(run, thief, member);
          }
        });
  }

  private static void syncFolder(Run run, Peer thief) {
    run.log(thief + " syncs with the folder once");
    StorageSync sync = thief.device.pleach().syncThrough(SharingActions.FOLDER);
    run.network.settle();
    sync.close();
  }

  /** Performs the thief's part of {@link TheftActions#stealFoundersDevice}. */
  static void misuseFoundersDevice(Run run, Theft theft, Peer witness, SeededRandom random) {
    Peer thief = theft.lostPhone;
    TheftActions.write(run, thief, DocumentLocation.draw(random));
    if (random.chance(0.6)) {
      Peer added = join(run, theft, drawInvite(run, theft, thief, random));
      run.network.disconnectAll();
      run.network.meet(added.device, thief.device);
      TheftActions.write(run, added, DocumentLocation.draw(random));
      run.network.meet(added.device, thief.device);
    }
    if (random.chance(0.7)) {
      AccountActions.removeDevice(run, thief, theft.otherPhone);
    }
    run.log(thief + " meets " + witness);
    run.network.meet(thief.device, witness.device);
  }
}
