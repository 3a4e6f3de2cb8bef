package dev.pleach.docdb.internal.executor;

/** Stops an evaluation that has used its time. The exception never leaves this package. */
final class BudgetExceededException extends RuntimeException {
  private static final long serialVersionUID = 1;

  BudgetExceededException() {
    super(null, null, false, false);
  }
}
