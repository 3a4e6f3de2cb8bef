package dev.pleach.port;

/**
 * Thrown by a store that has {@linkplain Store#givenUp given up its data}. The failed call has not
 * changed the store.
 */
public final class StoreReleasedException extends StoreException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message says why the store has given up its data. */
  public StoreReleasedException(String message, Throwable cause) {
    super(message, cause);
  }
}
