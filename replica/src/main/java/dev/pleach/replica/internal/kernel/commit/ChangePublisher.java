package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the document cache after a durable change, and notifies subscribers with the states
 * before and after the change. Subscribers are notified before the engine's own listeners. Must be
 * used only on the engine thread.
 */
public final class ChangePublisher implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(ChangePublisher.class);

  /** Limits the memory of the large documents whose earlier states one commit retains. */
  private static final long RETAINED_WEIGHT_MAX = 32 << 20;

  private final LocalStore local;
  private final HistoryReader histories;
  private final DocumentCache documents;
  private final PinnedDocuments pins;
  private final TransactionGate gate;
  private final PublishedStates published;
  private final DocumentListeners documentListeners;
  private final ReplicaEvents events;
  private long retainedWeight;

  public ChangePublisher(
      LocalStore local,
      HistoryReader histories,
      DocumentCache documents,
      PinnedDocuments pins,
      TransactionGate gate,
      PublishedStates published,
      DocumentListeners documentListeners,
      ReplicaEvents events) {
    this.local = local;
    this.histories = histories;
    this.documents = documents;
    this.pins = pins;
    this.gate = gate;
    this.published = published;
    this.documentListeners = documentListeners;
    this.events = events;
  }

  /** Notifies the components of the engine. */
  void notifyListeners(CommitEvent change) {
    events.publish(change);
  }

  ReplicaEvents events() {
    return events;
  }

  // ---- new blocks

  /** Records the state of a watched document before the store changes. */
  @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
  void beforeNewBlocks(DocumentId id, WriteBatch.DocumentWrite write) {
    DocumentName name = write.name();
    if (!hasSubscribers(name, id)) {
      return;
    }
    if (local.corruption().isCorrupt(id)) {
      published.postpone(id, published.versionOf(name));
      return;
    }
    if (write.isNew()) {
      write.stateBefore(documents.emptyState(name));
      return;
    }

    DocumentSnapshot before =
        published
            .findOutdated(name)
            .or(write::storedState)
            .orElseGet(() -> documents.open(name).publishedState());
    write.stateBefore(before);

    if (write.storedState().isEmpty() && histories.access(name.scope()) != ScopeAccess.PUBLIC) {
      // The views may not reflect a change of rights yet.
      beforeVisibilityChange(name, before);
    }
    long weight = documents.findCached(id).map(CachedDocument::containerWeight).orElse(0L);
    if (weight > 0 && retainedWeight > RETAINED_WEIGHT_MAX) {
      write.dropStateBefore();
    }
    retainedWeight += weight;
    documents.trimBytes();
  }

  /** Retains the states that new blocks change before a later commit reevaluates the documents. */
  @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
  void beforeWrite(DocumentId id, WriteBatch.DocumentWrite write) {
    DocumentName name = write.name();
    ScopeAccess access = histories.access(name.scope());
    if (name.rootType() == PurgeRecord.ROOT_TYPE) {
      write.blocks().stream()
          .flatMap(block -> PurgeRecord.of(name, block).stream())
          .flatMap(record -> local.name(record.target()).stream())
          .filter(this::mayHaveProvisionalStubs)
          .forEach(this::retainState);
    } else if (access != ScopeAccess.PUBLIC
        && !write.isNew()
        && needsStates(name, id)
        && write.blocks().stream().anyMatch(access::authorizesEarlierBlocks)) {
      retainState(name);
    }
  }

  /**
   * Records the new state of a retained document, because a load after the write would anticipate
   * the reevaluation.
   */
  void recordStateAfter(
      DocumentId id, WriteBatch.DocumentWrite write, TransactionGate.Change change) {
    TransactionGate.FormerVersion former = change.released().get(id);
    if (published.isRetained(id) && (write.stateBefore().isPresent() || former != null)) {
      CachedDocument document = documents.open(write.name());
      document.merge(write.readableBlocks());
      write.stateAfter(document.snapshot());
      if (former != null) {
        change
            .released()
            .put(
                id,
                new TransactionGate.FormerVersion(
                    former.heads(), former.state(), write.stateAfter()));
      }
      documents.trimBytes();
    }
  }

  private boolean mayHaveProvisionalStubs(DocumentName name) {
    return local.purges().isUnfinished(new PurgeIndex.Target(name.scope(), name.documentId()));
  }

  /** Computes the earlier state of a document that became watched while its commit was in doubt. */
  void beforeRecoveredBlocks(DocumentId id, WriteBatch.DocumentWrite write) {
    DocumentName name = write.name();
    if (write.stateBefore().isEmpty() && needsStates(name, id)) {
      write.stateBefore(published.stateBefore(write));
    }
  }

  /**
   * The changes of a corrupt document are published after its repair, even if the document is
   * cached.
   */
  private boolean needsStates(DocumentName name, DocumentId id) {
    return hasSubscribers(name, id) && !local.corruption().isCorrupt(id);
  }

  /** Updates the cache, and notifies subscribers unless an earlier call has done so. */
  void afterNewBlocks(DocumentId id, WriteBatch.DocumentWrite write, boolean isLocal) {
    DocumentName name = write.name();
    retainedWeight = 0;
    published.resetIfUnwatched(name.scope(), id);
    Optional<DocumentSnapshot> before =
        write.isStateBeforeDropped()
            ? Optional.of(published.stateBefore(write))
            : write.stateBefore();
    documents.dropDraft(id); // A suspended request has not seen these blocks.

    if (before.isEmpty() && pins.contains(id) && !local.corruption().isCorrupt(id)) {
      documents.open(name).mergeDurable(write.readableBlocks());
    } else {
      documents.findCached(id).ifPresent(document -> document.mergeDurable(write.readableBlocks()));
    }
    if (before.isPresent()) {
      DocumentSnapshot after =
          write.stateAfter().orElseGet(() -> documents.open(name).publishedState());
      published.onPublished(name, after);
      documentListeners.notifyListeners(
          new DocumentChange(
              name.scope(),
              id,
              isLocal,
              before.get(),
              after,
              gate.contains(id) ? gate.visibleHeads(id) : write.heads(),
              decrypt(name, write.readableBlocks()),
              ChangeCause.COMMITTED));
      write.skipNotification();
    }
  }

  // ---- releases

  /** Publishes the blocks after a former version, which had waited for their transaction. */
  void afterRelease(DocumentName name, TransactionGate.FormerVersion former) {
    DocumentId id = name.documentId();
    documents.findCached(id).ifPresent(document -> document.mergeDurable(List.of()));
    PublishedStates.Version version = published.versionOf(name, former.heads());
    if (isWatched(name) && local.corruption().isCorrupt(id)) {
      published.postpone(id, version);
    } else if (!published.resetIfUnwatched(name) && isWatched(name)) {
      try {
        notifySubscribers(
            ChangeCause.RELEASED,
            name,
            false,
            former
                .state()
                .filter(_ -> !published.isOutdated(name))
                .orElseGet(() -> published.stateAt(name, version)),
            former.stateAfter().orElseGet(() -> documents.open(name).snapshot()),
            gate.visibleBlocksAfter(id, former.heads()));
        documents.trimBytes();
      } catch (CorruptDataException e) {
        published.postpone(id, version);
        logUnreadable(id, e);
      }
    }
    notifyListeners(CommitEvent.of(ChangeCause.RELEASED, name.scope(), List.of(id)));
  }

  // ---- removals

  /** Notifies listeners that a document is about to leave the store. */
  void beforeRemoval(DocumentName name) {
    events.notifyDocumentRemovalListeners(listener -> listener.beforeDocumentRemoved(name));
  }

  /** Returns the state that subscribers last received, without caching the document. */
  private DocumentSnapshot publishedState(DocumentName name) {
    return published.findOutdated(name).orElseGet(() -> currentState(name));
  }

  private DocumentSnapshot currentState(DocumentName name) {
    return documents
        .findCached(name.documentId())
        .map(CachedDocument::publishedState)
        .orElseGet(() -> documents.readWithoutCaching(name));
  }

  /** Returns the published state of a watched and readable document. */
  Optional<DocumentSnapshot> stateIfWatched(DocumentName name) {
    return readIfWatched(name, this::publishedState);
  }

  /**
   * Like {@link #stateIfWatched}, but returns the empty state for a corrupt document, because no
   * repair will report its removal.
   */
  Optional<DocumentSnapshot> stateBeforeRemoval(DocumentName name) {
    return isWatched(name)
        ? Optional.of(stateIfWatched(name).orElseGet(() -> documents.emptyState(name)))
        : Optional.empty();
  }

  private Optional<DocumentSnapshot> readIfWatched(
      DocumentName name, Function<DocumentName, DocumentSnapshot> read) {
    try {
      return isWatched(name) ? Optional.of(read.apply(name)) : Optional.empty();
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
    published.remove(name.documentId());
    notifySubscribers(cause, name, isLocal, before, documents.empty(name).snapshot(), List.of());
  }

  /** Publishes a document that takes the place of an erased one with the state {@code before}. */
  void afterReplacement(DocumentName name, Optional<DocumentSnapshot> before, boolean isLocal) {
    readIfWatched(name, this::currentState)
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

  /**
   * Retains the published state of a document, which cannot be merged again after the next commit.
   */
  void retainState(DocumentName name) {
    if (needsStates(name, name.documentId())) {
      stateIfWatched(name).ifPresent(state -> published.retain(name.documentId(), state));
    }
  }

  /**
   * Evicts a document whose stubs have changed. Subscribers are notified only if its state has
   * changed.
   */
  void afterPurge(DocumentName name) {
    republish(ChangeCause.REEVALUATED, name, gate.visibleHeads(name.documentId()), true);
  }

  // ---- reevaluations and repairs

  /**
   * Evicts a document. A watched or pinned document is merged again from the store.
   *
   * @param formerHeads the visible heads before the reevaluation
   */
  void afterReevaluation(DocumentName name, Frontier formerHeads) {
    republish(ChangeCause.REEVALUATED, name, formerHeads, false);
  }

  @Override
  public void changed(CommitEvent change) {
    if (change.cause() == ChangeCause.REPAIRED) {
      DocumentId id = change.document();
      local
          .name(id)
          .ifPresent(name -> republish(ChangeCause.REPAIRED, name, gate.visibleHeads(id), false));
    } else if (change.isRemoval()) {
      change.documents().forEach(published::remove);
    }
  }

  private void republish(
      ChangeCause cause, DocumentName name, Frontier formerHeads, boolean skipsEqualState) {
    DocumentId id = name.documentId();
    documents.evict(id);
    boolean notifies = !published.resetIfUnwatched(name) && isWatched(name);
    PublishedStates.Version version = published.versionOf(name, formerHeads);
    if (notifies && local.corruption().isCorrupt(id)) {
      published.postpone(id, version);
    }
    if (local.corruption().isCorrupt(id) || !(notifies || pins.contains(id))) {
      return;
    }
    try {
      documents.open(name);
      if (notifies) {
        DocumentSnapshot before = published.stateAt(name, version);
        DocumentSnapshot after = currentState(name);
        published.reset(name);
        if (!skipsEqualState || !Arrays.equals(before.canonicalBytes(), after.canonicalBytes())) {
          notifySubscribers(cause, name, false, before, after, List.of());
        }
      }
      documents.trimBytes();
    } catch (CorruptDataException e) {
      published.postpone(id, version);
      logUnreadable(id, e);
    } catch (StoreException e) {
      published.reset(name); // No repair follows, so views must not read the earlier state.
      logUnreadable(id, e);
    }
  }

  private boolean hasSubscribers(DocumentName name, DocumentId id) {
    return documentListeners.hasActiveListener(name.scope(), id) && isWatched(name);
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
    published.onPublished(name, after);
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
