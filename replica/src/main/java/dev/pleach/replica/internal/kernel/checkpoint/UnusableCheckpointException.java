package dev.pleach.replica.internal.kernel.checkpoint;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.StoreException;

/**
 * Thrown if a part of a checkpoint cannot be read. The blocks of the document may still be intact.
 */
public final class UnusableCheckpointException extends StoreException {
  private static final long serialVersionUID = 1;

  UnusableCheckpointException(DocumentId document, String reason) {
    super(
        "the checkpoint of document "
            + document
            + " is unusable, because "
            + reason
            + "; no data is lost, so repeat the call");
  }
}
