package dev.pleach.docdb;

/**
 * Thrown when a query or a transaction needs more memory than remains of the budget that all
 * running calls share. The message names the stage or the operator, and a remedy.
 */
public final class QueryMemoryException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final boolean isRetryable;

  /** Creates an exception. See {@link #isRetryable} for the second parameter. */
  public QueryMemoryException(String message, boolean isRetryable) {
    super(message);
    this.isRetryable = isRetryable;
  }

  /** Returns true if other calls used much of the budget, so that a later attempt may succeed. */
  public boolean isRetryable() {
    return isRetryable;
  }
}
