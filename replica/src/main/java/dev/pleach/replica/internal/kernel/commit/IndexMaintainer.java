package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Computes the rows that are derived from documents, for the batch that changes the documents. */
public interface IndexMaintainer {
  /** Returns true if rows are derived from the documents of a scope. */
  boolean isIndexed(ScopeId scope);

  /** Returns the writes that update the rows of these documents. */
  Batch update(List<PendingDocument> documents);

  /**
   * Computes the rows of a document before its commit. Returns empty if the commit must compute the
   * rows.
   */
  default Optional<PreparedRows> prepare(PendingDocument document) {
    return Optional.empty();
  }

  /**
   * The rows of one document, computed before its commit. The caller must discard the rows if the
   * document changes.
   */
  interface PreparedRows {
    /** Returns the writes, or empty if a view was opened, closed or rebuilt in the meantime. */
    Optional<List<IndexRow>> ifValid();
  }

  /** Returns the records that a batch with prepared rows of a scope must contain. */
  default List<StateRecord> positionRecords(ScopeId scope) {
    return List.of();
  }

  /** Updates the rows of some scopes together, after a commit whose batch lacked the rows. */
  default void refresh(Set<ScopeId> scopes) {}

  /** Returns the deletions of the rows of these documents. */
  List<IndexRow> delete(Collection<DocumentName> documents);

  /**
   * A document in the state that it will have after the batch.
   *
   * @param isNew whether no block of the document is stored yet
   * @param heads the change of the heads, if both versions are completely visible
   */
  record PendingDocument(
      ScopeId scope,
      DocumentId document,
      boolean isNew,
      DocumentSnapshot state,
      Supplier<List<Block>> history,
      Optional<HeadMove> heads) {
    PendingDocument(
        ScopeId scope,
        DocumentId document,
        boolean isNew,
        DocumentSnapshot state,
        Supplier<List<Block>> history) {
      this(scope, document, isNew, state, history, Optional.empty());
    }

    PendingDocument withHeads(HeadMove move) {
      return new PendingDocument(scope, document, isNew, state, history, Optional.of(move));
    }
  }
}
