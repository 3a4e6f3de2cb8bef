package dev.pleach.docdb;

/**
 * Thrown when a backup or an exported document is corrupt, comes from a later release, or does not
 * belong to the target database or collection. The message suggests a remedy.
 */
public final class InvalidArchiveException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  InvalidArchiveException(String message) {
    super(message);
  }
}
