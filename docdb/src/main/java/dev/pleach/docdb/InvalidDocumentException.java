package dev.pleach.docdb;

/**
 * Thrown when a document or one of its values cannot be stored. The message names the value and
 * suggests a remedy.
 */
public final class InvalidDocumentException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message states what cannot be stored and what would be accepted. */
  public InvalidDocumentException(String message) {
    super(message);
  }
}
