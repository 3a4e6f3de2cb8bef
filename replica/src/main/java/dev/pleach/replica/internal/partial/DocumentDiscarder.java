package dev.pleach.replica.internal.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.commit.DocumentRemoval;
import dev.pleach.replica.internal.scope.Acceptance;
import dev.pleach.replica.internal.scope.ScopeCompleteness;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.Tombstones;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides whether removing a document from this device can lose data, and removes documents. Must
 * be used only on the engine thread.
 */
public final class DocumentDiscarder {

  private final LocalStore local;
  private final StoredReplica stored;
  private final Committer committer;
  private final Acceptance.Requester requester;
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
      Acceptance.Requester requester,
      BooleanSupplier isInDoubt,
      Predicate<DocumentId> isInUse,
      Predicate<DocumentName> mayBeOnlyCopy,
      Consumer<List<DocumentId>> retainAttachments) {
    this.local = local;
    this.stored = stored;
    this.committer = committer;
    this.requester = requester;
    this.isInDoubt = isInDoubt;
    this.isInUse = isInUse;
    this.mayBeOnlyCopy = mayBeOnlyCopy;
    this.retainAttachments = retainAttachments;
  }

  Acceptance.Request requestAcceptance(
      ScopeId scope, Function<Acceptance, CompletionStage<?>> listener) {
    return requester.request(scope, listener);
  }

  /** Returns false for a document that must stay whatever a peer accepts. */
  boolean isRemovable(DocumentId document) {
    return !isInDoubt.getAsBoolean()
        && !isInUse.test(document)
        && !local.corruption().isCorrupt(document);
  }

  /** Returns true if a peer has accepted the current state of a document. */
  boolean isCovered(DocumentId document, Acceptance acceptance) {
    return local
        .rows()
        .entry(document)
        .map(
            entry ->
                entry.lastChange() <= acceptance.upTo()
                    && (acceptance.coversOnlyCopies() || !mayBeOnlyCopy.test(entry.name())))
        .orElse(true);
  }

  void discard(ScopeId scope, List<DocumentId> documents) {
    if (!documents.isEmpty()) {
      stored.completeness().set(scope, ScopeCompleteness.State.INCOMPLETE);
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
