package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Store;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.kernel.store.ArrivalOrderReader;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the local blocks that a remote storage lacks, one batch at a time. Must be used only on the
 * engine thread.
 */
final class UploadScanner {
  private static final Logger LOG = LoggerFactory.getLogger(UploadScanner.class);

  /** The maximum number of blocks that are collected in one time slice. */
  private static final int BLOCKS_MAX = 1_024;

  /**
   * The size limit of those blocks. The last block may exceed the limit by the same amount again.
   */
  private static final long BYTES_MAX = 1 << 18;

  private static final int DOCUMENTS_MAX = 256;

  private final ScopeId scope;
  private final StorageSyncState syncState;
  private final DocumentRows rows;
  private final ArrivalOrderReader arrivals;
  private final ChangeLog changeLog;

  /** The authors whose blocks are selected. An empty set selects all authors. */
  private final Set<AuthorId> authors;

  private final Deque<DocumentId> documents = new ArrayDeque<>();
  private Optional<Position> position;
  private long bytes;
  private boolean hasOmittedDocuments;

  private UploadScanner(
      ScopeId scope,
      StorageSyncState syncState,
      Store store,
      DocumentRows rows,
      Set<AuthorId> authors,
      Collection<DocumentId> documents,
      Optional<Position> position) {
    this.scope = scope;
    this.syncState = syncState;
    this.rows = rows;
    this.arrivals = new ArrivalOrderReader(rows);
    this.changeLog = new ChangeLog(store.indexes());
    this.authors = authors;
    this.documents.addAll(documents);
    this.position = position;
  }

  /** Creates a scanner for the blocks of all documents that have changed since a position. */
  static UploadScanner since(
      ScopeId scope,
      StorageSyncState syncState,
      Store store,
      DocumentRows rows,
      Position position) {
    return new UploadScanner(
        scope, syncState, store, rows, Set.of(), List.of(), Optional.of(position));
  }

  /** Creates a scanner for the blocks of the given authors in the given documents. */
  static UploadScanner of(
      ScopeId scope,
      StorageSyncState syncState,
      Store store,
      DocumentRows rows,
      Set<AuthorId> authors,
      Collection<DocumentId> documents) {
    return new UploadScanner(scope, syncState, store, rows, authors, documents, Optional.empty());
  }

  /**
   * One batch of blocks to upload.
   *
   * @param documents the blocks of each document
   * @param blocks the total number of blocks
   * @param stored for each document, the ordinals of the blocks that are in the storage after this
   *     batch is written
   * @param position the position up to which all changes are then in the storage, if it is known
   * @param isLast true if no further batch follows
   */
  record UploadBatch(
      Map<DocumentName, List<SignedBlock>> documents,
      int blocks,
      Map<DocumentId, RangeSet> stored,
      Optional<Position> position,
      boolean isLast) {}

  /**
   * Returns the next batch.
   *
   * @param known for each document, the ordinals that are about to be recorded as stored
   */
  UploadBatch next(Map<DocumentId, RangeSet> known) {
    Map<DocumentName, List<SignedBlock>> found = new LinkedHashMap<>();
    Map<DocumentId, RangeSet> stored = new HashMap<>();
    int blocks = 0;
    int examined = 0;
    bytes = 0;
    while (blocks < BLOCKS_MAX && bytes < BYTES_MAX && examined < DOCUMENTS_MAX && refillQueue()) {
      examined++;
      DocumentId document = documents.remove();
      Optional<DocumentRows.Entry> entry = rows.entry(document);
      if (entry.isPresent()) {
        RangeSet uploaded = known.getOrDefault(document, syncState.stored(document));
        List<SignedBlock> missing = collectMissing(document, uploaded, BLOCKS_MAX - blocks);
        if (!missing.isEmpty()) {
          found.put(entry.get().name(), missing);
          stored.put(document, uploaded);
          blocks += missing.size();
          if (blocks == BLOCKS_MAX || bytes >= BYTES_MAX) {
            documents.addFirst(document); // it may have more blocks
          }
        }
      }
    }
    Optional<Position> reached = documents.isEmpty() ? position : Optional.empty();
    return new UploadBatch(found, blocks, stored, reached, !refillQueue());
  }

  /** Returns true if a batch has omitted the blocks of a document that is corrupt here. */
  boolean hasOmittedDocuments() {
    return hasOmittedDocuments;
  }

  private boolean refillQueue() {
    if (documents.isEmpty() && position.isPresent()) {
      Changes changes = changeLog.changes(scope, position.get(), DOCUMENTS_MAX);
      position = Optional.of(changes.next());
      documents.addAll(changes.documents());
    }
    return !documents.isEmpty();
  }

  private List<SignedBlock> collectMissing(DocumentId document, RangeSet uploaded, int max) {
    try {
      List<ArrivalOrderReader.OrderedBlock> found =
          arrivals.next(
              document,
              uploaded.firstMissing(),
              (author, ord) ->
                  !uploaded.contains(ord) && (authors.isEmpty() || authors.contains(author)),
              max,
              BYTES_MAX - bytes);
      for (ArrivalOrderReader.OrderedBlock one : found) {
        uploaded.add(one.ordinal(), one.ordinal());
        bytes += one.block().block().length();
      }
      return found.stream().map(ArrivalOrderReader.OrderedBlock::block).toList();
    } catch (CorruptDataException e) {
      LOG.warn("document {} is not written to the storage: {}", document, e.getMessage());
      hasOmittedDocuments = true;
      return List.of(); // its repair will count as a change
    }
  }
}
