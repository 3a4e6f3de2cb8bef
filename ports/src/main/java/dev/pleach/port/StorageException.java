package dev.pleach.port;

/**
 * Thrown if a {@link RemoteStorage} is unreachable, rejects a request or is closed. The message
 * identifies the storage and the remedy. The request may be retried.
 */
public class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a message that describes the failure. */
  public StorageException(String message) {
    super(message);
  }

  /** Creates an exception with a message that describes the failure, and a cause. */
  public StorageException(String message, Throwable cause) {
    super(message, cause);
  }
}
