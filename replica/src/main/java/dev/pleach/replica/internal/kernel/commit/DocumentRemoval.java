package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.CorruptionTracker;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import dev.pleach.replica.internal.kernel.store.HiddenDocuments;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.OwnPurges;
import dev.pleach.replica.internal.kernel.store.PartialScopeRecord;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Removes documents from the store in one atomic batch. The batch deletes the documents' blocks,
 * index rows and view rows, and makes their replacement documents visible. The caller must commit a
 * removal in the task that began the removal. Must be used only on the engine thread.
 */
public final class DocumentRemoval {

  private final LocalStore local;
  private final Store store;
  private final DocumentCache documents;
  private final CommitPipeline pipeline;
  private final DerivedRows derived;
  private final ChangePublisher publisher;
  private final StoredReplica replica;
  private final DeletionPermit permit;
  private final ChangeCause cause;

  private final Map<DocumentId, DocumentName> removed = new LinkedHashMap<>();
  private final Map<DocumentId, Frontier> heads = new HashMap<>();

  /** The last visible states of the removed documents that have subscribers. */
  private final Map<DocumentId, DocumentSnapshot> statesBefore = new TreeMap<>();

  /** Maps each replacement document to the document that it replaces. */
  private final Map<DocumentName, DocumentName> replacements = new LinkedHashMap<>();

  private final Map<ScopeId, Tombstones.Removals> removals = new TreeMap<>();
  private final List<IndexRow> rows = new ArrayList<>();
  private final List<StateRecord> states = new ArrayList<>();

  DocumentRemoval(
      LocalStore local,
      StoredReplica replica,
      DocumentCache documents,
      CommitPipeline pipeline,
      DerivedRows derived,
      ChangePublisher publisher,
      DeletionPermit permit) {
    this.local = local;
    this.store = local.store();
    this.replica = replica;
    this.documents = documents;
    this.pipeline = pipeline;
    this.derived = derived;
    this.publisher = publisher;
    this.permit = permit;
    this.cause = permit.isErasure() ? ChangeCause.ERASED : ChangeCause.DISCARDED;
  }

  /** Makes a subscriber scan its hosts again. */
  public void deleteScanCursors(ScopeId scope) {
    store
        .states()
        .forEach(
            StoreSchema.Records.SCAN_CURSORS + scope.hex(),
            (name, _) -> put(StateRecord.delete(name)));
  }

  /** Adds a document to the removal, if the document is stored. */
  public void remove(DocumentName name) {
    if (local.rows().entry(name.documentId()).isPresent()) {
      permit.requireCovers(name.documentId().bytes());
      removed.put(name.documentId(), name);
      publisher.beforeRemoval(name);
      rows.addAll(
          local.arrivals().deletions(new PurgeIndex.Target(name.scope(), name.documentId())));
    }
    removePurgeRecords(name);
  }

  /**
   * The purge records of a document contain its values, so they are erased with the document. A
   * discarded document may return with any of its records, so their tombstones are cleared.
   */
  private void removePurgeRecords(DocumentName name) {
    boolean isRecord = name.rootType() == PurgeRecord.ROOT_TYPE;
    if (isRecord && cause == ChangeCause.ERASED) {
      return;
    }
    DocumentId target =
        local.purges().read(name).map(PurgeRecord::target).orElse(name.documentId());
    PurgeIndex.Target purged = new PurgeIndex.Target(name.scope(), target);
    List<PurgeIndex.Entry> entries = local.purges().entries(purged);
    if (!entries.isEmpty() && !isRecord) {
      rows.addAll(OwnPurges.deletions(purged));
    }
    for (PurgeIndex.Entry entry : entries) {
      boolean isDeleted = entry.state() == PurgeIndex.State.DELETED;
      if (cause == ChangeCause.ERASED && !isDeleted) {
        deletePurgeRecord(entry);
      } else if (cause == ChangeCause.DISCARDED && isDeleted) {
        allowPurgeRecord(entry);
      } else if (cause == ChangeCause.DISCARDED && entry.id().equals(name.documentId())) {
        rows.add(entry.deletion());
      }
    }
  }

  /**
   * Removes a purge record, and gives its name a tombstone, so that peers do not send the record
   * again.
   */
  public void deletePurgeRecord(PurgeIndex.Entry entry) {
    rows.add(entry.withState(PurgeIndex.State.DELETED).row());
    setTombstone(entry.scope(), entry.id(), Optional.of(Tombstones.Tombstone.ERASED));
    local.name(entry.id()).ifPresent(this::remove);
  }

  /** Clears the tombstone of a deleted purge record, so that peers may send the record again. */
  public void allowPurgeRecord(PurgeIndex.Entry entry) {
    rows.add(entry.deletion());
    setTombstone(entry.scope(), entry.id(), Optional.empty());
  }

  /** Sets or clears the tombstone of a name. The change takes effect immediately. */
  public void setTombstone(DocumentName name, Optional<Tombstones.Tombstone> tombstone) {
    setTombstone(name.scope(), name.documentId(), tombstone);
  }

  private void setTombstone(
      ScopeId scope, DocumentId document, Optional<Tombstones.Tombstone> tombstone) {
    rows.add(local.tombstones().put(document, tombstone));
    updateRemovals(
        scope,
        tombstone.isPresent()
            ? Tombstones.Removals::withErasure
            : Tombstones.Removals::withDiscard);
  }

  /** Updates the removal counters of a scope. */
  public void updateRemovals(ScopeId scope, UnaryOperator<Tombstones.Removals> change) {
    removals.put(
        scope, change.apply(removals.getOrDefault(scope, local.tombstones().removals(scope))));
  }

  /** Publishes a document, if it is stored, as the replacement of another document. */
  public void addReplacement(DocumentName replacement, DocumentName replaced) {
    replacements.put(replacement, replaced);
  }

