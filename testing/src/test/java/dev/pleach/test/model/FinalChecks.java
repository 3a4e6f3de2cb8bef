package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.test.ScenarioFailure;
import dev.pleach.test.TestDevice;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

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
    run.network.settle();
    if (run.has(Feature.SUBSCRIPTIONS)) {
      SubscriptionActions.checkAndSyncAll(run, writers());
    }
    if (run.has(Feature.RETENTION)) {
      PurgeActions.finishRetention(run);
    }
    Set<String> writers = writers();
    if (writers.size() < run.peers.size()) {
      checkState(peer -> writers.contains(peer.name()), false);
      run.log(Run.OWNER + " gives all members their rights back");
      restoreRights(writers);
    }
    if (run.mayPurge() && run.has(Feature.FOLDER)) {
      run.log(Run.OWNER + " begins to sync with the folder");
      run.owner().device.pleach().syncThrough(SharingActions.FOLDER);
    }
    run.log("a fresh device joins");
    run.join(FRESH, Role.WRITE, "*");
    run.network.settle();
    checkState(peer -> true, true);
    if (run.has(Feature.CONFLICT_HANDLER)) {
      ConflictHandlers.check(run, run.peers.get(run.peers.size() - 1));
    }
  }

  /** Returns the devices that may write according to the owner. */
  private Set<String> writers() {
    Set<String> names = new HashSet<>();
    run.peers.forEach(peer -> names.add(peer.name()));
    if (run.has(Feature.MEMBERS)) {
      names.retainAll(
          run.owner().database().members().list().stream()
              .filter(member -> member.role().filter(Role::mayWrite).isPresent())
              .filter(member -> !member.isInvited())
              .map(Member::name)
              .toList());
    }
    return names;
  }

  /**
   * Restores the rights of demoted members. A late joiner whose invite has expired or was lost in a
   * restore is removed from the run.
   */
  private void restoreRights(Set<String> writers) {
    Members members = run.owner().database().members();
    for (Peer peer : List.copyOf(run.peers)) {
      if (!writers.contains(peer.name()) && model.demoted.containsKey(peer.name())) {
        members.grant(peer.name(), Role.ADMIN, List.of());
      } else if (!writers.contains(peer.name())) {
        run.peers.remove(peer);
      }
    }
    run.network.settle();
  }

  private void checkState(Predicate<Peer> isCompared, boolean areAllWritesAuthorized) {
    List<Peer> compared = run.peers.stream().filter(isCompared).toList();
    for (Peer peer : compared) {
      DocumentLocation.COLLECTIONS.forEach(peer.database()::createCollection);
    }
    if (model.hasLostData && run.has(Feature.TRANSACTIONS)) {
      awaitLostParts(compared);
    }
    checkConvergence(compared);
    run.checkSettled();
    if (run.mayPurge()) {
      new PurgeChecks(run, compared, areAllWritesAuthorized).check();
    }
    Set<String> names = new HashSet<>();
    compared.forEach(peer -> names.add(peer.name()));
    DocumentChecks documents = new DocumentChecks(run, areAllWritesAuthorized);
    documents.checkDurability(model.mustSurvive(names::contains));
    DocumentLocation.ALL.forEach(documents::checkDocument);
    checkAccounts(areAllWritesAuthorized);
    for (Peer peer : compared) {
      checkErased(peer);
      if (areAllWritesAuthorized) {
        checkAttachments(peer);
      }
    }
  }

  /**
   * A document waits for a day if a part of a transaction is lost and no peer shows the document. A
   * device that joins afterwards must not wait again.
   */
  private void awaitLostParts(List<Peer> compared) {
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

  /** Erasing a collection or restoring a snapshot may remove one half of a transfer on purpose. */
  private void checkAccounts(boolean areAllDevicesMembers) {
    if (!model.erasedScopes.isEmpty()) {
      return;
    }
    List<BigDecimal> balances =
        DocumentLocation.COLLECTIONS.stream()
            .map(
                name ->
                    run.twin.read(
                        run.owner(), new DocumentLocation(name, DocumentLocation.ACCOUNT)))
            .flatMap(Optional::stream)
            .map(account -> account.decimal("balance").orElse(BigDecimal.ZERO))
            .toList();
    boolean areAllPresent = balances.size() == DocumentLocation.COLLECTIONS.size();
    // All devices may have dropped their copies, or the only complete copy may be lost or belong to
    // a removed member.
    run.check(
        areAllPresent
            || run.has(Feature.DROP_COLLECTION)
            || ((model.hasLostData || !areAllDevicesMembers) && !model.subscribers.isEmpty()),
        Invariant.DURABILITY,
        () -> "an account that nobody has deleted is lost");
    long expected = (long) balances.size() * DocumentLocation.OPENING_BALANCE;
    run.check(
        !areAllPresent
            || model.hasLostData
            || balances.stream()
                    .reduce(BigDecimal.ZERO, BigDecimal::add)
                    .compareTo(BigDecimal.valueOf(expected))
                == 0,
        Invariant.ATOMICITY,
        () -> "the balances " + balances + " do not add up to " + expected);
  }

  private void checkErased(Peer peer) {
    for (Write write : model.mustBeErased()) {
      run.check(
          !peer.device.diskContains(write.token()),
          Invariant.ERASED_IS_GONE,
          () -> "the erased " + write + " is on the disk of " + peer);
    }
  }

  /**
   * Checks that a device can read all attachments. The check is skipped after a restore, because a
   * restored device may have lost the only copy of the bytes after it had sent the document.
   */
  private void checkAttachments(Peer peer) {
    if (!model.restored.isEmpty()) {
      return;
    }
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
          model.attachmentExpiry.mayBeDeleted(photo),
          Invariant.ATTACHMENTS_READABLE,
          () -> peer + " cannot read the attachment of " + location + ": " + e.getMessage());
    }
  }
}
