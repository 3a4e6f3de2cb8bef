package dev.pleach.replica.internal;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * Reports the mistakes of an application's programmer that no call can throw, such as the exception
 * of a listener. Every report goes to the SLF4J logger of the reporting class.
 *
 * <p>Without a provider, SLF4J discards everything, so the report goes to standard error instead.
 * An application cannot filter that output. Each instance therefore prints a report only once, and
 * prints at most {@value #PRINTED_MAX} reports.
 *
 * <p>Thread-safe. A class keeps its instance in a static field, like a logger.
 */
public final class ApplicationWarnings {
  static final int PRINTED_MAX = 100;

  private final Supplier<Logger> loggers;
  private final Set<String> printed = new HashSet<>();

  ApplicationWarnings(Supplier<Logger> loggers) {
    this.loggers = loggers;
  }

  /** Returns an instance that logs under the name of the class. */
  public static ApplicationWarnings of(Class<?> source) {
    // While SLF4J starts, it returns substitute loggers, which do not show whether a provider
    // exists. Each report therefore asks for the logger again.
    return new ApplicationWarnings(() -> LoggerFactory.getLogger(source));
  }

  /** Reports a call that probably does not do what the programmer intends. */
  public void warn(String message) {
    Logger logger = loggers.get();
    logger.warn(message);
    if (logger instanceof NOPLogger && shouldPrint(message)) {
      System.err.println("pleach: " + message);
    }
  }

  /** Works like {@link #error}, but logs a warning. */
  public void warn(String message, Throwable failure) {
    Logger logger = loggers.get();
    logger.warn(message, failure);
    printIfDiscarded(logger, message, failure);
  }

  /**
   * Reports an exception of the application's code. Two reports are the same if their exceptions
   * have the same class and stack trace, so the message may name a document or a peer.
   */
  public void error(String message, Throwable failure) {
    Logger logger = loggers.get();
    logger.error(message, failure);
    printIfDiscarded(logger, message, failure);
  }

  private void printIfDiscarded(Logger logger, String message, Throwable failure) {
    if (logger instanceof NOPLogger
        && shouldPrint(failure.getClass().getName() + Arrays.hashCode(failure.getStackTrace()))) {
      System.err.println("pleach: " + message + "; add an SLF4J provider to see repetitions");
      failure.printStackTrace(System.err);
    }
  }

  private synchronized boolean shouldPrint(String report) {
    return printed.size() < PRINTED_MAX && printed.add(report);
  }
}
