package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Members;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.TestDevice;
import dev.pleach.test.model.SignIns.Invitation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Performs the actions with which the members respond to a theft. {@link ThiefActions} has the
 * actions of the thief. The first action of either class loses the phone.
 */
final class TheftActions {
  private static final int NEW_ADMINS_MAX = 2;

  private TheftActions() {}

  /**
   * Runs a step of the theft, and first loses the phone if necessary. Does nothing if an earlier
   * step has removed the phone or has signed the phone in again.
   */
  static void afterLoss(Run run, Consumer<Theft> step) {
    Theft theft = run.theft.orElseThrow();
    if (!theft.hasHappened() && theft.isInFirstSignIn(theft.lostPhone)) {
      run.attempt(() -> leaveInvites(run, theft, run.randomFor("older invites")));
      theft.losePhone();
    }
    if (theft.hasHappened()) {
      step.accept(theft);
    }
  }

  /** Lets the phone create invites before its loss, which the owner usually receives. */
  private static void leaveInvites(Run run, Theft theft, SeededRandom random) {
    boolean invites = random.chance(0.4);
    // A later backup would return the same secret without a new entry.
    boolean backsUp = random.chance(0.2) && !run.has(Feature.BACKUPS);
    if (invites) {
      leaveInvite(run, theft);
    }
    if (backsUp) {
      leaveBackupInvite(run, theft);
    }
    if ((invites || backsUp) && random.chance(0.8)) {
      NetworkActions.meet(run, theft.lostPhone, run.owner());
      NetworkActions.meet(run, theft.lostPhone, theft.otherPhone);
    }
  }

  static void leaveInvite(Run run, Theft theft) {
    run.log(theft.lostPhone + " creates a device invite that stays open");
    SignIns.Invitation invite = AccountActions.inviteOwnDevice(run, theft.lostPhone);
    theft.openInvites.add(invite);
    theft.leftInvites.add(invite);
  }

  static void leaveBackupInvite(Run run, Theft theft) {
    Peer phone = theft.lostPhone;
    run.log(phone + " creates the invite of a backup");
    Invite addresses = new Invite(phone.database().id(), List.of(phone.device.address()));
    theft.backupInvite =
        Optional.of(
            run.signIns.invite(
                phone,
                run.signIns.current(phone).member(),
                SignIn.Kind.OWN_DEVICE,
                () -> addresses.withSecret(phone.database().members().archiveSecret())));
  }

  /** Lets the other phone remove the lost phone, and usually tell an admin. */
  static void removeAsMember(Run run, SeededRandom random) {
    afterLoss(
        run,
        theft -> {
          remove(run, theft, theft.otherPhone, theft.lostPhone);
          if (random.chance(0.75)) {
            deliver(run, theft.otherPhone, run.owner(), random);
          }
        });
  }

  /**
   * Lets an admin remove the lost phone. The admin may first sync or write another member entry,
   * and usually also removes the thief's devices that its member list shows.
   */
  static void removeAsAdmin(Run run, SeededRandom random) {
    afterLoss(
        run,
        theft -> {
          Peer admin = drawAdmin(run, theft, random);
          if (random.chance(0.4)) {
            deliver(run, theft.otherPhone, admin, random);
          }
          if (random.chance(0.25)) {
            run.log(admin + " creates a device invite");
            AccountActions.inviteOwnDevice(run, admin);
          }
          removeAndTell(run, theft, admin, random);
        });
  }

  private static Peer drawAdmin(Run run, Theft theft, SeededRandom random) {
    Peer drawn = AccountActions.drawAdmin(run, random);
    return random.chance(0.3) && !theft.newAdmins.isEmpty() ? random.pick(theft.newAdmins) : drawn;
  }

  private static void removeAndTell(Run run, Theft theft, Peer admin, SeededRandom random) {
    if (random.chance(0.25)) {
      Peer peer = random.chance(0.4) ? random.pick(theft.thiefDevices()) : run.drawPeer(random);
      boolean usesHost = random.chance(0.5) && run.hasHost();
      removeAfterSync(run, theft, admin, usesHost ? run.host() : peer.device);
    } else {
      remove(run, theft, admin, theft.lostPhone);
    }
    if (random.chance(0.7)) {
      theft.thiefDevices().stream()
          .filter(device -> AccountActions.isActive(admin, device))
          .forEach(device -> remove(run, theft, admin, device));
    }
    if (random.chance(0.6)) {
      deliver(run, admin, run.drawPeer(random), random);
    }
    if (random.chance(0.3)) {
      ThiefActions.connect(run, random);
    }
  }

  /** Removes one of the thief's devices, and records what the call must achieve. */
  static void remove(Run run, Theft theft, Peer caller, Peer device) {
    if (AccountActions.isListed(caller, device)) {
      theft.checks.add(TheftRemoval.perform(run, theft, caller, device, Duration.ZERO));
      run.conservation.check();
    }
  }

  /** Removes the lost phone with the default sync, while the admin can reach one other device. */
  static void removeAfterSync(Run run, Theft theft, Peer admin, TestDevice reachable) {
    if (!AccountActions.isListed(admin, theft.lostPhone) || reachable.equals(admin.device)) {
      return;
    }
    run.log(admin + " can reach " + reachable);
    run.network.heal();
    run.network.devices().stream()
        .filter(other -> !other.equals(admin.device) && !other.equals(reachable))
        .forEach(run.network::partition);
    try {
      theft.checks.add(
          TheftRemoval.perform(run, theft, admin, theft.lostPhone, Members.SYNC_TIMEOUT));
    } finally {
      run.resetLinks();
    }
    run.conservation.check();
  }

