package dev.pleach.replica.internal.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.commit.DocumentRemoval;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.Tombstones;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Decides whether removing a document from this device can lose data, and removes documents. Must
 * be used only on the engine thread.
 */
public final class DocumentDiscarder {
  /** The commit sequence number of an event that has not happened. */
  static final long NEVER = -1;

  private final LocalStore local;
  private final StoredReplica stored;
  private final Committer committer;
  private final BooleanSupplier isInDoubt;
  private final Predicate<DocumentId> isInUse;
  private final Predicate<DocumentName> mayBeOnlyCopy;
  private final Consumer<List<DocumentId>> retainAttachments;

  /**
   * Creates a discarder.
   *
   * @param isInDoubt true while a failed commit may still reach the store
   * @param isInUse true for a document that is pinned or waits for a transaction
   * @param mayBeOnlyCopy true for a document that this device has edited, or that a peer has handed
   *     over
   * @param retainAttachments keeps those attachments of documents that may exist only on this
   *     device
   */
  public DocumentDiscarder(
      LocalStore local,
      StoredReplica stored,
      Committer committer,
      BooleanSupplier isInDoubt,
      Predicate<DocumentId> isInUse,
      Predicate<DocumentName> mayBeOnlyCopy,
      Consumer<List<DocumentId>> retainAttachments) {
    this.local = local;
    this.stored = stored;
    this.committer = committer;
    this.isInDoubt = isInDoubt;
    this.isInUse = isInUse;
    this.mayBeOnlyCopy = mayBeOnlyCopy;
    this.retainAttachments = retainAttachments;
  }

  boolean mayDiscardAny(ScopeId scope, long pulledUpTo) {
    return !isInDoubt.getAsBoolean()
        && (pulledUpTo != NEVER || stored.lastAgreement(scope).isPresent());
  }

  /**
   * Returns true if a peer that stores the whole scope had the current state of a document.
   *
   * @param pulledUpTo the last commit at which this device had caught up with a peer from which it
   *     only pulls
   */
  boolean isSafe(DocumentId document, long pulledUpTo) {
    DocumentRows.Entry entry = local.rows().entry(document).orElse(null);
    if (entry == null) {
      return true;
    }
    boolean isOnPeer =
        entry.lastChange() <= stored.lastAgreement(entry.name().scope()).orElse(NEVER)
            || (entry.lastChange() <= pulledUpTo && !mayBeOnlyCopy.test(entry.name()));
    return isOnPeer && !isInUse.test(document) && !local.corruption().isCorrupt(document);
  }

  void discard(ScopeId scope, List<DocumentId> documents) {
    if (!documents.isEmpty()) {
      retainAttachments.accept(documents);
      DocumentRemoval removal = committer.newRemoval(ChangeCause.DISCARDED);
      try {
        documents.forEach(document -> local.name(document).ifPresent(removal::remove));
        removal.updateRemovals(scope, Tombstones.Removals::withDiscard);
        removal.commit(true);
      } finally {
        local.tombstones().clearPending();
      }
    }
  }
}
