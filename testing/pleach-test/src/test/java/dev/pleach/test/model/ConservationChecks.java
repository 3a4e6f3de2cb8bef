package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.Document;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Checks the documents and transactions of all devices after each step. */
final class ConservationChecks {
  private final Run run;

  /** The state of each device at its last check. */
  private final Map<Peer, List<Object>> checked = new HashMap<>();

  /**
   * The transactions that some device had a reason to show in part. Its peers then follow, each
   * until the other parts arrive.
   */
  private final Set<List<Edit>> split = new HashSet<>();

  ConservationChecks(Run run) {
    this.run = run;
  }

  void check() {
    run.network.pass(Duration.ZERO);
    run.startCrashedDevices();
    run.copies.check();
    run.peers.forEach(this::findSplitTransactions);
    run.peers.forEach(peer -> run.attempt(() -> findRevokedPartsBeforeOwnWrites(peer)));
    run.peers.forEach(peer -> run.attempt(() -> checkIfChanged(peer)));
    run.attempt(run.attachments::check);
    run.peers.forEach(peer -> run.attempt(() -> SyncStateChecks.check(run, peer)));
  }

  /** Checks that a device which has settled reports the transactions that a decision has split. */
  void checkSettled(Peer peer, List<DocumentView> views) {
    run.peers.forEach(this::findSplitTransactions);
    run.peers.forEach(this::findRevokedPartsBeforeOwnWrites);
    checkTransactions(peer, views, true);
  }

  /** Checks after the final sync that the owner revokes all parts of a transaction, or none. */
  void checkDecidedAsWhole() {
    Set<Edit> stored = new HashSet<>();
    Set<Edit> revoked = new LinkedHashSet<>();
    for (DocumentView view : DocumentView.readAll(run, run.owner())) {
      stored.addAll(
          Ledger.select(view.expected().edits, edit -> !run.rights.isInRevokedPurge(view, edit)));
      revoked.addAll(view.expected().revoked);
    }
    for (Edit part : revoked) {
      run.check(
          !stored.containsAll(part.call) || revoked.containsAll(part.call),
          Invariant.ATOMICITY,
          () -> "the decisions revoke " + part + ", but not all of " + part.call);
    }
  }

  private void checkIfChanged(Peer peer) {
    List<Object> state = List.of(peer.device.pleach(), peer.device.writeCount());
    if (state.equals(checked.put(peer, state))) {
      return;
    }
    List<DocumentView> views = DocumentView.readAll(run, peer);
    for (DocumentView view : views) {
      run.rights.check(view, false);
      new DocumentChecks(run, view).check();
    }
    checkTransactions(peer, views, false);
    run.claims.checkCollectionStates(peer);
  }

  /** A subscriber's write ends the wait of a document that the subscriber has evicted. */
  void onCall(DocumentView view) {
    if (run.visibility.isReleasedByWrite(view)) {
      Set<Edit> visible = run.visibility.editsBeforeWait(view);
      view.expected().edits.stream()
          .filter(edit -> !visible.contains(edit))
          .forEach(edit -> split.add(edit.call));
    }
  }

  /**
   * Returns true if a device has stored one part, and has closed the collection of another part at
   * some time.
   */
  private boolean wasSentWithout(Edit part, Edit other) {
    String name = other.location().collection();
    return run.peers.stream()
        .anyMatch(
            peer ->
                run.recorder.devicesOf(part.cid).contains(peer.name())
                    && peer.closed.contains(name));
  }

  private void findSplitTransactions(Peer peer) {
    Set<Edit> stored = run.ledger.editsOn(peer.device);
    for (Edit part : Ledger.select(stored, edit -> edit.call.size() > 1)) {
      boolean isOld = run.network.elapsed().minus(run.recorder.timeOf(part.cid)).toDays() > 0;
      if (part.call.stream()
          .anyMatch(
              other ->
                  !stored.contains(other)
                      && (isOld || peer.mayLack(other.location().collection())))) {
        split.add(part.call);
      }
    }
  }