  /** Lets a new admin join, who is junior to all other admins, and often remove the lost phone. */
  static void addAdmin(Run run, SeededRandom random) {
    afterLoss(
        run,
        theft -> {
          if (theft.newAdmins.size() < NEW_ADMINS_MAX) {
            Peer admin = addAdmin(run, theft);
            if (run.randomFor("cancellation by " + admin.name()).chance(0.7)) {
              cancelOpenInvites(run, theft, admin);
            }
            if (random.chance(0.6)) {
              removeAndTell(run, theft, admin, random);
            }
          }
        });
  }

  static Peer addAdmin(Run run, Theft theft) {
    String name = "admin" + run.peers.size();
    run.log(name + " joins as an admin");
    Peer admin = run.join(name, Role.ADMIN, "*");
    theft.newAdmins.add(admin);
    NetworkActions.meet(run, admin, run.owner());
    return admin;
  }

  /** Lets an admin cancel the invites of the lost phone that its member list shows as open. */
  static void cancelOpenInvites(Run run, Theft theft, Peer admin) {
    Members members = admin.database().members();
    for (SignIns.Invitation invite : theft.leftInvites) {
      Cid entry = invite.entry().orElseThrow();
      members.list().stream()
          .flatMap(member -> member.invites().stream())
          .filter(entry.digest().hex()::startsWith)
          .forEach(
              id -> {
                run.log(admin + " cancels the invite of the lost phone");
                members.revoke(id, Duration.ZERO);
                run.rights.onInviteCancelled(entry);
              });
    }
  }

  /** Lets a new phone use the recovery link, and remove the lost phone. */
  static void recover(Run run, SeededRandom random) {
    afterLoss(
        run,
        theft -> {
          if (theft.newAdmins.size() < NEW_ADMINS_MAX) {
            Peer source = random.chance(0.5) ? theft.otherPhone : run.owner();
            removeAndTell(run, theft, recover(run, theft, source), random);
          }
        });
  }

  static Peer recover(Run run, Theft theft, Peer source) {
    String name = "spare" + run.peers.size();
    run.log(name + " joins with the recovery link");
    Invitation link = Invitation.ofRecovery(run.model.recoveryLink.orElseThrow());
    Peer phone = run.join(name, link, Role.OWNER, "*");
    theft.newAdmins.add(phone);
    NetworkActions.meet(run, phone, source);
    return phone;
  }

  /** Lets a member write, most often on the other phone, whose write stays unsent. */
  static void writeAsMember(Run run, SeededRandom random) {
    Peer drawn = run.drawPeer(random);
    afterLoss(
        run,
        theft ->
            write(
                run, random.chance(0.6) ? theft.otherPhone : drawn, DocumentLocation.draw(random)));
  }

  static void write(Run run, Peer peer, DocumentLocation location) {
    run.attempt(
        () ->
            EditActions.update(
                run, peer, location, "sets rank 1", (write, seen) -> Change.set("rank", 1)));
  }

  /** Passes the changes of one device to another device, directly or through the host. */
  private static void deliver(Run run, Peer sender, Peer receiver, SeededRandom random) {
    if (run.hasHost() && random.chance(0.6)) {
      for (Peer peer : List.of(sender, receiver)) {
        meetHost(run, peer);
      }
    } else if (!sender.equals(receiver)) {
      NetworkActions.meet(run, sender, receiver);
    }
    run.conservation.check();
  }

  static void meetHost(Run run, Peer peer) {
    run.log(peer + " meets the host");
    run.network.meet(peer.device, run.host());
    run.checkSettled();
  }

  /**
   * Lets a thief take the founder's first device, which only a recovered device outranks. This is
   * the last part of a scenario, because the other checks use that device as their reference.
   *
   * @param witness a writer who learns of the removal only after meeting the thief
   */
  static void stealFoundersDevice(Run run, Peer witness, SeededRandom random) {
    Peer founder = run.owner();
    run.log(founder + " adds a second phone");
    Peer second = run.join("second", AccountActions.inviteOwnDevice(run, founder), Role.OWNER, "*");
    run.network.settle();
    Theft theft = new Theft(run, founder, second);
    run.theft = Optional.of(theft);
    if (random.chance(0.4)) {
      leaveInvite(run, theft);
      run.network.settle();
    }
    theft.losePhone();
    run.network.disconnectAll();
    if (random.chance(0.7)) {
      theft.checks.add(TheftRemoval.perform(run, theft, second, founder, Duration.ZERO));
    }
    run.log("a replacement joins with the recovery link");
    Invitation link = Invitation.ofRecovery(run.model.recoveryLink.orElseThrow());
    Peer replacement = run.join("replacement", link, Role.OWNER, "*");
    run.network.meet(replacement.device, second.device);
    theft.checks.add(TheftRemoval.perform(run, theft, replacement, founder, Duration.ZERO));
    run.network.meet(replacement.device, second.device);
    theft.checks.onOwnRemovalDecided();
    write(run, second, DocumentLocation.draw(random));
    ThiefActions.misuseFoundersDevice(run, theft, witness, random);
    run.log("all devices sync");
    run.network.heal();
    run.network.settle();
    write(run, witness, DocumentLocation.draw(random));
    run.network.settle();
    theft.checks.check();
    theft.checks.checkOtherPhoneKnowsRole();
  }
}
