package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.model.SignIns.Invitation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records the theft of one of a member's two phones: the devices and invites that the thief has,
 * and the calls that remove these devices. Until the loss, the phone is an ordinary device.
 */
final class Theft {
  static final String MEMBER = "dan";

  final Peer lostPhone;
  final Peer otherPhone;
  final TheftChecks checks;

  /** The invites that the lost phone has created before the loss, and that the thief may use. */
  final List<Invitation> openInvites = new ArrayList<>();

  /** All invites that the lost phone has left, including those that the thief has used. */
  final List<Invitation> leftInvites = new ArrayList<>();

  /** The invite of the lost phone's backup, which any number of devices can use. */
  Optional<Invitation> backupInvite = Optional.empty();

  /** The admin devices that have joined since the loss. */
  final List<Peer> newAdmins = new ArrayList<>();

  private final Run run;
  private final List<Peer> thiefDevices = new ArrayList<>();

  /** The ways in which the lost phone has joined. */
  enum Phone {
    /** The lost phone has joined first, and has invited the other phone. */
    FIRST,
    /** The lost phone has joined first, and an admin has added the other phone. */
    FIRST_BESIDE_ADDED,
    /** The other phone has invited the lost phone. */
    LATER,
    /** An admin has added the lost phone with {@code inviteDevice}. */
    ADDED
  }

  /** The member who will lose a phone. */
  record Victim(Role role, Phone lostPhone) {
    /** Prefers a writer's first phone, which is the most common case and the hardest to remove. */
    static Victim draw(SeededRandom random) {
      return new Victim(
          random.pick(
              List.of(
                  Role.READ,
                  Role.WRITE,
                  Role.WRITE,
                  Role.WRITE,
                  Role.ADMIN,
                  Role.ADMIN,
                  Role.OWNER)),
          random.chance(0.3) ? Phone.FIRST : random.pick(List.of(Phone.values())));
    }
  }

  Theft(Run run, Peer lostPhone, Peer otherPhone) {
    this.run = run;
    this.lostPhone = lostPhone;
    this.otherPhone = otherPhone;
    this.checks = new TheftChecks(run, this);
  }

  /** Adds the member and both phones, and syncs all devices. */
  static Theft addVictim(Run run, Victim victim) {
    run.network.heal();
    Peer first = run.join(MEMBER, victim.role(), "*");
    run.network.settle();
    boolean isAdded = List.of(Phone.ADDED, Phone.FIRST_BESIDE_ADDED).contains(victim.lostPhone());
    Invitation invitation =
        isAdded
            ? AccountActions.inviteDevice(run, run.owner(), MEMBER)
            : AccountActions.inviteOwnDevice(run, first);
    Peer second = run.join(MEMBER + "2", invitation, victim.role(), "*");
    run.network.settle();
    boolean isFirst = List.of(Phone.FIRST, Phone.FIRST_BESIDE_ADDED).contains(victim.lostPhone());
    Theft theft = isFirst ? new Theft(run, first, second) : new Theft(run, second, first);
    run.theft = Optional.of(theft);
    run.resetLinks();
    return theft;
  }

  boolean hasHappened() {
    return !thiefDevices.isEmpty();
  }

  /** Returns true if no step has ended or replaced the first sign-in of a device. */
  boolean isInFirstSignIn(Peer peer) {
    List<SignIn> signIns = run.signIns.ofDevice(peer.name());
    return signIns.size() == 1 && !run.rights.mayBeRemoved(signIns.get(0));
  }

  /** Gives the phone to the thief, who copies its state and keeps the phone offline. */
  void losePhone() {
    run.log(
        "a thief takes "
            + lostPhone
            + ", a device of a member with the role "
            + lostPhone.initialRole);
    thiefDevices.add(lostPhone);
    run.resetLinks();
    lostPhone.snapshot = Optional.of(lostPhone.device.snapshot());
    if (run.usesFolder()) {
      lostPhone.device.restart(); // The restart ends the sync with the folder.
    }
  }

  void addThiefDevice(Peer peer) {
    thiefDevices.add(peer);
  }

  /**
   * Returns the lost phone and the devices that the thief has added, or nothing before the loss.
   */
  List<Peer> thiefDevices() {
    return List.copyOf(thiefDevices);
  }

  boolean hasTaken(Peer peer) {
    return thiefDevices.contains(peer);
  }

  /** Counts the devices that exist only for the theft. The other phone is an ordinary device. */
  int countExtraDevices() {
    return Math.max(1, thiefDevices.size()) + newAdmins.size();
  }

  /**
   * Makes the last checks on a network that has settled. The thief's devices then become ordinary
   * devices, to which the final checks give new invites.
   */
  void end() {
    if (hasHappened()) {
      TheftActions.write(run, run.owner(), DocumentLocation.ALL.get(0));
      run.network.settle();
      checks.check();
      checks.checkOtherPhoneKnowsRole();
    }
    run.theft = Optional.empty();
  }
}
