package dev.pleach.benchmark.support;

/** Reports that a measurement has completed, but that its result exceeds a limit. */
public final class CheckFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message that names the failed check. */
  public CheckFailedException(String message) {
    super(message);
  }
}