  /** A device cannot wait for a revoked part if the wait would hide a write of the device. */
  private void findRevokedPartsBeforeOwnWrites(Peer peer) {
    Set<Edit> stored = run.rights.hasDecisions() ? run.ledger.editsOn(peer.device) : Set.of();
    Map<TrackedDocument, Set<Cid>> hidden = new HashMap<>();
    Predicate<Edit> isRevoked =
        edit ->
            hidden
                .computeIfAbsent(
                    edit.document, one -> run.ask(peer, replica -> replica.hidden(one.id())))
                .contains(edit.cid);
    for (Edit part : Ledger.select(stored, edit -> edit.call.size() > 1)) {
      if (run.rights.wasDemoted(part.author)
          && !split.contains(part.call)
          && isRevoked.test(part)
          && dependents(part, Ledger.select(stored, isRevoked.negate())).stream()
              .anyMatch(edit -> edit.author.equals(peer.name()))) {
        split.add(part.call);
      }
    }
  }

  /** Returns the edits that the wait for the transaction of a part hides. */
  private static Set<Edit> dependents(Edit part, Set<Edit> edits) {
    Set<Edit> found = new HashSet<>(Ledger.select(edits, part.call::contains));
    Predicate<Edit> depends =
        edit -> found.stream().anyMatch(one -> edit.call.contains(one) || edit.past.contains(one));
    boolean hasGrown = true;
    while (hasGrown) {
      hasGrown = found.addAll(Ledger.select(edits, depends));
    }
    return found;
  }

  /** Returns true if the incarnation before the document of an edit is current again. */
  private boolean followsRevokedErasure(DocumentView view, Edit edit) {
    return run.rights.hasDecisions()
        && view.location().equals(edit.location())
        && !view.document().equals(edit.document)
        && run.erasures.wasErased(view.document())
        && run.ledger.editsOn(view.peer().device).contains(edit);
  }

  private void checkTransactions(Peer peer, List<DocumentView> views, boolean isSettled) {
    Set<Edit> merged = new LinkedHashSet<>();
    for (DocumentView view : views) {
      Set<Edit> visible =
          view.isWaiting() ? run.visibility.editsBeforeWait(view) : view.expected().edits;
      merged.addAll(Ledger.select(visible, edit -> !view.expected().revoked.contains(edit)));
    }
    Set<Cid> unreadable = new HashSet<>();
    views.forEach(view -> unreadable.addAll(run.visibility.unreadableBlocks(view)));
    // A device neither shows an encrypted part without its key, nor can read its marker.
    for (Edit part : Ledger.select(merged, edit -> !unreadable.contains(edit.cid))) {
      for (Edit other : part.call) {
        if (!merged.contains(other)
            && views.stream().noneMatch(view -> isRevokedOrEvictedWhileWaiting(view, other))) {
          checkMissingPart(peer, views, part, other, isSettled);
        }
      }
    }
  }

  /** Checks a device that shows one part of a transaction without another part. */
  private void checkMissingPart(
      Peer peer, List<DocumentView> views, Edit part, Edit other, boolean isSettled) {
    String message = peer + " shows " + part + " without " + other;
    boolean cannotWait =
        split.contains(part.call)
            || wasSentWithout(part, other)
            || run.erasures.hasReached(peer.device, other.document);
    Optional<DocumentView> revoking =
        views.stream().filter(view -> view.expected().revoked.contains(other)).findFirst();
    boolean isExempt;
    if (revoking.isPresent()) {
      boolean isReported = run.problems.hasReported(peer, Problem.Kind.TRANSACTION_SPLIT);
      isExempt =
          Exemption.REVOKED_PURGE.covers(run.rights.isInRevokedPurge(revoking.orElseThrow(), other))
              || Exemption.SPLIT_BY_DECISION.covers(cannotWait && (!isSettled || isReported));
    } else if (views.stream().anyMatch(view -> awaitsRebase(view, other))) {
      isExempt =
          Exemption.REVOKED_ERASURE.covers(
              !isSettled || run.problems.hasReported(peer, Problem.Kind.REVOKED_ERASURE));
    } else {
      isExempt =
          Exemption.SPLIT.covers(cannotWait)
              || views.stream().anyMatch(view -> followsRevokedErasure(view, other));
    }
    if (!isExempt) {
      run.fail(
          Invariant.ATOMICITY, Optional.empty(), message + (isSettled ? ", and is silent" : ""));
    }
  }

  private boolean awaitsRebase(DocumentView view, Edit edit) {
    return followsRevokedErasure(view, edit)
        && edit.write
            .filter(run.model.writesIn(view.shown().orElse(Document.EMPTY))::contains)
            .isEmpty();
  }

  private static boolean isRevokedOrEvictedWhileWaiting(DocumentView view, Edit edit) {
    return view.isWaiting()
        && view.expected().edits.contains(edit)
        && (view.expected().revoked.contains(edit) || Visibility.isEvictedAndWaiting(view));
  }
}
