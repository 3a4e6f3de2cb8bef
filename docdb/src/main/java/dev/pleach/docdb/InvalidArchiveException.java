package dev.pleach.docdb;

/** A backup or a saved document is damaged, or not for this place; the message has the remedy. */
public final class InvalidArchiveException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  InvalidArchiveException(String message) {
    super(message);
  }
}
