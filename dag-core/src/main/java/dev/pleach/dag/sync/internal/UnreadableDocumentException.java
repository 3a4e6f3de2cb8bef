package dev.pleach.dag.sync.internal;

import dev.pleach.dag.DocumentId;

/**
 * Thrown if stored blocks of a document cannot be read because the storage medium has corrupted
 * them. A session that catches this exception stops its work on that document only.
 */
public final class UnreadableDocumentException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception for the given document and cause. */
  public UnreadableDocumentException(DocumentId document, Throwable cause) {
    super("document " + document + " cannot be read: " + cause.getMessage(), cause);
  }
}
