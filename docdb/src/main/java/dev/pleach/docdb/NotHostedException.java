package dev.pleach.docdb;

/** A node has refused to host a database, or has not answered; the message says which, and why. */
public final class NotHostedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NotHostedException(String message) {
    super(message);
  }
}
