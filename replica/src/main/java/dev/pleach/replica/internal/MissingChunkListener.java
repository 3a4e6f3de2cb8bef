package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ChunkSet;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Receives the chunk sets that documents reference and this device lacks. The methods are called on
 * the engine thread, and must return at once.
 */
public interface MissingChunkListener {
  /** Reports a search, which has reported its results when the stage completes. */
  void onSearch(CompletionStage<?> search);

  /**
   * Replaces the missing sets of a document, including those of values that have lost a conflict.
   */
  void onMissing(ScopeId scope, DocumentId document, List<ChunkSet> sets);

  /** Reports that a document needs no set any more. */
  void onNothingMissing(DocumentId document);
}
