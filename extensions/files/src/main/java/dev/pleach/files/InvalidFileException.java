package dev.pleach.files;

/**
 * Signals that a file is malformed or ambiguous, or that an option for the file is invalid. The
 * message names the line and the remedy. The message refers to options by their command-line flags,
 * so {@code --decimal} means {@link ImportOptions.Builder#decimal}.
 */
public final class InvalidFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  InvalidFileException(String message) {
    super(message);
  }
}
