package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.commit.Committer;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Applies erasures as one {@link DocumentRemoval}. Applying an erasure is idempotent, and the order
 * of erasures does not matter: an erased document is erased in all its history generations,
 * including generations that another device has written concurrently. Must be used only on the
 * engine thread.
 */
public final class ErasureBatch {
  private static final Optional<Tombstones.Tombstone> ERASED =
      Optional.of(Tombstones.Tombstone.ERASED);

  private final Tombstones tombstones;
  private final GenerationHandler generations;
  private final LostEditsReporter lostEdits;
  private final DocumentRemoval removal;
  private final Set<ScopeId> erasedScopes = new LinkedHashSet<>();

  /**
   * The names that received a tombstone, each with the document that was visible under that name.
   */
  private final Map<DocumentName, DocumentName> previouslyVisible = new LinkedHashMap<>();

  ErasureBatch(
      Tombstones tombstones,
      Committer committer,
      GenerationHandler generations,
      LostEditsReporter lostEdits) {
    this.tombstones = tombstones;
    this.generations = generations;
    this.lostEdits = lostEdits;
    this.removal = committer.newRemoval(DeletionPermit.WithoutReceipt.ERASURE);
    lostEdits.beginBatch();
  }

  public DocumentRemoval removal() {
    return removal;
  }

  /** Returns the scopes that this batch erases entirely. Their documents are still in the store. */
  Set<ScopeId> erasedScopes() {
    return erasedScopes;
  }

  void apply(Erasure erasure, ScopeId scope, boolean isAuthorized) {
    if (isAuthorized && erasure.isEntireScope() && !tombstones.isScopeErased(scope)) {
      removal.updateRemovals(
          scope, lost -> lost.withErasure().withErasedScope(Optional.of(erasure.secret())));
      removal.put(ScopeDiscarder.record(scope));
      erasedScopes.add(scope);
    }
    for (Erasure.Entry entry : erasure.entries()) {
      DocumentName name = entry.name(scope);
      if (Erasure.isErasureList(name)) {
        continue;
      }
      if (entry.nextGenerationBlock().isPresent()) {
        generations.apply(name, entry, isAuthorized, this);
      } else if (isAuthorized) {
        erase(name, entry.seen());
      }
    }
  }

  /** Erases a document, and records the loss of the local edits that are not in {@code seen}. */
  public void erase(DocumentName first, SeenBlockSet seen) {
    if (tombstones.find(first).equals(ERASED)) {
      return;
    }
    previouslyVisible.put(first, tombstones.current(first));
    generations
        .prepareErasure(first, seen, removal)
        .forEach(
            (name, seenBlocks) -> {
              lostEdits.recordLoss(name, seenBlocks);
              removal.setTombstone(name, ERASED);
              removal.remove(name);
            });
  }

  /** Publishes the successor of a document that has received a tombstone in this batch. */
  public void publishSuccessor(DocumentName name) {
    previouslyVisible.put(name, name);
  }

  /**
   * Undoes the effects of unauthorized erasures, except where an authorized erasure has the same
   * effect. Peers then send the documents that they still have.
   *
   * @param list the scope whose list contains the erasures
   */
  void undo(
      List<Erasure> unauthorized,
      List<Erasure> authorized,
      ScopeMembership list,
      HiddenEdits hiddenEdits) {
    Set<ScopeId> scopesToKeep = new HashSet<>();
    Set<DocumentName> namesToKeep = new HashSet<>();
    for (Erasure erasure : unauthorized.isEmpty() ? List.<Erasure>of() : authorized) {
      ScopeId scope = erasure.scope(list);
      if (erasure.isEntireScope()) {
        scopesToKeep.add(scope);
      }
      erasure.entries().stream()
          .filter(entry -> entry.nextGenerationBlock().isEmpty())
          .forEach(entry -> namesToKeep.add(entry.name(scope)));
    }
    Map<DocumentName, DocumentName> hiddenByRestored = new LinkedHashMap<>();
    for (Erasure erasure : unauthorized) {
      ScopeId scope = erasure.scope(list);
      if (erasure.isEntireScope()
          && tombstones.isScopeErased(scope)
          && !scopesToKeep.contains(scope)) {
        removal.updateRemovals(scope, lost -> lost.withDiscard().withErasedScope(Optional.empty()));
      }
      erasure.entries().stream()
          .filter(entry -> !namesToKeep.contains(entry.name(scope)))
          .forEach(entry -> undo(entry.name(scope), entry, hiddenByRestored));
    }
    // A host that has never applied an erasure does not enter the document in its change log.
    hiddenByRestored.keySet().stream()
        .map(DocumentName::scope)
        .distinct()
        .forEach(removal::deleteScanCursors);
    hiddenByRestored.values().forEach(hidden -> hiddenEdits.markDue(hidden, removal));
  }

  private void undo(
      DocumentName name, Erasure.Entry entry, Map<DocumentName, DocumentName> hiddenByRestored) {
    Optional<Tombstones.Tombstone> tombstone = tombstones.find(name);
    if (tombstone.isPresent()) {
      DocumentName hidden = tombstones.current(name);
      removal.addReplacement(hidden, name); // The document's rows leave the views.
      if (tombstone.equals(ERASED)) {
        hiddenByRestored.put(name, hidden);
      }
    }
    generations.undo(name, entry, removal);
    if (tombstone.isPresent()) {
      removal.setTombstone(name, Optional.empty());
    }
  }

  public void commit(boolean isLocal) {
    previouslyVisible.forEach(
        (name, former) -> removal.addReplacement(tombstones.current(name), former));
    lostEdits.persistLosses(removal);
    removal.commit(isLocal);
    lostEdits.notifyListeners();
  }
}
