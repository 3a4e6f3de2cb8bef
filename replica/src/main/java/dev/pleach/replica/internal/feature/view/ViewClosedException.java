package dev.pleach.replica.internal.feature.view;

/**
 * Ends the work on a view that was closed, dropped or opened again in the meantime. That end is
 * expected, so {@code Stages} must not log the exception as a programming error.
 */
final class ViewClosedException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  ViewClosedException(String message) {
    super(message);
  }
}
