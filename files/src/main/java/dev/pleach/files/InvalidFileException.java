package dev.pleach.files;

/**
 * A file is broken or ambiguous, or a choice about it cannot be used. The message names the line
 * and the remedy; it calls choices as the command does, so {@code --decimal} is {@link
 * ImportOptions.Builder#decimal}.
 */
public final class InvalidFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  InvalidFileException(String message) {
    super(message);
  }
}
