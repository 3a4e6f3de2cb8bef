package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ChunkSet;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Receives the results of the search for attachments that this device lacks. */
public interface MissingAttachmentListener extends ReplicaListener {
  /** Called when a search has started, which reports its documents before its stage completes. */
  void searchStarted(CompletionStage<?> search);

  /** Called when a document references attachments that are not stored. */
  void attachmentsMissing(ScopeId scope, DocumentId document, List<ChunkSet> sets);

  /** Called when a scanned document references no missing attachment. */
  void nothingMissing(DocumentId document);
}
