package dev.pleach.port;

/**
 * Thrown if stored data differs from what was written, such as a block that does not hash to its
 * CID or a malformed record.
 */
public final class CorruptDataException extends StoreException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message identifies the corrupt data. */
  public CorruptDataException(String message) {
    super(message);
  }

  /**
   * Creates an exception whose message identifies the corrupt data, with the error that revealed
   * the corruption.
   */
  public CorruptDataException(String message, Throwable cause) {
    super(message, cause);
  }
}
