package dev.pleach.docdb;

/**
 * Thrown when a filter, an update or a sort order is invalid or cannot be applied. The message
 * states the error.
 */
public final class InvalidQueryException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message states the error and what would be accepted. */
  public InvalidQueryException(String message) {
    super(message);
  }
}
