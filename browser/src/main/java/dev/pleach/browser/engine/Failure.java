package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A failure in the form that is reported to a web page.
 *
 * @param kind the machine-readable category; {@code index.d.ts} lists the categories
 * @param message the human-readable description
 */
record Failure(String kind, String message) {
  static Failure of(Throwable thrown) {
    Throwable cause = thrown;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof TimeoutException
        ? new Failure("Timeout", "timed out; status() returns the connected peers")
        : new Failure(kind(cause), message(cause));
  }

  /** Replaces the names of Java and of the command line with the names of the npm package. */
  private static String message(Throwable cause) {
    return String.valueOf(cause.getMessage())
        .replace("UnsentChanges.DISCARD (--discard-unsent)", "{ discardUnsent: true }")
        .replace("joinFailure, or the status of a node", "database.joinFailure()");
  }

  private static String kind(Throwable cause) {
    if (cause instanceof IOException || cause instanceof UncheckedIOException) {
      return "Unavailable";
    }
    String type = cause.getClass().getSimpleName();
    return switch (type) {
      case "IllegalArgumentException" -> "InvalidArgument";
      case "IllegalStateException" -> "InvalidState";
      case "PeerTimeoutException" -> "Timeout";
      default ->
          type.endsWith("Exception")
              ? type.substring(0, type.length() - "Exception".length())
              : type;
    };
  }

  Value toValue() {
    return Document.of("kind", kind, "message", message).toValue();
  }
}
