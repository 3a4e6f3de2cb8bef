package expenses;

/** Thrown if the book refuses a user's action. The message gives the user a reason and a remedy. */
final class RefusalException extends RuntimeException {
  private static final long serialVersionUID = 1;

  RefusalException(String message) {
    super(message);
  }

  RefusalException(String message, Throwable cause) {
    super(message, cause);
  }
}
