package dev.pleach.port;

/** Thrown if the data is locked by another process, or by another store in this process. */
public final class StoreInUseException extends StoreException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message identifies the location that is in use. */
  public StoreInUseException(String message) {
    super(message);
  }
}
