package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;

/** Receives the documents that are found to be corrupt. */
public interface CorruptionListener extends ReplicaListener {
  /** Called when a document is found to be corrupt and is excluded from its scope. */
  void documentCorrupted(ScopeId scope, DocumentId document);
}
