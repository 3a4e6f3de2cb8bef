package dev.pleach.replica.internal.remote;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Store;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.store.Arrivals;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.MovedDocuments;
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
final class Outgoing {
  private static final Logger LOG = LoggerFactory.getLogger(Outgoing.class);

  /** The maximum number of blocks that are collected in one time slice. */
  private static final int BLOCKS_MAX = 1_024;

  /**
   * The size limit of those blocks. The last block may exceed the limit by the same amount again.
   */
  private static final long BYTES_MAX = 1 << 18;

  private static final int DOCUMENTS_MAX = 256;

  private final ScopeId scope;
  private final StorageMemory memory;
  private final DocumentRows rows;
  private final Arrivals arrivals;
  private final MovedDocuments moved;

  /** The authors whose blocks are selected. An empty set selects all authors. */
  private final Set<AuthorId> authors;

  private final Deque<DocumentId> documents = new ArrayDeque<>();
  private Optional<Position> position;
  private long bytes;

  private Outgoing(
      ScopeId scope,
      StorageMemory memory,
      Store store,
      DocumentRows rows,
      Set<AuthorId> authors,
      Collection<DocumentId> documents,
      Optional<Position> position) {
    this.scope = scope;
    this.memory = memory;
    this.rows = rows;
    this.arrivals = new Arrivals(store.blocks(), rows);
    this.moved = new MovedDocuments(store.indexes());
    this.authors = authors;
    this.documents.addAll(documents);
    this.position = position;
  }

  /** Creates a scanner for the blocks of all documents that have changed since a position. */
  static Outgoing since(
      ScopeId scope, StorageMemory memory, Store store, DocumentRows rows, Position position) {
    return new Outgoing(scope, memory, store, rows, Set.of(), List.of(), Optional.of(position));
  }

  /** Creates a scanner for the blocks of the given authors in the given documents. */
  static Outgoing of(
      ScopeId scope,
      StorageMemory memory,
      Store store,
      DocumentRows rows,
      Set<AuthorId> authors,
      Collection<DocumentId> documents) {
    return new Outgoing(scope, memory, store, rows, authors, documents, Optional.empty());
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
  record Part(
      Map<DocumentName, List<SignedBlock>> documents,
      int blocks,
      Map<DocumentId, Ranges> stored,
      Optional<Position> position,
      boolean isLast) {}

  /**
   * Returns the next batch.
   *
   * @param known for each document, the ordinals that are about to be recorded as stored
   */
  Part next(Map<DocumentId, Ranges> known) {
    Map<DocumentName, List<SignedBlock>> found = new LinkedHashMap<>();
    Map<DocumentId, Ranges> stored = new HashMap<>();
    int blocks = 0;
    int looked = 0;
    bytes = 0;
    while (blocks < BLOCKS_MAX && bytes < BYTES_MAX && looked < DOCUMENTS_MAX && mayBeMore()) {
      looked++;
      DocumentId document = documents.remove();
      Optional<DocumentRows.Entry> entry = rows.entry(document);
      if (entry.isPresent()) {
        Ranges there = known.getOrDefault(document, memory.stored(document));
        List<SignedBlock> lacking = take(document, there, BLOCKS_MAX - blocks);
        if (!lacking.isEmpty()) {
          found.put(entry.get().name(), lacking);
          stored.put(document, there);
          blocks += lacking.size();
          if (blocks == BLOCKS_MAX || bytes >= BYTES_MAX) {
            documents.addFirst(document); // it may have more blocks
          }
        }
      }
    }
    Optional<Position> reached = documents.isEmpty() ? position : Optional.empty();
    return new Part(found, blocks, stored, reached, !mayBeMore());
  }

  private boolean mayBeMore() {
    if (documents.isEmpty() && position.isPresent()) {
      Changes changes = moved.changes(scope, position.get(), DOCUMENTS_MAX);
      position = Optional.of(changes.next());
      documents.addAll(changes.documents());
    }
    return !documents.isEmpty();
  }

  private List<SignedBlock> take(DocumentId document, Ranges there, int max) {
    try {
      List<Arrivals.Arrived> found =
          arrivals.next(
              document,
              there.firstLacking(),
              (author, ord) ->
                  !there.contains(ord) && (authors.isEmpty() || authors.contains(author)),
              max,
              BYTES_MAX - bytes);
      for (Arrivals.Arrived one : found) {
        there.add(one.ord(), one.ord());
        bytes += one.block().block().length();
      }
      return found.stream().map(Arrivals.Arrived::block).toList();
    } catch (CorruptDataException e) {
      LOG.warn("document {} is not written to the storage: {}", document, e.getMessage());
      return List.of(); // its repair will count as a change
    }
  }
}
