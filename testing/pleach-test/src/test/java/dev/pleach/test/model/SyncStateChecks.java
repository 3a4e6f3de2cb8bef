package dev.pleach.test.model;

import dev.pleach.docdb.SyncState;
import java.util.List;
import java.util.Set;

/** Compares {@link SyncState} with the disks of all devices. */
final class SyncStateChecks {
  private SyncStateChecks() {}

  /** Checks that a device claims no more than is true. */
  static void check(Run run, Peer peer) {
    SyncState state = peer.database().syncState();
    List<String> local = peer.database().localCollections();
    for (String name : DocumentLocation.COLLECTIONS) {
      boolean isClaimed =
          local.contains(name)
              ? !state.incompleteCollections().contains(name) && !peer.subscribed.contains(name)
              : state.isComplete() && !peer.mayLack(name) && !run.model.dropped.contains(name);
      if (isClaimed) {
        run.claims.checkComplete(peer, name, "syncState");
      }
    }
    List<Edit> unsent = unsentEdits(run, peer);
    run.check(
        state.unsentDocuments() >= unsent.stream().map(edit -> edit.document).distinct().count()
            && (unsent.isEmpty() || !state.isSaved()),
        Invariant.DELIVERED,
        () -> peer + " reports " + state + ", but no other device has had " + unsent);
    long photos = countUnsentPhotos(run, peer);
    run.check(
        state.unsentAttachments() >= photos && (photos == 0 || !state.isSaved()),
        Invariant.DELIVERED,
        () -> peer + " reports " + state + ", but has the only copy of " + photos + " attachments");
  }

  /** Returns the edits of a device that no other device has ever stored. */
  static List<Edit> unsentEdits(Run run, Peer peer) {
    run.network.devices().forEach(run.ledger::blocksOn);
    return run.ledger.editsOn(peer.device).stream()
        .filter(edit -> run.copies.mustExistOn(peer.device, edit))
        .filter(edit -> !mayFollowRevokedErasure(run, edit))
        .filter(edit -> !mayBeErasedUnseen(run, peer, edit))
        .filter(
            edit ->
                run.recorder.devicesOf(edit.cid).stream().allMatch(peer.name()::equals)
                    && !run.copies.hasReachedFolder(edit))
        .toList();
  }

  /** A device that is out receives no erasure, and a peer with the erasure confirms the edit. */
  private static boolean mayBeErasedUnseen(Run run, Peer peer, Edit edit) {
    return Exemption.ERASED.covers(
        run.hasAccounts() && run.erasures.wasErased(edit.document) && run.rights.mayBeOut(peer));
  }

  /** A device stops syncing a new collection if the erasure of the former one is revoked. */
  static boolean mayFollowRevokedErasure(Run run, Edit edit) {
    return run.rights.hasDecisions()
        && run.model.erasedCollections.contains(edit.location().collection());
  }

  /** The tester cannot read the attachments in a folder. */
  private static long countUnsentPhotos(Run run, Peer peer) {
    if (!run.has(Feature.ATTACHMENTS) || run.usesFolder()) {
      return 0;
    }
    return DocumentLocation.ALL.stream()
        .filter(location -> !mayHaveHiddenReplacement(run, peer, location))
        .flatMap(location -> peer.read(location).stream())
        .flatMap(document -> document.attachment("photo").stream())
        .distinct()
        .filter(
            photo ->
                run.model.holders.getOrDefault(photo, Set.of()).equals(Set.of(peer.name()))
                    && peer.device.pleach().attachments().isLocal(photo))
        .count();
  }

  /**
   * Returns true if a document waits for a transaction. A stored edit that is not shown yet may
   * then have replaced the photo, and a replaced photo needs no delivery.
   */
  private static boolean mayHaveHiddenReplacement(Run run, Peer peer, DocumentLocation location) {
    return Exemption.WAITING.covers(
        DocumentView.read(run, peer, location).filter(DocumentView::isWaiting).isPresent());
  }

  /** Checks that a writer reports no missing work after all devices have synced. */
  static void checkFinal(Run run, Peer peer) {
    SyncState state = peer.database().syncState();
    run.check(
        state.unsentDocuments() == 0 || run.rights.hasDecisions(),
        Invariant.DELIVERED,
        () -> peer + " still reports " + state);
    // No complete source may be left after users have discarded data, or have limited each copy.
    run.check(
        !run.model.restored.isEmpty()
            || state.incompleteCollections().stream()
                .allMatch(name -> run.owner().subscribed.contains(name)),
        Invariant.COMPLETE,
        () -> peer + " still reports " + state);
  }
}
