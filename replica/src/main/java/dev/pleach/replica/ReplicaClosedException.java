package dev.pleach.replica;

/**
 * Thrown if the replica has been closed, or was stopped by an error. Open a new replica on the same
 * store to continue.
 */
public final class ReplicaClosedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates the exception for a replica that was closed. */
  public ReplicaClosedException() {
    super("the replica is closed");
  }

  /** Creates the exception for a replica that was stopped by an error. */
  public ReplicaClosedException(Throwable cause) {
    super("the replica was stopped by an error, open it again: " + cause, cause);
  }
}
