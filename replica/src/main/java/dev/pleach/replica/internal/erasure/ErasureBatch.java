package dev.pleach.replica.internal.erasure;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.commit.DocumentRemoval;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.Tombstones;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies erasures as one {@link DocumentRemoval}. Applying an erasure is idempotent, and the order
 * of erasures does not matter: an erased document is erased in all its history generations,
 * including generations that another device has written concurrently. Must be used only on the
 * engine thread.
 */
final class ErasureBatch {
  private static final Logger LOG = LoggerFactory.getLogger(ErasureBatch.class);
  private static final Optional<Tombstones.Tombstone> ERASED =
      Optional.of(Tombstones.Tombstone.ERASED);
  private static final Optional<Tombstones.Tombstone> REPLACED =
      Optional.of(Tombstones.Tombstone.REPLACED);

  private final LocalStore local;

  private final Tombstones tombstones;
  private final PendingPurges pendingPurges;
  private final LocalEditRebaser rebaser;
  private final DocumentRemoval removal;

  /** The history generations that may need further work after this batch. */
  private final Set<DocumentId> generationsToCheck = new LinkedHashSet<>();

  private final Set<ScopeId> erasedScopes = new LinkedHashSet<>();

  /**
   * The names that received a tombstone, each with the document that was visible under that name.
   */
  private final Map<DocumentName, DocumentName> previouslyVisible = new LinkedHashMap<>();

  ErasureBatch(
      LocalStore local,
      Committer committer,
      PendingPurges pendingPurges,
      LocalEditRebaser rebaser) {
    this.local = local;

    this.tombstones = local.tombstones();
    this.pendingPurges = pendingPurges;
    this.rebaser = rebaser;
    this.removal = committer.newRemoval(ChangeCause.ERASED);
    rebaser.beginBatch();
  }

  DocumentRemoval removal() {
    return removal;
  }

  Set<DocumentId> generationsToCheck() {
    return generationsToCheck;
  }

  /** Returns the scopes that this batch erases entirely. Their documents are still in the store. */
  Set<ScopeId> erasedScopes() {
    return erasedScopes;
  }

  void apply(Erasure erasure, ScopeId scope) {
    if (erasure.isEntireScope() && !tombstones.isScopeErased(scope)) {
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
      if (entry.nextGenerationBlock().isEmpty()) {
        erase(name, entry.seen());
      } else if (tombstones.find(name).equals(ERASED)) {
        erase(Tombstones.nextGeneration(name), SeenBlockSet.NONE);
      } else if (tombstones.find(name).isEmpty()) {
        removal.put(pendingPurges.put(new PendingPurges.PendingPurge(name, entry)));
        generationsToCheck.add(Tombstones.nextGeneration(name).documentId());
      }
    }
  }

  private void erase(DocumentName first, SeenBlockSet seen) {
    if (tombstones.find(first).equals(ERASED)) {
      return;
    }
    previouslyVisible.put(first, tombstones.current(first));
    DocumentName name = first;
    boolean hasNext = true;
    while (hasNext) {
      DocumentName next = Tombstones.nextGeneration(name);
      List<PendingPurges.PendingPurge> waiting = pendingPurges.waitingFor(next.documentId());
      hasNext =
          tombstones.find(name).equals(REPLACED)
              || !waiting.isEmpty()
              || generationsToCheck.contains(next.documentId());
      rebaser.recordLoss(name, waiting.isEmpty() ? seen : waiting.get(0).entry().seen());
      waiting.forEach(one -> removal.put(PendingPurges.delete(one)));
      removal.setTombstone(name, ERASED);
      removal.remove(name);
      name = next;
    }
  }

  /**
   * Replaces the previous history generation with the given one, if a purge is pending and the
   * given generation has arrived.
   */
  void replaceBy(DocumentId generation) {
    List<PendingPurges.PendingPurge> waiting = pendingPurges.waitingFor(generation);
    if (waiting.isEmpty()) {
      return;
    }
    DocumentName name = waiting.get(0).name();
    try {
      if (tombstones.isErased(name.scope(), name.documentId()) || replaceIfStored(waiting)) {
        waiting.forEach(one -> removal.put(PendingPurges.delete(one)));
      }
    } catch (CorruptDataException e) {
      LOG.warn("{} keeps its history until it is repaired", name.documentId());
    } catch (StoreException e) {
      throw e;
    } catch (RuntimeException e) {
      LOG.error("{} keeps its history: local edits cannot be rebased", name.documentId(), e);
    }
  }

  private boolean replaceIfStored(List<PendingPurges.PendingPurge> waiting) {
    Optional<PendingPurges.PendingPurge> ready =
        waiting.stream().filter(this::hasArrived).findFirst();
    ready.ifPresent(
        one -> {
          rebaser.rebase(one.name(), one.entry().seen(), removal);
          removal.setTombstone(one.name(), REPLACED);
          removal.remove(one.name());
          previouslyVisible.put(one.name(), one.name());
          generationsToCheck.add(
              one.name().documentId()); // the previous generation may wait for this one
        });
    return ready.isPresent();
  }

  private boolean hasArrived(PendingPurges.PendingPurge waiting) {
    DocumentId next = waiting.next().documentId();
    return tombstones.find(waiting.next()).isPresent()
        || local.rows().entry(next).isPresent() && local.blocks().contains(next, waiting.block());
  }

  /**
   * Undoes the effects of an unauthorized erasure. Peers then send the documents that they still
   * have.
   */
  void undo(Erasure erasure, ScopeId scope) {
    if (erasure.isEntireScope() && tombstones.isScopeErased(scope)) {
      removal.updateRemovals(scope, lost -> lost.withDiscard().withErasedScope(Optional.empty()));
    }
    for (Erasure.Entry entry : erasure.entries()) {
      DocumentName name = entry.name(scope);
      pendingPurges.waitingFor(Tombstones.nextGeneration(name).documentId()).stream()
          .filter(one -> one.entry().nextGenerationBlock().equals(entry.nextGenerationBlock()))
          .forEach(one -> removal.put(PendingPurges.delete(one)));
      if (tombstones.find(name).isPresent()) {
        removal.addReplacement(
            tombstones.current(name), name); // the current generation is no longer visible
      }
      while (tombstones.find(name).isPresent()) {
        removal.setTombstone(name, Optional.empty());
        name = Tombstones.nextGeneration(name);
      }
    }
  }

  void commit(boolean isLocal) {
    previouslyVisible.forEach(
        (name, former) -> removal.addReplacement(tombstones.current(name), former));
    rebaser.persistLosses(removal);
    removal.commit(isLocal);
    rebaser.notifyListeners();
  }
}
