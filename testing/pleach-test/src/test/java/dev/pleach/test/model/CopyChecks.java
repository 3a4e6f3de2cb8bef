package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.Document;
import dev.pleach.replica.Problem;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks that a device deletes an edit only at the user's request, and that some copy of each edit
 * remains.
 */
final class CopyChecks {
  private final Run run;

  /** The blocks of each device at the last check. */
  private final Map<TestDevice, Set<Cid>> stored = new HashMap<>();

  /**
   * For each device, the edits that the user has discarded by a restore or with {@code DISCARD}.
   */
  private final Map<Peer, Set<Edit>> discarded = new HashMap<>();

  private final Set<Edit> lost = new HashSet<>();
  private final Set<Edit> uploaded = new HashSet<>();

  /** The lost edits whose last copy an erasure has deleted. */
  private final Set<Edit> erased = new HashSet<>();

  CopyChecks(Run run) {
    this.run = run;
  }

  /** Records that the user is about to discard the matching edits on a device. */
  void discard(Peer peer, Predicate<Edit> filter) {
    discarded
        .computeIfAbsent(peer, any -> new HashSet<>())
        .addAll(Ledger.select(run.ledger.editsOn(peer.device), filter));
  }

  /** Returns true if an edit was neither erased on any device nor lost in an earlier step. */
  boolean mustExist(Edit edit) {
    return run.network.devices().stream().allMatch(device -> mustExistOn(device, edit));
  }

  /** Returns true if an edit was neither erased on one device nor lost in an earlier step. */
  boolean mustExistOn(TestDevice device, Edit edit) {
    return !lost.contains(edit)
        && !Exemption.ERASED.covers(run.erasures.hasReached(device, edit.document));
  }

  /** Returns true if the last copy of an edit is gone without an erasure. */
  boolean isDiscarded(Edit edit) {
    return lost.contains(edit) && !erased.contains(edit);
  }

  void check() {
    Set<Edit> droppedOnPurpose = new HashSet<>();
    for (Peer peer : run.peers) {
      Set<Cid> before = stored.getOrDefault(peer.device, Set.of());
      Set<Cid> now = run.ledger.blocksOn(peer.device);
      for (Edit edit :
          run.ledger.edits(one -> before.contains(one.cid) && !now.contains(one.cid))) {
        if (discarded.containsKey(peer) && discarded.get(peer).remove(edit)) {
          droppedOnPurpose.add(edit);
        } else {
          run.check(
              lost.contains(edit)
                  || peer.mayLack(edit.location().collection())
                  || Exemption.ERASED.covers(
                      run.erasures.mayApply(peer.device, edit.document, before)),
              Invariant.DURABILITY,
              () -> peer + " has deleted " + edit + " without a reason");
        }
      }
    }
    for (Edit edit : run.ledger.edits(one -> !lost.contains(one) && !hasCopy(one))) {
      lost.add(edit);
      if (Exemption.ONLY_COPY.covers(droppedOnPurpose.contains(edit))) {
        continue;
      }
      if (Exemption.ERASED.covers(mayBeErasedSinceLastCheck(edit))) {
        erased.add(edit);
      } else {
        run.fail(
            Invariant.SAFE_TO_DELETE,
            Optional.empty(),
            "the last copy of " + edit + " was deleted");
      }
    }
    run.network.devices().forEach(device -> stored.put(device, run.ledger.blocksOn(device)));
  }

  /** Any device counts, because a device may evict an edit that its peer ignores as erased. */
  private boolean mayBeErasedSinceLastCheck(Edit edit) {
    return run.network.devices().stream()
        .anyMatch(
            device ->
                run.erasures.mayApply(
                    device, edit.document, stored.getOrDefault(device, Set.of())));
  }

  private boolean hasCopy(Edit edit) {
    return run.network.devices().stream()
            .anyMatch(device -> run.ledger.blocksOn(device).contains(edit.cid))
        || isInFolder(edit);
  }

  /** Returns true if an edit is in the folder, or was there before an erasure. */
  boolean hasReachedFolder(Edit edit) {
    if (isInFolder(edit)) {
      uploaded.add(edit);
      return true;
    }
    return uploaded.contains(edit) && run.erasures.wasErased(edit.document);
  }

  boolean isInFolder(Edit edit) {
    return run.usesFolder()
        && FolderReader.blocksOf(
                NetworkInspector.files(run.network, SharingActions.FOLDER), edit.document.scope())
            .stream()
            .anyMatch(block -> block.cid().equals(edit.cid));
  }

