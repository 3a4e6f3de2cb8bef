package dev.pleach.test.model;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.PurgeMask;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.PurgeProblem;
import dev.pleach.replica.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Compares the documents of a device with their twins. The <i>twin</i> of a document is the merge
 * of the originals of all commits that the device has, with the same commits revoked.
 */
final class TwinChecks {
  private final Run run;

  /** The number of writes of each device at its last check. */
  private final Map<String, Long> checkedWrites = new HashMap<>();

  TwinChecks(Run run) {
    this.run = run;
  }

  /** A purged document as one device stores it. */
  record Copy(
      Peer peer,
      DocumentLocation location,
      ScopeId scope,
      DocumentId id,
      List<Block> history,
      Set<Cid> hidden) {
    /** Returns the mask of each stub. */
    Map<Cid, PurgeMask> masks() {
      return history.stream()
          .filter(Block::isStub)
          .collect(Collectors.toMap(Block::cid, stub -> Payload.of(stub).mask()));
    }

    /** Returns false if the device lacks a key or a purge record that it needs for a commit. */
    boolean isReadable() {
      return history.stream()
          .noneMatch(
              block ->
                  block.payloadType() == Block.TYPE_SEALED
                      || (block.isStub() && !block.isOpened()));
    }

    @Override
    public String toString() {
      return location + " on " + peer;
    }
  }

  /** Returns a document of a device, unless the document is missing or waits for a transaction. */
  Optional<Copy> copy(Peer peer, DocumentLocation location, Predicate<DocumentId> filter) {
    Optional<DocumentId> found =
        peer.find(location.collection()).map(one -> one.documentId(location.id())).filter(filter);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    DocumentId id = found.orElseThrow();
    ScopeId scope = peer.database().scope(location.collection()).scopeId();
    List<Block> history = run.ask(peer, replica -> replica.history(id));
    if (history.isEmpty() || run.ask(peer, Replica::documentsAwaitingTransactions).contains(id)) {
      return Optional.empty();
    }
    Set<Cid> hidden = run.ask(peer, replica -> replica.hidden(id));
    return Optional.of(new Copy(peer, location, scope, id, history, hidden));
  }

  /** Returns the documents of a device that any device has purged. */
  List<Copy> purgedCopies(Peer peer) {
    return DocumentLocation.ALL_AND_ACCOUNTS.stream()
        .flatMap(location -> copy(peer, location, run.recorder.targets()::contains).stream())
        .toList();
  }

  MergedHistory twinOf(Copy copy) {
    return twinOf(copy, Set.of());
  }

  /** Returns the twin without the content of the commits for which the device has no key. */
  private MergedHistory twinOf(Copy copy, Set<Cid> unreadable) {
    return MergedHistory.of(
        copy.history().stream()
            .map(
                one ->
                    unreadable.contains(one.cid())
                        ? one
                        : run.recorder.original(copy.scope(), one.cid()))
            .toList(),
        copy.hidden());
  }

  /**
   * Returns the twin of the visible version of a document, if that version lacks a purged value.
   */
  Optional<DocumentSnapshot> readIfIncomplete(DocumentView view, Expectation visible) {
    return Optional.of(view)
        .filter(any -> run.recorder.targets().contains(view.document().id()))
        .map(any -> visibleCopy(view, visible))
        .filter(
            copy -> MergedHistory.of(copy.history(), copy.hidden()).state().lacksPurgedContent())
        .map(copy -> twinOf(copy, run.visibility.unreadableBlocks(view)).state().snapshot())
        .filter(DocumentSnapshot::exists);
  }

  private Copy visibleCopy(DocumentView view, Expectation visible) {
    DocumentId id = view.document().id();
    List<Block> history = run.ask(view.peer(), replica -> replica.history(id));
    return new Copy(
        view.peer(),
        view.location(),
        view.document().scope().scopeId(),
        id,
        PurgeChecks.ancestors(history, visible.edits.stream().map(edit -> edit.cid).toList()),
        visible.revoked.stream().map(edit -> edit.cid).collect(Collectors.toSet()));
  }

  void checkIfChanged(Peer peer) {
    long writes = peer.device.writeCount();
    if (!run.recorder.targets().isEmpty()
        && !Objects.equals(checkedWrites.put(peer.name(), writes), writes)) {
      purgedCopies(peer).stream().filter(Copy::isReadable).forEach(this::check);
    }
  }

  void check(Copy copy) {
    MergedHistory twin = twinOf(copy);
    DocumentSnapshot shown =
        DocumentView.read(run, copy.peer(), copy.location())
                .filter(DocumentView::isHidden)
                .isPresent()
            ? MergedHistory.of(copy.history(), copy.hidden()).state().snapshot()
            : run.ask(copy.peer(), replica -> replica.read(copy.id()))
                .orElse(DocumentCrdt.MAP.empty().snapshot());
    if (twin.shows(shown)) {
      return;
    }
    Supplier<String> difference =
        () ->
            copy
                + " is "
                + MergedHistory.describe(shown)
                + ", and its twin is "
                + MergedHistory.describe(twin.state().snapshot());
    run.check(
        needsPurgedItem(copy, twin),
        Invariant.TWIN,
        () -> "the twin needs no purged value, but " + difference.get());
    run.check(
        MergedHistory.of(copy.history(), copy.hidden()).shows(shown) && areStubsFaithful(copy),
        Invariant.TWIN,
        () -> "more than the purged values differ: " + difference.get());
    run.check(
        problemsOf(copy).contains(PurgeProblem.Kind.VALUE_MISSING),
        Invariant.TWIN,
        () -> "no missing value is reported, but " + difference.get());
    run.milestones.add(
        copy.history().stream().anyMatch(run::isByDemotedMember)
            ? Milestone.VALUE_MISSING_AFTER_CHANGE_OF_RIGHTS
            : Milestone.VALUE_MISSING_AFTER_CONCURRENT_EDIT);
  }

  /**
   * Returns true if the twin contains an item that a stub lacks. {@link PurgeChecks} verifies that
   * each such item was dead when it was purged, so only a concurrent edit or a change of rights can
   * be the cause.
   */
  static boolean needsPurgedItem(Copy copy, MergedHistory twin) {
    Map<Cid, PurgeMask> dead = twin.deadItems();
    return copy.masks().entrySet().stream()
        .anyMatch(
            stub -> !dead.getOrDefault(stub.getKey(), PurgeMask.NONE).containsAll(stub.getValue()));
  }

  private boolean areStubsFaithful(Copy copy) {
    return copy.history().stream()
        .filter(Block::isStub)
        .allMatch(
            stub ->
                Payload.of(run.recorder.original(copy.scope(), stub.cid()))
                    .blank(copy.id(), Payload.of(stub).mask())
                    .equals(Payload.of(stub)));
  }

  List<PurgeProblem.Kind> problemsOf(Copy copy) {
    return run.ask(copy.peer(), replica -> replica.internal().purges().problems()).stream()
        .filter(problem -> problem.document().equals(copy.id()))
        .map(PurgeProblem::kind)
        .toList();
  }
}
