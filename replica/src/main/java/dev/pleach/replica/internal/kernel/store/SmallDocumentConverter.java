package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.time.Duration;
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
public final class SmallDocumentConverter {
  private static final Logger LOG = LoggerFactory.getLogger(SmallDocumentConverter.class);
  private static final String PROGRESS = StoreSchema.Records.CONVERSION;
  private static final byte[] DONE = {1};
  private static final byte[] ALL = {};

  /** The delay lets a program start before the conversion competes for the disk. */
  public static final Duration START_DELAY = Duration.ofSeconds(10);

  static final int DOCUMENTS_PER_STEP = 128;

  private final LogicalStore store;
  private final Store stored;
  private final Function<ScopeId, List<byte[]>> viewPrefixes;

  /** Counts only documents that are small enough, so that a new store logs no conversion. */
  private long examined;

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

  public boolean isDone() {
    return Arrays.equals(progress(), DONE);
  }

  private byte[] progress() {
    return stored.states().get(PROGRESS).orElse(ALL);
  }

  /** Converts the next page of documents, and returns true if more documents remain. */
  public boolean step() {
    store.resolveInDoubtCommit(); // Otherwise the page could be outdated when it is written.
    byte[] from = progress();
    List<IndexRow> page = new ArrayList<>();
    stored
        .indexes()
        .scan(
            DocumentRows.DOC,
            ALL,
            from,
            (key, value) ->
                page.add(IndexRow.put(DocumentRows.DOC, key, value))
                    && page.size() <= DOCUMENTS_PER_STEP);
    boolean hasMore = page.size() > DOCUMENTS_PER_STEP;
    byte[] next = hasMore ? page.remove(DOCUMENTS_PER_STEP).key() : DONE;
    Map<ScopeId, List<byte[]>> views = new HashMap<>();
    List<ExpandedDocument> documents = new ArrayList<>();
    for (IndexRow row : page) {
      try {
        read(row, views).ifPresent(documents::add);
      } catch (CorruptDataException e) {
        LOG.warn("a corrupt document keeps its old format: {}", e.getMessage());
      }
    }
    store.commit(Batch.ofStates(List.of(StateRecord.put(PROGRESS, next))), documents);
    if (hasMore && examined == 0 && !documents.isEmpty()) {
      LOG.info("converting the store to format 6 in the background");
    }
    examined += documents.size();
    if (!hasMore && from.length > 0 && examined > 0) {
      LOG.info(
          "the store is converted to format 6; {} documents were examined since the start",
          examined);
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
      var prefix = new RowWriter(DocumentTable.VIEW_KEYS.idEnd).bytes(view).bytes(id.bytes());
      readRows(DocumentTable.VIEW_KEYS, prefix.toBytes(), document);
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
