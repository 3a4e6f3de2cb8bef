package dev.pleach.docdb;

/**
 * Thrown when a node refuses to host a database or does not respond to the request. The message
 * states which case occurred, and why.
 */
public final class NotHostedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NotHostedException(String message) {
    super(message);
  }
}
