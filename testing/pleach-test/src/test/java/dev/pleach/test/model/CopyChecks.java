package dev.pleach.test.model;

import dev.pleach.docdb.Document;
import dev.pleach.test.NetworkInspector;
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
  private final Map<Peer, Set<Edit>> stored = new HashMap<>();

  /**
   * For each device, the edits that the user has discarded by a restore or with {@code DISCARD}.
   */
  private final Map<Peer, Set<Edit>> discarded = new HashMap<>();

  private final Set<Edit> lost = new HashSet<>();

  CopyChecks(Run run) {
    this.run = run;
  }

  /** Records that the user is about to discard the matching edits on a device. */
  void discard(Peer peer, Predicate<Edit> filter) {
    discarded
        .computeIfAbsent(peer, any -> new HashSet<>())
        .addAll(Ledger.select(run.ledger.editsOn(peer.device), filter));
  }

  /** Returns true if an edit was neither erased nor lost in an earlier step. */
  boolean mustExist(Edit edit) {
    return !lost.contains(edit) && !Exemption.ERASED.covers(run.model.mayBeErased(edit.document));
  }

  void check() {
    Set<Edit> droppedOnPurpose = new HashSet<>();
    for (Peer peer : run.peers) {
      Set<Edit> now = run.ledger.editsOn(peer.device);
      for (Edit edit :
          Ledger.select(stored.getOrDefault(peer, Set.of()), one -> !now.contains(one))) {
        if (discarded.containsKey(peer) && discarded.get(peer).remove(edit)) {
          droppedOnPurpose.add(edit);
        } else {
          run.check(
              !mustExist(edit) || peer.mayLack(edit.location().collection()),
              Invariant.DURABILITY,
              () -> peer + " has deleted " + edit + " without a reason");
        }
      }
      stored.put(peer, now);
    }
    for (Edit edit : run.ledger.edits(one -> mustExist(one) && !hasCopy(one))) {
      lost.add(edit);
      if (!Exemption.ONLY_COPY.covers(droppedOnPurpose.contains(edit))) {
        run.fail(
            Invariant.SAFE_TO_DELETE,
            Optional.empty(),
            "the last copy of " + edit + " was deleted");
      }
    }
  }

  private boolean hasCopy(Edit edit) {
    return run.network.devices().stream()
            .anyMatch(device -> run.ledger.blocksOn(device).contains(edit.cid))
        || isInFolder(edit);
  }

  boolean isInFolder(Edit edit) {
    return run.has(Feature.FOLDER)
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
    for (Peer author : authors) {
      for (Edit edit :
          run.ledger.edits(
              one ->
                  one.author.equals(author.name()) && mustExist(one) && !received.contains(one))) {
        boolean isOnAuthor = run.ledger.blocksOn(author.device).contains(edit.cid);
        if (run.ledger.track(run.owner(), edit.location()).orElseThrow().equals(edit.document)) {
          boolean isOnRemovedMember =
              !isOnAuthor
                  && run.peers.stream()
                      .anyMatch(
                          peer ->
                              !authors.contains(peer)
                                  && run.ledger.blocksOn(peer.device).contains(edit.cid));
          if (!Exemption.ONLY_COPY.covers(
              isOnRemovedMember && run.model.restored.contains(author.name()))) {
            run.fail(
                Invariant.DURABILITY,
                Cause.EVICTED_TO_REMOVED_MEMBER.when(isOnRemovedMember),
                edit + " has not reached the owner");
          }
        } else if (!Exemption.AFTER_ERASURE.covers(!isOnAuthor)) {
          checkRebased(edit, author);
        }
      }
    }
  }

  /**
   * Checks that an edit which followed a revoked erasure is visible in the document that has
   * returned.
   */
  private void checkRebased(Edit edit, Peer author) {
    Expectation hidden =
        new Expectation(
            Ledger.select(
                run.ledger.editsOn(author.device), one -> one.document.equals(edit.document)),
            Set.of());
    Document shown = run.owner().read(edit.location()).orElse(Document.EMPTY);
    run.check(
        !hidden.isInEffect(edit)
            || Exemption.ERASED.covers(isRebaseErased(edit))
            || edit.write.stream().allMatch(run.model.writesIn(shown)::contains),
        Invariant.DURABILITY,
        () -> edit + " followed a revoked erasure, and is missing in " + shown);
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
                    && one.author.equals(edit.author)
                    && one.location().equals(edit.location())
                    && !one.document.equals(current)
                    && run.model.mayBeErased(one.document));
  }
}
