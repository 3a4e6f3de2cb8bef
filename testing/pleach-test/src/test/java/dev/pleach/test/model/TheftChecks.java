package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that an admin's removal of a stolen device is final on each device that the removal has
 * reached, and that the member's other phone is unaffected.
 */
final class TheftChecks {
  private final Run run;
  private final Theft theft;
  private final List<TheftRemoval> removals = new ArrayList<>();

  /** For each write of a member, the final removals that had reached the writing device. */
  private final Map<Write, List<TheftRemoval>> laterWrites = new LinkedHashMap<>();

  /** The state of each device at its last check. */
  private final Map<Peer, List<Object>> checked = new HashMap<>();

  /** The number of blocks that existed when the removal of an admin's own device was decided. */
  private int ownRemovalDecidedAt = Integer.MAX_VALUE;

  TheftChecks(Run run, Theft theft) {
    this.run = run;
    this.theft = theft;
  }

  void add(TheftRemoval removal) {
    removals.add(removal);
  }

  /** Records that an admin who has removed an own device has since synced with a peer. */
  void onOwnRemovalDecided() {
    ownRemovalDecidedAt = run.recorder.size();
  }

  boolean hasFinalRemoval() {
    return removals.stream().anyMatch(TheftRemoval::isFinal);
  }

  /** Returns the members' devices that no final removal has reached. */
  List<Peer> uninformedPeers() {
    return run.honestPeers().stream().filter(peer -> finalRemovalsOn(peer).isEmpty()).toList();
  }

  /** Records which removals precede the writes that a device is about to make. */
  void beforeWrite(Peer peer, List<Intent> intents) {
    if (!theft.hasTaken(peer)) {
      List<TheftRemoval> known = finalRemovalsOn(peer);
      intents.forEach(intent -> intent.write().ifPresent(write -> laterWrites.put(write, known)));
    }
  }

  private List<TheftRemoval> finalRemovalsOn(Peer peer) {
    return removals.stream().filter(one -> mustHold(one) && one.hasReached(run, peer)).toList();
  }

  /** A call that finds the final removal of another admin relies on that removal. */
  private boolean mustHold(TheftRemoval removal) {
    return removal.isFinal()
        && !removal.mayBeVoid(run, theft)
        && (removal.caller().peer().equals(run.owner())
            || removals.subList(0, removals.indexOf(removal)).stream()
                .filter(earlier -> earlier.isFinal() && removal.log().containsAll(earlier.log()))
                .noneMatch(earlier -> earlier.mayBeVoid(run, theft)));
  }

  void check() {
    checkLaterWrites();
    for (Peer peer : run.honestPeers()) {
      List<TheftRemoval> known = finalRemovalsOn(peer);
      List<Object> state = List.of(peer.device.pleach(), peer.device.writeCount(), known.size());
      if (!known.isEmpty() && !state.equals(checked.put(peer, state))) {
        List<DocumentView> views = DocumentView.readAll(run, peer);
        for (TheftRemoval removal : known) {
          checkMemberList(peer, removal);
          views.forEach(view -> checkThiefWrites(view, removal));
        }
        checkOtherPhone(peer, views);
      }
    }
  }

  /** The check of the keys also covers the blocks that a thief could copy from a folder. */
  private void checkLaterWrites() {
    for (Edit edit : run.ledger.edits(one -> one.write.isPresent())) {
      Write write = edit.write.orElseThrow();
      for (TheftRemoval removal : laterWrites.getOrDefault(write, List.of())) {
        for (Peer thief : mustHold(removal) ? devicesEndedBy(removal) : List.<Peer>of()) {
          run.check(
              thief.read(write.location()).stream()
                  .noneMatch(document -> run.model.writesIn(document).contains(write)),
              Invariant.REMOVAL_IS_FINAL,
              () -> thief + " reads " + write + " after its removal by " + removal.caller());
          run.check(
              !run.recorder.canDecrypt(thief.device, edit.document.scope().scopeId(), edit.cid),
              Invariant.REMOVAL_IS_FINAL,
              () ->
                  thief + " has the key of " + write + " after its removal by " + removal.caller());
        }
      }
    }
  }

  private List<Peer> devicesEndedBy(TheftRemoval removal) {
    return theft.thiefDevices().stream().filter(one -> removal.ends(run, theft, one)).toList();
  }

  private void checkMemberList(Peer peer, TheftRemoval removal) {
    for (Peer thief : devicesEndedBy(removal)) {
      if (!thief.equals(removal.device())
          && run.signIns.isAmong(run.signIns.current(thief), run.ledger.blocksOn(peer.device))) {
        run.milestones.add(Milestone.THIEF_DEVICE_IGNORED);
      }
      run.check(
          !AccountActions.isActive(peer, thief),
          Invariant.REMOVAL_IS_FINAL,
          () -> peer + " lists " + thief + " as a member after the removal by " + removal.caller());
    }
  }

