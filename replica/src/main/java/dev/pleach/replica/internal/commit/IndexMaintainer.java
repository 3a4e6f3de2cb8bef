package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** Computes the rows that are derived from documents, for the batch that changes the documents. */
public interface IndexMaintainer {
  /** Returns true if rows are derived from the documents of a scope. */
  boolean isIndexed(ScopeId scope);

  /** Returns the writes that update the rows of these documents. */
  Batch update(List<PendingDocument> documents);

  /** Returns the deletions of the rows of these documents. */
  List<IndexRow> delete(Collection<DocumentName> documents);

  /**
   * A document in the state that it will have after the batch.
   *
   * @param isNew whether no block of the document is stored yet
   */
  record PendingDocument(
      ScopeId scope,
      DocumentId document,
      boolean isNew,
      DocumentSnapshot state,
      Supplier<List<Block>> history) {}
}
