package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Member;
import dev.pleach.port.PeerId;
import dev.pleach.replica.StorageSync;
import dev.pleach.test.ScenarioFailure;
import dev.pleach.test.TestDevice;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Ends all faults of a run, syncs all devices, and checks the final state. */
final class FinalChecks {
  private static final String FRESH = "fresh";

  private final Run run;
  private final Model model;

  FinalChecks(Run run) {
    this.run = run;
    this.model = run.model;
  }

  void check() {
    run.log("all faults end, and all devices sync");
    run.network.recover();
    if (run.has(Feature.REPLICATORS)) {
      NetworkActions.removeReplicators(run);
    }
    if (run.usesFolder()) {
      run.owner().device.pleach().syncThrough(SharingActions.FOLDER);
    }
    run.network.settle();
    if (run.has(Feature.ONLINE)) {
      checkReconnecting();
    }
    run.theft.ifPresent(Theft::end);
    if (run.has(Feature.SUBSCRIPTIONS)) {
      SubscriptionActions.checkAndSyncAll(run, writers());
    }
    if (run.has(Feature.RETENTION)) {
      PurgeActions.finishRetention(run);
    }
    if (run.hasAccounts() || run.checksJoins()) {
      run.accounts.checkMemberList();
      run.accounts.checkResignations();
      run.joins.checkExpiredInvites();
      JoinActions.inviteLateDevicesAgain(run);
    }
    List<Peer> writers = writers();
    if (writers.size() < run.peers.size()) {
      checkState(writers, false);
      run.log(Run.OWNER + " gives all members their rights back");
      restoreRights();
    }
    if (run.hasAccounts()) {
      run.accounts.readmitAll();
    }

    run.log("a fresh device joins");
    Peer fresh = run.join(FRESH, Role.WRITE, "*");
    if (run.has(Feature.FOLDER_JOINS)) {
      joinThroughFolder(fresh);
    }
    run.network.settle();
    if (run.isPrivate() && run.hasHost() && run.has(Feature.ATTACHMENTS)) {
      checkHostedAttachments(fresh);
    }
    checkState(writers(), true);
    run.accounts.checkJoins();
    if (run.has(Feature.CONFLICT_HANDLER)) {
      ConflictHandlers.check(run, run.peers.get(run.peers.size() - 1));
    }
    if (run.has(Feature.RECOVERY) && !run.has(Feature.BANDWIDTH)) {
      // The traffic check needs the founder's device.
      if (run.has(Feature.THEFT)) {
        TheftActions.stealFoundersDevice(run, fresh, run.randomFor("founder"));
      } else {
        run.accounts.checkRecovery(fresh);
      }
    }
  }

  /** Checks that a device can join through the folder at the final age of the database. */
  private void joinThroughFolder(Peer fresh) {
    run.log(fresh + " syncs only through the folder");
    run.network.disconnectAll();
    StorageSync sync = fresh.device.pleach().syncThrough(SharingActions.FOLDER);
    run.network.settle();
    run.joins.checkJoined(fresh, run.owner());
    sync.close();
    run.network.heal();
  }

  /**
   * Checks that connections which have lasted through the faults transfer as much as new
   * connections.
   */
  private void checkReconnecting() {
    List<Set<Edit>> before =
        run.peers.stream().map(peer -> run.ledger.editsOn(peer.device)).toList();
    run.network.disconnectAll();
    run.network.heal();
    run.network.settle();
    if (!before.equals(run.peers.stream().map(peer -> run.ledger.editsOn(peer.device)).toList())) {
      run.fail(
          Invariant.CONVERGENCE,
          Optional.empty(),
          "the sync has continued only on a new connection");
    }
  }

  /**
   * Returns the devices that may write according to the owner. A device whose invite was revoked or
   * lost is no member.
   */
  private List<Peer> writers() {
    if (!run.isPrivate()) {
      return List.copyOf(run.peers);
    }
    Set<PeerId> devices =
        run.owner().database().members().list().stream()
            .filter(member -> member.role().filter(Role::mayWrite).isPresent())
            .flatMap(member -> member.devices().stream())
            .filter(device -> !device.isOut())
            .map(Member.Device::peer)
            .collect(Collectors.toSet());
    for (Peer peer : run.peers.subList(0, 3)) {
      run.check(
          devices.contains(peer.device.peerId()) || run.rights.wasDemoted(peer.name()),
          Invariant.RIGHTS,
          () -> peer + " has lost its role without a decision");
    }
    return run.peers.stream().filter(peer -> devices.contains(peer.device.peerId())).toList();
  }

  /**
   * Readmits the members in turn, because a readmitted admin may bring a decision about the other
   * member.
   */
  private void restoreRights() {
    for (Peer peer : run.peers.subList(1, 3)) {
      if (!writers().contains(peer)) {
        MemberActions.changeRole(run, run.owner(), peer, Optional.of(Role.ADMIN));
        run.network.settle();
      }
    }
  }

