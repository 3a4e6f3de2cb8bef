package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;

/** Receives the events about removed and hidden documents. */
public interface DocumentRemovalListener extends ReplicaListener {
  /** Called before a document is removed from the store, while the document can still be read. */
  default void beforeDocumentRemoved(DocumentName document) {}

  /** Called after an eviction has hidden a document, or after the document is shown again. */
  default void hiddenChanged(DocumentId document) {}
}
