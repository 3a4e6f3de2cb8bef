package dev.pleach.replica;

/** Thrown if this device lacks the permission for an operation in a private database. */
public final class NotAllowedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception whose message states what is not allowed and who can grant the permission.
   */
  public NotAllowedException(String message) {
    super(message);
  }
}