  private void checkThiefWrites(DocumentView view, TheftRemoval removal) {
    for (Edit edit : view.expected().edits) {
      if (removal.ends(run, theft, run.signIns.of(edit.cid)) && isNewWrite(edit, removal)) {
        run.milestones.add(Milestone.THIEF_WRITE_REVOKED);
        run.check(
            view.expected().revoked.contains(edit),
            Invariant.REMOVAL_IS_FINAL,
            () -> view + ": " + edit + " has effect after the removal by " + removal.caller());
      }
    }
  }

  /**
   * Returns true if the caller lacked an edit, and no admin has listed or accepted the edit. A
   * collection that the caller lacks stays undecided, and so does the removal of an admin's own
   * device.
   */
  private boolean isNewWrite(Edit edit, TheftRemoval removal) {
    boolean isOwnDevice =
        removal.caller().member().equals(run.signIns.current(removal.device()).member());
    return !run.rights.mayKeep(removal.decision(), edit)
        && !removal.decision().isUndecided(edit)
        && (!isOwnDevice || run.recorder.positionOf(edit.cid) >= ownRemovalDecidedAt)
        && !run.rights.isListedByRemoval(edit)
        && !isAcceptedByConcurrentRemoval(edit, removal)
        && !run.rights.isAccepted(edit);
  }

  /**
   * A removal accepts the received writes of a device whose join has arrived during its sync. Like
   * a listing, that acceptance adds to a final removal that the caller lacked.
   */
  private boolean isAcceptedByConcurrentRemoval(Edit edit, TheftRemoval removal) {
    SignIn author = run.signIns.of(edit.cid);
    return removals.stream()
        .filter(other -> !other.log().containsAll(removal.log()))
        .filter(other -> run.signIns.isAmong(author, other.log()))
        .filter(other -> !run.signIns.isAmong(author, other.decision().received()))
        .anyMatch(other -> other.decision().received().contains(edit.cid));
  }

  private void checkOtherPhone(Peer peer, List<DocumentView> views) {
    Peer phone = theft.otherPhone;
    if (!mustKeepOtherPhone(peer)) {
      return;
    }
    if (run.rights.removalsOf(phone).stream()
        .anyMatch(run.ledger.blocksOn(peer.device)::contains)) {
      run.milestones.add(Milestone.THIEF_REMOVAL_IGNORED);
    }
    checkRights(peer);
    for (DocumentView view : views) {
      Optional<Edit> revoked =
          view.expected().revoked.stream()
              .filter(edit -> edit.author.equals(phone.name()))
              .filter(edit -> !run.rights.isInRevokedPurge(view, edit))
              .findFirst();
      run.check(
          revoked.isEmpty(),
          Invariant.OTHER_PHONE_STAYS,
          () -> view + ": " + revoked.orElseThrow() + " is revoked");
    }
  }

  /**
   * Returns true if a final removal on a device voids each decision about the other phone. A
   * decision of the thief that the caller had already received stays in effect.
   */
  private boolean mustKeepOtherPhone(Peer peer) {
    List<SignIn> signIns = run.signIns.ofDevice(theft.otherPhone.name());
    List<TheftRemoval> known = finalRemovalsOn(peer);
    return signIns.size() == 1
        && !known.isEmpty()
        && run.rights
            .about(signIns.get(0))
            .allMatch(
                decision ->
                    known.stream()
                        .anyMatch(
                            removal ->
                                removal.isByEndedSignIn(run, theft, decision)
                                    && !removal.keptEntries().contains(decision.entry())));
  }

  /** Checks after the final sync that the other phone knows that it has kept its role. */
  void checkOtherPhoneKnowsRole() {
    if (run.honestPeers().stream().anyMatch(this::mustKeepOtherPhone)) {
      checkRights(theft.otherPhone);
    }
  }

  private void checkRights(Peer viewer) {
    Peer phone = theft.otherPhone;
    List<Role> roles =
        viewer.database().members().list().stream()
            .filter(
                member ->
                    member.devices().stream()
                        .anyMatch(one -> one.peer().equals(phone.device.peerId()) && !one.isOut()))
            .flatMap(member -> member.role().stream())
            .toList();
    if (!roles.equals(List.of(phone.initialRole))) {
      run.fail(
          Invariant.OTHER_PHONE_STAYS,
          Optional.empty(),
          viewer + " lists " + phone + " with the roles " + roles);
    }
  }
}
