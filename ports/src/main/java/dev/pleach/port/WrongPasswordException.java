package dev.pleach.port;

/**
 * Thrown if a password differs from the password with which the stored data was encrypted. No data
 * was changed.
 */
public final class WrongPasswordException extends StoreException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message identifies the data that the password does not decrypt. */
  public WrongPasswordException(String message) {
    super(message);
  }
}
