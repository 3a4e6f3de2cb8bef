package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.commit.IndexMaintainer.PendingDocument;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the updates of views and of checkpoints to a batch, so that derived data never disagrees
 * with the documents. Must be used only on the engine thread.
 */
public final class DerivedRows {
  private static final Logger LOG = LoggerFactory.getLogger(DerivedRows.class);

  /**
   * Limits the bytes of the states that wait for their rows, because the states outlive an
   * eviction.
   */
  private static final long PENDING_WEIGHT_MAX = 16 << 20;

  private final DocumentCache documents;
  private final HistoryReader histories;
  private final TransactionGate gate;
  private final IndexMaintainer indexes;
  private final Function<DocumentId, List<IndexRow>> stateDeletions;
  private final Function<Collection<DocumentName>, List<IndexRow>> feedRemovals;

  /**
   * Creates an instance.
   *
   * @param stateDeletions returns the deletions of a document's checkpoint
   * @param feedRemovals returns the rows that report removed documents in the change feeds
   */
  public DerivedRows(
      DocumentCache documents,
      HistoryReader histories,
      TransactionGate gate,
      IndexMaintainer indexes,
      Function<DocumentId, List<IndexRow>> stateDeletions,
      Function<Collection<DocumentName>, List<IndexRow>> feedRemovals) {
    this.documents = documents;
    this.histories = histories;
    this.gate = gate;
    this.indexes = indexes;
    this.stateDeletions = stateDeletions;
    this.feedRemovals = feedRemovals;
  }

  /** Returns the updates for the new blocks of the documents that {@code isVisible} accepts. */
  List<Batch> forNewBlocks(
      List<WriteBatch> writeBatches, Predicate<DocumentId> isVisible, boolean isRemote) {
    List<Batch> batches = new ArrayList<>();
    List<PendingDocument> pending = new ArrayList<>();
    long[] pendingWeight = {0};
    Map<ScopeId, Boolean> indexed = new HashMap<>();
    List<IndexRow> prepared = new ArrayList<>();
    Set<ScopeId> preparedScopes = new LinkedHashSet<>();
    for (WriteBatch writeBatch : writeBatches) {
      writeBatch
          .documentWrites()
          .forEach(
              (id, write) -> {
                if (indexed.computeIfAbsent(write.name().scope(), indexes::isIndexed)
                    && isVisible.test(id)) {
                  Optional<List<IndexRow>> rows = write.takePreparedRows();
                  if (rows.isPresent()) {
                    prepared.addAll(rows.get());
                    preparedScopes.add(write.name().scope());
                  } else {
                    pending(write, isRemote)
                        .map(one -> withHeads(one, write))
                        .ifPresent(pending::add);
                    pendingWeight[0] +=
                        documents.findCached(id).map(CachedDocument::weight).orElse(0L);
                  }
                }
                if (pending.size() == histories.thresholds().derivedDocumentsMax()
                    || pendingWeight[0] > PENDING_WEIGHT_MAX) {
                  pendingWeight[0] = 0;
                  batches.add(indexes.update(pending));
                  pending.clear();
                }
                documents.trimBytes();
              });
    }
    if (!pending.isEmpty()) {
      batches.add(indexes.update(pending));
    }
    if (!preparedScopes.isEmpty()) {
      List<StateRecord> positions = new ArrayList<>();
      preparedScopes.forEach(scope -> positions.addAll(indexes.positionRecords(scope)));
      batches.add(new Batch(List.of(), List.of(), prepared, positions));
    }
    return batches;
  }

  /** Computes the rows of a document that has merged unwritten blocks, for a later commit. */
  Optional<IndexMaintainer.PreparedRows> prepare(
      CachedDocument document, boolean isNew, List<Block> unwritten) {
    DocumentName name = document.name();
    return indexes.isIndexed(name.scope())
        ? indexes.prepare(
            new PendingDocument(
                name.scope(),
                document.id(),
                isNew,
                document.snapshot(),
                () -> histories.read(name, unwritten)))
        : Optional.empty();
  }

  /**
   * Returns the updates for documents that leave the store, and for stored ones that become
   * visible.
   */
  Batch forVisibilityChange(Collection<DocumentName> removed, Collection<DocumentName> visible) {
    List<IndexRow> deletions = new ArrayList<>();
    removed.forEach(name -> deletions.addAll(stateDeletions(name.documentId())));
    deletions.addAll(indexes.delete(removed));
    deletions.addAll(feedRemovals.apply(removed));
    List<PendingDocument> pending = new ArrayList<>();
    visible.stream()
        .filter(name -> indexes.isIndexed(name.scope()))
        .forEach(name -> pending(name, List.of()).ifPresent(pending::add));
    Batch batch = new Batch(List.of(), List.of(), deletions, List.of());
    return pending.isEmpty() ? batch : Batch.of(List.of(batch, indexes.update(pending)));
  }

  /**
   * Returns the deletions of the outdated rows in views that are not open. The documents must be
   * listed as changed in the same batch.
   */
  List<IndexRow> closedViewDeletions(Collection<DocumentName> changed) {
    return indexes.delete(
        changed.stream().filter(name -> !indexes.isIndexed(name.scope())).toList());
  }

  /** Updates the views of reevaluated documents together, so that a transaction stays whole. */
  void refresh(Collection<DocumentName> changed) {
    indexes.refresh(
        changed.stream()
            .map(DocumentName::scope)
            .collect(Collectors.toCollection(LinkedHashSet::new)));
  }

  List<IndexRow> stateDeletions(DocumentId document) {
    return stateDeletions.apply(document);
  }

  private PendingDocument withHeads(PendingDocument pending, WriteBatch.DocumentWrite write) {
    return write.isNew() || gate.contains(pending.document())
        ? pending
        : pending.withHeads(new HeadMove(pending.document(), write.headsBefore(), write.heads()));
  }

  private Optional<PendingDocument> pending(WriteBatch.DocumentWrite write, boolean isRemote) {
    DocumentName name = write.name();
    if (!write.isNew() && write.stateAfter().isEmpty()) {
      return pending(name, write.readableBlocks());
    }
    DocumentSnapshot state = write.stateAfter().orElseGet(() -> mergeNew(write, isRemote));
    DocumentId id = name.documentId();
    return Optional.of(
        new PendingDocument(
            name.scope(),
            id,
            write.isNew(),
            state,
            () -> histories.read(name, write.readableBlocks())));
  }

  /** Returns empty for an unreadable document. The document is indexed again after its repair. */
  private Optional<PendingDocument> pending(DocumentName name, List<Block> blocks) {
    DocumentId id = name.documentId();
    try {
      CachedDocument document = gate.visibleVersion(id).orElseGet(() -> documents.open(name));
      document.merge(blocks);
      return Optional.of(
          new PendingDocument(
              name.scope(), id, false, document.snapshot(), () -> histories.read(name, blocks)));
    } catch (CorruptDataException e) {
      LOG.error("document {} is left out of views: {}", id, e.getMessage());
      return Optional.empty();
    }
  }

  private DocumentSnapshot mergeNew(WriteBatch.DocumentWrite write, boolean isRemote) {
    CachedDocument document = documents.openNew(write.name());
    document.merge(write.readableBlocks());
    if (isRemote) {
      documents.detachNew(document).ifPresent(write::stateAfter);
    }
    return write.stateAfter().orElseGet(document::snapshot);
  }
}
