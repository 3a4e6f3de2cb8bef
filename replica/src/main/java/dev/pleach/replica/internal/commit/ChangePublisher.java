package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.scope.HistoryReader;
import dev.pleach.replica.internal.store.CommitEvent;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.PurgeRecord;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the document cache after a durable change, and notifies subscribers with the states
 * before and after the change. Subscribers are notified before the engine's own listeners. Must be
 * used only on the engine thread.
 */
public final class ChangePublisher implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ChangePublisher.class);

  /** Limits the memory of the large documents whose earlier states one commit retains. */
  private static final long RETAINED_WEIGHT_MAX = 32 << 20;

  private final LocalStore local;
  private final HistoryReader histories;
  private final DocumentCache documents;
  private final PinnedDocuments pins;
  private final TransactionGate gate;
  private final DocumentListeners documentListeners;
  private final ReplicaEvents events;
  private long retainedWeight;

  public ChangePublisher(
      LocalStore local,
      HistoryReader histories,
      DocumentCache documents,
      PinnedDocuments pins,
      TransactionGate gate,
      DocumentListeners documentListeners,
      ReplicaEvents events) {
    this.local = local;
    this.histories = histories;
    this.documents = documents;
    this.pins = pins;
    this.gate = gate;
    this.documentListeners = documentListeners;
    this.events = events;
  }

  /** Notifies the components of the engine. */
  void notifyListeners(CommitEvent change) {
    events.publish(change);
  }

  // ---- new blocks

  /** Records the state of a watched document before the store changes. */
  void beforeNewBlocks(DocumentId id, WriteBatch.DocumentWrite write) {
    DocumentName name = write.name();
    if (needsStates(name, id)) {

      write.stateBefore(
          write.isNew()
              ? documents.emptyState(name)
              : write.storedState().orElseGet(() -> documents.open(name).publishedState()));
      if (!write.isNew()
          && write.storedState().isEmpty()
          && histories.access(name.scope()) != ScopeAccess.PUBLIC) {
        // The state may reflect a change of rights of which subscribers were not notified yet.
        write.stateBefore().ifPresent(state -> beforeVisibilityChange(name, state));
      }
      long weight =
          write.isNew()
              ? 0
              : documents.findCached(id).map(CachedDocument::containerWeight).orElse(0L);
      if (weight > 0 && retainedWeight > RETAINED_WEIGHT_MAX) {
        write.dropStateBefore();
      }
      retainedWeight += weight;
      documents.trimBytes();
    }
  }

  /** Computes the earlier state of a document that became watched while its commit was in doubt. */
  void beforeRecoveredBlocks(DocumentId id, WriteBatch.DocumentWrite write) {
    DocumentName name = write.name();
    if (write.stateBefore().isEmpty() && needsStates(name, id)) {
      write.stateBefore(gate.visibleVersionBefore(write).snapshot());
    }
  }

  private boolean needsStates(DocumentName name, DocumentId id) {
    return documentListeners.hasActiveListener(name.scope(), id) && isWatchedAndReadable(name, id);
  }

  void afterNewBlocks(DocumentId id, WriteBatch.DocumentWrite write, boolean isLocal) {
    DocumentName name = write.name();
    retainedWeight = 0;
    Optional<DocumentSnapshot> before =
        write.isStateBeforeDropped()
            ? Optional.of(gate.visibleVersionBefore(write).snapshot())
            : write.stateBefore();
    documents.dropDraft(id); // A suspended request has not seen these blocks.

    if (before.isEmpty() && pins.contains(id) && !local.corruption().isCorrupt(id)) {
      documents.open(name).mergeDurable(write.blocks());
    } else {
      documents.findCached(id).ifPresent(document -> document.mergeDurable(write.blocks()));
    }
    if (before.isPresent()) {
      DocumentSnapshot after =
          write.stateAfter().orElseGet(() -> documents.open(name).publishedState());
      documentListeners.notifyListeners(
          new DocumentChange(
              name.scope(),
              id,
              isLocal,
              before.get(),
              after,
              gate.contains(id) ? gate.visibleHeads(id) : write.heads(),
              decrypt(name, write.blocks()),
              ChangeCause.COMMITTED));
    }
  }

  // ---- releases

  /** Publishes the blocks after a former version, which had waited for their transaction. */
  void afterRelease(DocumentName name, TransactionGate.FormerVersion former) {
    DocumentId id = name.documentId();
    documents.findCached(id).ifPresent(document -> document.mergeDurable(List.of()));
    if (isWatched(name)) {
      try {
        notifySubscribers(
            ChangeCause.RELEASED,
            name,
            false,
            former.state().orElseGet(() -> gate.mergeUpTo(name, former.heads()).snapshot()),
            documents.open(name).snapshot(),
            gate.visibleBlocksAfter(id, former.heads()));
        documents.trimBytes();
      } catch (CorruptDataException e) {
        logUnreadable(id, e);
      }
    }
    notifyListeners(CommitEvent.of(ChangeCause.RELEASED, name.scope(), List.of(id)));
  }

  // ---- removals

  /** Notifies listeners that a document is about to leave the store. */
  void beforeRemoval(DocumentName name) {
    events.notifyListeners(listener -> listener.beforeDocumentRemoved(name));
  }

  /** Returns the visible state of a watched and readable document, without caching the document. */
  Optional<DocumentSnapshot> stateIfWatched(DocumentName name) {
    try {
      return isWatched(name)
          ? gate.visibleVersion(name.documentId())
              .map(CachedDocument::snapshot)
              .or(() -> Optional.of(documents.readWithoutCaching(name)))
          : Optional.empty();
    } catch (CorruptDataException e) {
      LOG.debug(
          "subscribers get no change of the corrupt document {}: {}",
          name.documentId(),
          e.getMessage());
      return Optional.empty();
    }
  }

  /** Tells subscribers that an erasure or its revert may hide or reveal a stored document. */
  void beforeVisibilityChange(DocumentName name, DocumentSnapshot state) {
    documentListeners.beforeVisibilityChange(name.scope(), name.documentId(), state);
  }

  void afterRemoval(
      ChangeCause cause, DocumentName name, DocumentSnapshot before, boolean isLocal) {
    notifySubscribers(cause, name, isLocal, before, documents.empty(name).snapshot(), List.of());
  }

  /** Publishes a document that takes the place of an erased one with the state {@code before}. */
  void afterReplacement(DocumentName name, Optional<DocumentSnapshot> before, boolean isLocal) {
    stateIfWatched(name)
        .ifPresent(
            after ->
                notifySubscribers(
                    ChangeCause.REPLACED,
                    name,
                    isLocal,
                    before.orElseGet(() -> documents.empty(name).snapshot()),
                    after,
                    local.blocks().history(name.documentId())));
  }

  // ---- purges

  void notifyListeners(Consumer<ReplicaEvents.Listener> event) {
    events.notifyListeners(event);
  }

  /**
   * Returns the state that the subscribers of a document last received, or empty if there are none.
   */
  Optional<DocumentSnapshot> beforePurge(DocumentName name) {
    return isWatchedAndReadable(name, name.documentId()) ? stateIfWatched(name) : Optional.empty();
  }

  /**
   * Evicts a document whose stubs have changed. Subscribers are notified only if its state has
   * changed.
   */
  void afterPurge(DocumentName name, Optional<DocumentSnapshot> before) {
    DocumentId id = name.documentId();
    documents.evict(id);
    if (before.isEmpty() && !pins.contains(id)) {
      return;
    }
    try {
      DocumentSnapshot latest = documents.open(name).snapshot();
      DocumentSnapshot after = gate.visibleVersion(id).map(CachedDocument::snapshot).orElse(latest);
      if (before.isPresent()
          && !Arrays.equals(before.get().canonicalBytes(), after.canonicalBytes())) {
        notifySubscribers(ChangeCause.REEVALUATED, name, false, before.get(), after, List.of());
      }
      documents.trimBytes();
    } catch (StoreException e) {
      logUnreadable(id, e);
    }
  }

  // ---- reevaluations and repairs

  /** Evicts a document. A watched or pinned document is merged again from the store. */
  void reload(DocumentId document) {
    Optional<DocumentSnapshot> before = documents.cachedState(document);
    documents.evict(document);
    republish(ChangeCause.REEVALUATED, document, before);
  }

  @Override
  public void changed(CommitEvent change) {
    if (change.cause() == ChangeCause.REPAIRED) {
      republish(ChangeCause.REPAIRED, change.document(), documents.cachedState(change.document()));
    }
  }

  private void republish(ChangeCause cause, DocumentId id, Optional<DocumentSnapshot> cached) {
    Optional<DocumentName> name =
        local.name(id).filter(found -> isWatchedAndReadable(found, id) || pins.contains(id));
    if (name.isEmpty()) {
      return;
    }
    try {
      DocumentSnapshot before = cached.orElseGet(() -> documents.empty(name.get()).snapshot());
      DocumentSnapshot latest = documents.open(name.get()).snapshot();
      DocumentSnapshot after = gate.visibleVersion(id).map(CachedDocument::snapshot).orElse(latest);
      notifySubscribers(cause, name.get(), false, before, after, List.of());
    } catch (StoreException e) {
      logUnreadable(id, e);
    }
  }

  /** A corrupt document that is not cached is published after its repair. */
  private boolean isWatchedAndReadable(DocumentName name, DocumentId id) {
    return isWatched(name)
        && (!local.corruption().isCorrupt(id) || documents.findCached(id).isPresent());
  }

  /** Subscribers are not notified of purge records, which have no state, or of hidden documents. */
  private boolean isWatched(DocumentName name) {
    return name.rootType() != PurgeRecord.ROOT_TYPE
        && documentListeners.isWatched(name.scope(), name.documentId())
        && !local.hidden().contains(name.documentId());
  }

  private void notifySubscribers(
      ChangeCause cause,
      DocumentName name,
      boolean isLocal,
      DocumentSnapshot before,
      DocumentSnapshot after,
      List<Block> added) {
    DocumentId id = name.documentId();
    Frontier heads = cause == ChangeCause.ERASED ? Frontier.EMPTY : gate.visibleHeads(id);
    documentListeners.notifyListeners(
        new DocumentChange(
            name.scope(), id, isLocal, before, after, heads, decrypt(name, added), cause));
  }

  private List<Block> decrypt(DocumentName name, List<Block> blocks) {
    return blocks.stream().map(histories.opener(name.scope())::open).toList();
  }

  private static void logUnreadable(DocumentId document, StoreException cause) {
    LOG.error("document {} cannot be read for its subscribers: {}", document, cause.getMessage());
  }
}
