package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.DocumentTable;
import dev.pleach.replica.internal.kernel.store.ExpandedDocument;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.SmallDocument;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the documents that formats 1 to 5 have stored into small documents, one page per step.
 * The logical rows do not change, so the store is fully usable during the conversion. Each page is
 * one atomic batch together with the progress. Must be used only on the engine thread.
 */
public final class SmallDocumentConverter implements BackgroundJob {
  private static final Logger LOG = LoggerFactory.getLogger(SmallDocumentConverter.class);

  /** The state record with the id of the next document. The last step deletes the record. */
  public static final String PROGRESS = StoreSchema.Records.UPGRADE + "small-documents";

  private static final String DOCUMENTS = StoreSchema.Tables.DOCUMENTS;
  private static final byte[] ALL = {};

  /** The value of {@link FormerSchema#CONVERTED} at the end of the conversion. */
  private static final byte[] DONE = {1};

  public static final int DOCUMENTS_PER_STEP = 128;

  private static final int STEPS_PER_LOG_LINE = 1_000;

  private final LogicalStore store;
  private final Store stored;
  private final Function<ScopeId, List<byte[]>> viewPrefixes;

  private long steps;

  /**
   * Creates a converter.
   *
   * @param viewPrefixes returns the key prefixes of all views of a scope, open or not
   */
  public SmallDocumentConverter(LogicalStore store, Function<ScopeId, List<byte[]>> viewPrefixes) {
    this.store = store;
    this.stored = store.inner();
    this.viewPrefixes = viewPrefixes;
  }

  /** Returns the records that schedule the job, which continues the work of an earlier release. */
  static List<StateRecord> plan(UpgradeStore store) {
    List<StateRecord> records = new ArrayList<>();
    Optional<byte[]> former = store.states().get(FormerSchema.CONVERTED);
    former.ifPresent(_ -> records.add(StateRecord.delete(FormerSchema.CONVERTED)));
    if (!Arrays.equals(former.orElse(ALL), DONE) && store.hasRows(DOCUMENTS)) {
      records.add(StateRecord.put(PROGRESS, former.orElse(ALL)));
    }
    return records;
  }

  static boolean isPlanned(StateStore states) {
    return states.get(PROGRESS).isPresent();
  }

  /** Converts the next page of documents, and returns true if more documents remain. */
  @Override
  public boolean step() {
    store.resolveInDoubtCommit(); // Otherwise the page could be outdated when it is written.
    byte[] from = stored.states().get(PROGRESS).orElse(ALL);
    List<IndexRow> page = new ArrayList<>();
    stored
        .indexes()
        .scan(
            DOCUMENTS,
            ALL,
            from,
            (key, value) ->
                page.add(IndexRow.put(DOCUMENTS, key, value)) && page.size() <= DOCUMENTS_PER_STEP);
    boolean hasMore = page.size() > DOCUMENTS_PER_STEP;
    StateRecord progress =
        hasMore
            ? StateRecord.put(PROGRESS, page.remove(DOCUMENTS_PER_STEP).key())
            : StateRecord.delete(PROGRESS);
    Map<ScopeId, List<byte[]>> views = new HashMap<>();
    List<ExpandedDocument> documents = new ArrayList<>();
    for (IndexRow row : page) {
      try {
        read(row, views).ifPresent(documents::add);
      } catch (CorruptDataException e) {
        LOG.warn("a corrupt document keeps its old format: {}", e.getMessage());
      }
    }
    store.commit(Batch.ofStates(List.of(progress)), documents);
    if (hasMore && steps++ % STEPS_PER_LOG_LINE == 0) {
      // Document ids are hashes, so their first byte tells the share that is done.
      int percent = from.length == 0 ? 0 : (from[0] & 0xff) * 100 / 256;
      LOG.info("converting the small documents in the background: {} % done", percent);
    } else if (!hasMore && steps > 0) {
      LOG.info("the small documents are converted");
    }
    return hasMore;
  }

  /** Reads all data of a document, or returns empty as soon as the document is too large. */
  private Optional<ExpandedDocument> read(IndexRow entryRow, Map<ScopeId, List<byte[]>> views) {
    DocumentId id = DocumentId.of(entryRow.key());
    DocumentRows.Entry entry = DocumentRows.readEntry(entryRow.value().orElseThrow());
    ExpandedDocument document = new ExpandedDocument(id);
    if (entry.blockCount() > SmallDocument.BLOCKS_MAX || !readBlocks(id, entry, document)) {
      return Optional.empty();
    }
    ScopeId scope = entry.name().scope();
    document.setHeads(stored.heads().heads(id));
    document.apply(entryRow);
    document.apply(DocumentRows.putScopeDocument(scope, id));
    ChangeLog.rowOf(id, entry).ifPresent(document::apply);
    readRows(DocumentTable.TIPS, id.bytes(), document);
    for (byte[] view : views.computeIfAbsent(scope, viewPrefixes)) {
      readRows(DocumentTable.VIEW_KEYS, RowKeys.concat(view, id.bytes()), document);
    }
    return Optional.of(document);
  }

  /** Returns false if the blocks are too large, or if a block is packed, purged or missing. */
  private boolean readBlocks(DocumentId id, DocumentRows.Entry entry, ExpandedDocument document) {
    readRows(DocumentTable.BLOCK_ORDER, id.bytes(), document);
    List<DocumentRows.BlockPosition> positions =
        document.rows(DocumentTable.BLOCK_ORDER).stream()
            .map(row -> DocumentRows.readPosition(row.key(), row.value().orElseThrow()))
            .sorted(Comparator.comparingLong(DocumentRows.BlockPosition::ordinal))
            .toList();
    int bytes = 0;
    for (DocumentRows.BlockPosition position : positions) {
      Optional<SignedBlock> signed = store.block(id, position.tip().cid());
      bytes += signed.map(one -> one.block().length()).orElse(0);
      if (signed.isEmpty() || bytes > SmallDocument.BLOCK_BYTES_MAX) {
        return false;
      }
      document.add(signed.get());
    }
    return positions.size() == entry.blockCount();
  }

  private void readRows(DocumentTable table, byte[] prefix, ExpandedDocument document) {
    stored
        .indexes()
        .scan(
            table.index,
            prefix,
            prefix,
            (key, value) -> document.apply(IndexRow.put(table.index, key, value)));
  }
}
