package dev.pleach.docdb;

/**
 * Thrown when a string is not valid JSON of the expected form. The message states the position of
 * the error.
 */
public final class InvalidJsonException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message states the error and its position. */
  public InvalidJsonException(String message) {
    super(message);
  }
}
