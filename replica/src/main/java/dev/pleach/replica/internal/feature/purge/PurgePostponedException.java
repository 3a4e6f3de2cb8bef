package dev.pleach.replica.internal.feature.purge;

/** Thrown if a document cannot be purged now. The message states the reason and the remedy. */
final class PurgePostponedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  PurgePostponedException(String reason) {
    super(reason);
  }
}
