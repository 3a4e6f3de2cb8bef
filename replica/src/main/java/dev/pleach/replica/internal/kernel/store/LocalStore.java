package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.Thresholds;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Provides access to the documents in this replica's store: their rows, blocks, tombstones and
 * corruption marks. Must be used only on the engine thread.
 */
public final class LocalStore {
  private final LogicalStore store;
  private final DocumentRows rows;
  private final StoredSignatureBlocks signatureBlocks;
  private final CorruptionTracker corruption;
  private final Tombstones tombstones;
  private final BlockReader blocks;
  private final PurgeIndex purges;
  private final ArrivalTimes arrivals;
  private final HiddenDocuments hidden;

  /** Opens the documents of a store for a tool or a test, which runs no background tasks. */
  public LocalStore(Store source, ReplicaEvents events) {
    this(source, events, Runnable::run, () -> {});
  }

  /**
   * Opens the documents of a store. Corruption and repairs are reported to {@code events}.
   *
   * @param executor runs the checks of documents that may be corrupt
   * @param onSummaryRebuilt schedules {@link PackStore#storeRebuiltSummary}
   */
  public LocalStore(
      Store source, ReplicaEvents events, Executor executor, Runnable onSummaryRebuilt) {
    this.store = LogicalStore.of(source);
    this.rows = new DocumentRows(store, onSummaryRebuilt);
    this.signatureBlocks = new StoredSignatureBlocks(rows);
    this.corruption = new CorruptionTracker(store, rows, events, executor);
    this.tombstones = new Tombstones(store);
    this.blocks = new BlockReader(store, rows, signatureBlocks, corruption, thresholds());
    this.purges = new PurgeIndex(store, rows, corruption);
    this.arrivals = new ArrivalTimes(store.indexes());
    this.hidden = new HiddenDocuments(store);
  }

  /** Returns false if the store has never contained a stub. */
  public boolean mayHaveStubs() {
    return rows.unpacked().mayHaveStubs();
  }

  public Thresholds thresholds() {
    return store.thresholds();
  }

  public ScopeAuthors authors() {
    return store.authors();
  }

  public ArrivalTimes arrivals() {
    return arrivals;
  }

  public HiddenDocuments hidden() {
    return hidden;
  }

  public EvictedWrites evictedWrites() {
    return new EvictedWrites(store.indexes());
  }

  public OwnPurges ownPurges() {
    return new OwnPurges(store.indexes());
  }

  public PurgeIndex purges() {
    return purges;
  }

  public LogicalStore store() {
    return store;
  }

  public DocumentRows rows() {
    return rows;
  }

  public StoredSignatureBlocks signatureBlocks() {
    return signatureBlocks;
  }

  public CorruptionTracker corruption() {
    return corruption;
  }

  public Tombstones tombstones() {
    return tombstones;
  }

  public BlockReader blocks() {
    return blocks;
  }

  /** Returns the name of a document, or empty if no block of the document is stored. */
  public Optional<DocumentName> name(DocumentId document) {
    return rows.entry(document).map(DocumentRows.Entry::name);
  }

  public Frontier heads(DocumentId document) {
    return store.heads().heads(document);
  }

  /** Returns all documents of a scope in the order of their ids. */
  public List<DocumentId> documentsOf(ScopeId scope) {
    List<DocumentId> found = new ArrayList<>();
    rows.forEachOfScope(scope, new byte[0], (document, _) -> found.add(document));
    return found;
  }
}