  /** Checks after the final sync that the owner has every edit of the given devices. */
  void checkDelivered(List<Peer> authors) {
    Set<Edit> received = new HashSet<>();
    DocumentLocation.ALL_AND_ACCOUNTS.forEach(
        location ->
            received.addAll(
                DocumentView.read(run, run.owner(), location).orElseThrow().expected().edits));
    TestDevice owner = run.owner().device;
    for (Peer author : authors) {
      for (Edit edit :
          run.ledger.edits(one -> one.author.equals(author.name()) && !received.contains(one))) {
        if (run.ledger.track(run.owner(), edit.location()).orElseThrow().equals(edit.document)) {
          reportUndelivered(edit, author, authors);
        } else if (!lost.contains(edit)
            && !Exemption.ERASED.covers(
                run.erasures.mayApply(owner, edit.document, run.ledger.blocksOn(owner)))) {
          checkRebased(edit, author);
        }
      }
    }
  }

  /** Reports an edit that the owner lacks, although no erasure of its document is in effect. */
  private void reportUndelivered(Edit edit, Peer author, List<Peer> members) {
    boolean isOnRemovedMember =
        !run.ledger.blocksOn(author.device).contains(edit.cid)
            && run.peers.stream()
                .anyMatch(
                    peer ->
                        !members.contains(peer)
                            && run.ledger.blocksOn(peer.device).contains(edit.cid));
    boolean isErased =
        erased.contains(edit)
            || (isOnRemovedMember && run.erasures.hasReached(author.device, edit.document));
    String message = edit + " has not reached the owner";
    // A restore discards the erasure too, so nobody can report an edit that never left its device.
    boolean isRestored =
        run.model.restored.contains(author.name()) && run.recorder.devicesOf(edit.cid).size() == 1;
    if (isErased && !isRestored && run.erasures.wasErasedByFormerAdmin(edit.document)) {
      run.check(
          Exemption.REVOKED_ERASURE.covers(
              run.problems.hasAnyReported(Problem.Kind.REVOKED_ERASURE)),
          Invariant.DURABILITY,
          () -> message + ", and no device has reported the revoked erasure");
    } else if (!lost.contains(edit)
        && !Exemption.ONLY_COPY.covers(
            isOnRemovedMember
                && (run.model.restored.contains(author.name()) || wasOnOwnerDevice(edit)))) {
      run.fail(Invariant.DURABILITY, Optional.empty(), message);
    }
  }

  /** An owner who removes the device with the only copy decides to give the copy up. */
  private boolean wasOnOwnerDevice(Edit edit) {
    return run.recorder.devicesOf(edit.cid).stream()
        .flatMap(device -> run.signIns.ofDevice(device).stream())
        .anyMatch(signIn -> signIn.member().equals(Run.OWNER));
  }

  /**
   * Checks that an edit which followed a revoked erasure is visible in the document that has
   * returned.
   */
  private void checkRebased(Edit edit, Peer author) {
    Set<Cid> onAuthor = run.ledger.blocksOn(author.device);
    boolean isOnAuthor = onAuthor.contains(edit.cid);
    Expectation hidden =
        new Expectation(
            run.ledger.edits(
                one ->
                    one.document.equals(edit.document)
                        && (!isOnAuthor || onAuthor.contains(one.cid))),
            Set.of());
    Document shown = run.owner().read(edit.location()).orElse(Document.EMPTY);
    if (hidden.isInEffect(edit)
        && !Exemption.ERASED.covers(isRebaseErased(edit))
        && !edit.write.stream().allMatch(run.model.writesIn(shown)::contains)) {
      run.fail(
          Invariant.DURABILITY,
          Optional.empty(),
          edit + " followed a revoked erasure, and is missing in " + shown);
    }
  }

  /**
   * Returns true if the author has rebased an edit onto a document that a later erasure has
   * replaced.
   */
  private boolean isRebaseErased(Edit edit) {
    TrackedDocument current = run.ledger.track(run.owner(), edit.location()).orElseThrow();
    return run.ledger.edits().stream()
        .anyMatch(
            one ->
                one.kind == Edit.Kind.BACKGROUND
                    && (one.author.equals(edit.author) || one.author.equals(Run.OWNER))
                    && one.location().equals(edit.location())
                    && !one.document.equals(current)
                    && run.erasures.wasErased(one.document));
  }
}