  public void put(IndexRow row) {
    rows.add(row);
  }

  public void put(StateRecord record) {
    states.add(record);
  }

  /**
   * Writes the batch, and notifies subscribers and listeners.
   *
   * @param isLocal whether this device requested the removal
   * @throws StoreException if the store fails
   */
  public void commit(boolean isLocal) {
    if (!isEmpty()) {
      pipeline.commit(toCommit(isLocal));
    }
  }

  boolean isEmpty() {
    return removed.isEmpty() && rows.isEmpty() && states.isEmpty() && removals.isEmpty();
  }

  PendingCommit toCommit(boolean isLocal) {
    return new PendingCommit() {
      @Override
      public Batch toBatch() {
        replacements.keySet().removeIf(name -> !isPublishable(name.documentId()));
        return buildBatch();
      }

      @Override
      public void publish() {
        publishRemoval(isLocal);
      }

      @Override
      public void recover() {
        publishIfWritten(isLocal);
      }
    };
  }

  private boolean isPublishable(DocumentId document) {
    return !removed.containsKey(document)
        && local.rows().entry(document).isPresent()
        && !local.corruption().isCorrupt(document);
  }

  private Batch buildBatch() {
    long commitNumber = CommitSequence.read(store.indexes()).next().current();
    List<HeadMove> moves = new ArrayList<>();
    List<Batch> parts = new ArrayList<>();
    removed.forEach(
        (id, name) -> {
          heads.put(id, store.heads().heads(id));
          moves.add(new HeadMove(id, heads.get(id), Frontier.EMPTY));
          List<Cid> unpacked =
              local.rows().unpackedBlocks(id).stream()
                  .map(position -> position.tip().cid())
                  .toList();
          parts.add(local.rows().unpacked().delete(id, unpacked));
          rows.addAll(ChangeLog.deleteDocumentRows(local.rows(), id));
          rows.addAll(local.rows().deleteForked(id));
          if (cause == ChangeCause.ERASED) {
            rows.add(ChangeLog.recordErasure(name, commitNumber));
          }
          if (cause == ChangeCause.ERASED || PartialScopeRecord.exists(store, name.scope())) {
            publisher.stateBeforeRemoval(name).ifPresent(state -> statesBefore.put(id, state));
          }
          if (local.hidden().contains(id)) {
            states.add(HiddenDocuments.deletion(id));
          }
          if (local.corruption().isCorrupt(id)) {
            states.add(CorruptionTracker.deleteMark(id));
          }
        });
    statesBefore.forEach(
        (id, state) ->
            publisher.beforeVisibilityChange(Objects.requireNonNull(removed.get(id)), state));
    for (DocumentName name : replacements.keySet()) {
      publisher
          .stateIfWatched(name)
          .ifPresent(state -> publisher.beforeVisibilityChange(name, state));
    }
    deleteSignatureBlocks(parts);
    removals.forEach((scope, counters) -> states.add(Tombstones.record(scope, counters)));
    List<DocumentId> replacementIds =
        replacements.keySet().stream().map(DocumentName::documentId).toList();
    rows.addAll(new ChangeLog(store.indexes()).listAgain(replacementIds));
    rows.add(CommitSequence.read(store.indexes()).next().row());
    parts.add(new Batch(List.of(), moves, rows, states));
    parts.add(derived.forVisibilityChange(removed.values(), replacements.keySet()));
    return Batch.of(parts);
  }

  private void deleteSignatureBlocks(List<Batch> parts) {
    if (local.signatureBlocks().mayExist() && !removed.isEmpty()) {
      local
          .rows()
          .forEachSignatureBlock(
              (document, cid) -> {
                if (removed.containsKey(document)) {
                  parts.add(local.rows().unpacked().delete(document, List.of(cid)));
                  local
                      .rows()
                      .unpacked()
                      .get(document, cid)
                      .ifPresent(
                          signed -> rows.addAll(local.rows().deleteSignatureBlock(signed.block())));
                }
              });
    }
  }

  /**
   * Publishes the removal if the batch was stored. A database server may store a batch and fail
   * before it responds.
   */
  private void publishIfWritten(boolean isLocal) {
    boolean isWritten =
        removed.keySet().stream().allMatch(id -> local.rows().entry(id).isEmpty())
            && removals.entrySet().stream()
                .allMatch(entry -> local.tombstones().isStored(entry.getKey(), entry.getValue()));
    if (isWritten) {
      publishRemoval(isLocal);
    }
  }

  private void publishRemoval(boolean isLocal) {
    local.tombstones().onWritten(removals);
    local.tombstones().clearPending();
    Map<ScopeId, List<DocumentId>> byScope = new TreeMap<>();
    removals.keySet().forEach(scope -> byScope.put(scope, new ArrayList<>()));
    removed.forEach(
        (id, name) -> {
          local.rows().packs().invalidate(id);
          documents.evict(id);
          local.purges().evict(id);
          local.hidden().remove(id);
          replica.onHeadsChanged(
              name.scope(), id, heads.getOrDefault(id, Frontier.EMPTY), Frontier.EMPTY);
          local.corruption().clearMark(id);
          byScope.computeIfAbsent(name.scope(), _ -> new ArrayList<>()).add(id);
        });
    replica.onBatchRecorded();
    statesBefore.forEach(
        (id, before) ->
            publisher.afterRemoval(
                cause, Objects.requireNonNull(removed.get(id)), before, isLocal));
    replacements.forEach(
        (name, replaced) ->
            publisher.afterReplacement(
                name, Optional.ofNullable(statesBefore.get(replaced.documentId())), isLocal));
    byScope.forEach((scope, ids) -> publisher.notifyListeners(CommitEvent.of(cause, scope, ids)));
  }
}
