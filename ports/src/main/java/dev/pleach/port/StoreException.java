package dev.pleach.port;

/** Thrown if a store operation fails. The message identifies the value involved and the remedy. */
public class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a message that describes the failure. */
  public StoreException(String message) {
    super(message);
  }

  /** Creates an exception with a message that describes the failure, and a cause. */
  public StoreException(String message, Throwable cause) {
    super(message, cause);
  }
}
