package dev.pleach.benchmark.support;

/**
 * Reports a command-line argument or input file that cannot be used. The message names the input
 * and the remedy.
 */
public final class BadInputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message that states the problem and the remedy. */
  public BadInputException(String message) {
    super(message);
  }
}