  private void checkState(List<Peer> compared, boolean areAllWritesAuthorized) {
    for (Peer peer : compared) {
      DocumentLocation.COLLECTIONS.forEach(peer::createOrRestore);
    }
    RuleActions.checkFinal(run, compared);
    awaitLostParts(run, compared);
    checkConvergence(compared);
    run.checkSettled();
    if (run.mayPurge()) {
      new PurgeChecks(run, compared, areAllWritesAuthorized).check();
    }
    run.conservation.check();
    if (run.rights.hasDecisions() && run.has(Feature.TRANSACTIONS)) {
      run.conservation.checkDecidedAsWhole();
    }
    run.copies.checkDelivered(compared);
    for (Peer peer : compared) {
      checkErased(peer, compared);
      if (areAllWritesAuthorized && Checks.hasHiddenChanges(run, peer)) {
        run.fail(
            Invariant.CONVERGENCE, Optional.empty(), peer + " still " + peer.device.waitingFor());
      }
      if (areAllWritesAuthorized) {
        SyncStateChecks.checkFinal(run, peer);
        checkAttachments(peer);
      }
    }
  }

  /**
   * A document waits for a day if a part of a transaction is lost and no peer shows the document. A
   * device that joins afterwards must not wait again.
   */
  static void awaitLostParts(Run run, List<Peer> compared) {
    // The ledger does not track the fillers of large calls.
    boolean mayLackFillers = run.has(Feature.LARGE_CALLS) && !run.model.restored.isEmpty();
    if (!mayLackFillers
        && run.ledger
            .edits(edit -> edit.call.size() > 1 && !run.copies.mustExist(edit))
            .isEmpty()) {
      return;
    }
    run.network.settle();
    if (compared.stream()
        .anyMatch(peer -> !peer.name().equals(FRESH) && Checks.hasHiddenChanges(run, peer))) {
      compared.forEach(peer -> QueryChecks.checkStatus(run, peer));
      run.log("25 hours pass");
      run.network.disconnectAll();
      run.network.pass(Duration.ofHours(25));
      run.network.recover();
      run.network.settle();
    }
  }

  private void checkConvergence(List<Peer> compared) {
    if (compared.size() < 2) {
      run.network
          .settle(); // A reader may have changes for a collection that was just created again.
      return;
    }
    TestDevice[] others =
        compared.stream().skip(2).map(peer -> peer.device).toArray(TestDevice[]::new);
    try {
      run.network.assertConverged(compared.get(0).device, compared.get(1).device, others);
    } catch (ScenarioFailure e) {
      if (!e.reason().startsWith("the devices have not converged")) {
        throw e;
      }
      run.check(false, Invariant.CONVERGENCE, () -> Checks.abbreviate(e.reason()));
    }
  }

  /**
   * An erasure may be lost with the data of its device, or revoked with the rights of its author. A
   * device that is out delivers its erasures only when it joins again.
   */
  private void checkErased(Peer peer, List<Peer> members) {
    Set<TrackedDocument> erased =
        model.erased.keySet().stream()
            .filter(
                author -> !model.restored.contains(author) && !run.rights.hasLostAdminRole(author))
            .flatMap(
                author ->
                    model.erased.get(author).stream()
                        .filter(
                            document ->
                                members.stream()
                                    .anyMatch(
                                        one ->
                                            one.name().equals(author)
                                                || run.erasures.hasReached(one.device, document))))
            .collect(Collectors.toSet());
    for (Write write :
        run.ledger.edits(edit -> erased.contains(edit.document)).stream()
            .flatMap(edit -> edit.write.stream())
            .toList()) {
      run.check(
          !peer.device.diskContains(write.token()),
          Invariant.ERASED_IS_GONE,
          () -> "the erased " + write + " is on the disk of " + peer);
    }
  }

  /** A host with free quota must serve all attachments without the help of another device. */
  private void checkHostedAttachments(Peer fresh) {
    if (run.host().pleach().hostedUsers().stream().noneMatch(HostedUser::isFull)) {
      run.log(fresh + " reads the attachments from the host");
      run.network.partition(fresh.device, run.host());
      run.network.settle();
      checkAttachments(fresh);
      run.network.heal();
      run.network.settle();
    }
  }

  private void checkAttachments(Peer peer) {
    for (DocumentLocation location : DocumentLocation.ALL) {
      Optional<Document> document = peer.read(location);
      document
          .flatMap(one -> one.attachment("photo"))
          .ifPresent(photo -> read(peer, location, photo));
    }
  }

  private void read(Peer peer, DocumentLocation location, Attachment photo) {
    try (InputStream in = peer.device.pleach().attachments().open(photo)) {
      run.check(
          Arrays.equals(in.readAllBytes(), model.attachments.get(photo)),
          Invariant.ATTACHMENTS_READABLE,
          () -> peer + " reads other bytes from the attachment of " + location);
    } catch (IOException e) {
      run.check(
          model.attachmentExpiry.mayBeDeleted(
                  photo, run.has(Feature.PURGE) || run.has(Feature.RETENTION))
              || Exemption.ONLY_COPY.covers(run.attachments.isDiscarded(photo)),
          Invariant.ATTACHMENTS_READABLE,
          () -> peer + " cannot read the attachment of " + location + ": " + e.getMessage());
    }
  }
}
