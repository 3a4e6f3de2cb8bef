package dev.pleach.node.internal.text;

import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.log.Log;
import dev.pleach.port.StoreException;
import dev.pleach.port.TransportException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Converts a failure into a one-line error message and the matching exit code. */
public final class FailureReporter {
  static final int BAD_USAGE = 2;
  static final int FAILED = 1;

  /**
   * The exit code for running out of memory. A JVM uses the same code with {@code
   * -XX:+ExitOnOutOfMemoryError}.
   */
  public static final int OUT_OF_MEMORY = 3;

  private static final Logger LOG = LoggerFactory.getLogger(FailureReporter.class);

  private FailureReporter() {}

  public static int badInput(RuntimeException e) {
    Log.report(Level.ERROR, oneLine(String.valueOf(e.getMessage())));
    return BAD_USAGE;
  }

  public static int failed(Exception e) {
    Throwable cause = e;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    boolean isUserError = Failures.isUserError(cause);
    boolean isKnown =
        isUserError
            || cause instanceof Failures.FailedException
            || cause instanceof PeerTimeoutException
            || cause instanceof StoreException
            || cause instanceof TransportException
            || cause instanceof UncheckedIOException
            || cause instanceof FileSystemException;
    String message = message(cause);
    Log.report(Level.ERROR, oneLine(isKnown ? message : cause.toString()));
    if (!isKnown) {
      LOG.debug("unexpected failure", cause);
    }
    return isUserError ? BAD_USAGE : FAILED;
  }

  /**
   * Returns the message for a failure. For file errors the message is spelled out, because Java
   * indicates the cause only by the exception class.
   */
  private static String message(Throwable cause) {
    if (cause.getCause() instanceof FileSystemException inner
        && inner.toString().equals(cause.getMessage())) {
      return message(inner);
    }
    if (cause instanceof NoSuchFileException missing) {
      return "no such file or folder: '" + missing.getFile() + "'";
    }
    if (cause instanceof AccessDeniedException denied) {
      return "permission denied for '" + denied.getFile() + "'";
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s*\\R\\s*", "; ");
  }
}
