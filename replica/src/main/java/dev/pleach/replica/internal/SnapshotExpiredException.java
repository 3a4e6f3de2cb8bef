package dev.pleach.replica.internal;

/**
 * Thrown when a {@link ViewSnapshot} cannot provide the rows of a view. The caller can repeat the
 * read with a new snapshot.
 */
public final class SnapshotExpiredException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Creates an exception. */
  public SnapshotExpiredException() {
    super("a view was opened, closed or changed too much after the snapshot was taken");
  }
}
