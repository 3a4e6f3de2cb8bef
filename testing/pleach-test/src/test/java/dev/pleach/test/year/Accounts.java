package dev.pleach.test.year;

import java.util.List;

/**
 * Follows the recipes of {@code docs/how-to/accounts.md}. The caller connects the devices that a
 * recipe needs.
 */
final class Accounts<A extends App> {
  private final Year<A> year;

  Accounts(Year<A> year) {
    this.year = year;
  }

  /** Checks that a device which has had time to sync is a member, and shows its screens. */
  boolean checkJoined(Device<A> device, String situation) {
    if (!hasJoined(device)) {
      year.devices.withoutCrash(year.devices::settle);
      if (!hasJoined(device)) {
        year.findings.add(
            Symptom.JOIN_FAILS, device, situation + ": " + device.members().joinFailure());
        return false;
      }
      year.findings.add(Symptom.LATE, device, "the join " + situation);
    }
    year.findings.countEvent("joins", device);
    return true;
  }

  private boolean hasJoined(Device<A> device) {
    return year.devices.isReady(device)
        && device.members().self().isPresent()
        && device.members().joinFailure().isEmpty();
  }

  /** Signs a device out if its work is saved. Returns false if the user must try again later. */
  boolean signOut(Device<A> device) {
    return giveUpAccess(device, "signOut", () -> device.members().signOut());
  }

  /** Lets a member leave if its work is saved. Returns false if the user must try again later. */
  boolean leave(Device<A> device) {
    return giveUpAccess(device, "leaving", () -> device.members().revoke(device.user));
  }

  private boolean giveUpAccess(Device<A> device, String name, Runnable decision) {
    if (!year.status.sync(device, "before " + name)) {
      return false;
    }
    if (!device.syncState().isSaved()) {
      boolean isJustified = !year.expectedStatus(device).hasSentPhotos();
      Symptom symptom = isJustified ? Symptom.SIGN_OUT_POSTPONED : Symptom.NOT_SAVED;
      year.findings.add(symptom, device, "before " + name + ": " + device.syncState());
      return false;
    }
    // The user has now been told that all work is saved.
    for (Operation operation : List.copyOf(device.copy.unsent)) {
      operation.wasShownAsSaved = true;
    }
    year.status.readProblems(device);
    year.devices.runUntilDone(
        device,
        name,
        () -> {
          // A crash can interrupt the call after the decision is stored.
          if (device.members().self().flatMap(member -> member.role()).isPresent()) {
            decision.run();
          }
        });
    device.hasLostAccess = true;
    year.findings.countEvent("sign-outs", device);
    year.status.sync(device, "after " + name);
    return true;
  }

  /** Removes a lost device. Returns false if the admin must try again later. */
  boolean removeDevice(Device<A> admin, Device<A> lost) {
    return remove(
        admin,
        "removeDevice",
        () -> {
          boolean isListed =
              admin.members().list().stream()
                  .flatMap(member -> member.devices().stream())
                  .anyMatch(listed -> listed.peer().equals(lost.simulated.peerId()));
          if (isListed) {
            admin.members().removeDevice(lost.simulated.peerId());
          }
        });
  }

  /** Removes a member whose device stays in use. Returns false if the admin must try again. */
  boolean removeMember(Device<A> admin, Device<A> removed) {
    if (!remove(admin, "revoke", () -> admin.members().revoke(removed.user))) {
      return false;
    }
    year.status.readProblems(removed);
    removed.hasLostAccess = true;
    year.ledger.revoke(removed.copy);
    return true;
  }

  private boolean remove(Device<A> admin, String name, Runnable decision) {
    if (!year.status.sync(admin, "before " + name)) {
      return false;
    }
    year.devices.runUntilDone(admin, name, decision);
    year.findings.countEvent("removals", admin);
    return true;
  }
}
