package dev.pleach.node.internal.log;

import java.io.PrintStream;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * Writes all messages of a node to standard error, as lines or as JSON. The configuration is stored
 * in system properties, because SLF4J instantiates its provider itself.
 *
 * <p>Thread-safe.
 */
public final class Log {
  private static final String FORMAT = "pleach.log.format";
  private static final String LEVEL = "pleach.log.level";

  /** The prefix of the command's own messages, unless a format was chosen. */
  private static final String COMMAND_NAME = "pleach";

  private Log() {}

  /** The output format of an event. */
  public enum Format {
    /** A line with the time, the level, the source and the message. */
    LINES,
    /** A JSON object with the time, the level, the source and the message. */
    JSON
  }

  /** Initializes the log of a node. Must be called before the first logger is created. */
  public static void initialize() {
    if (!LogProvider.hasUserConfiguration()) {
      LogProvider.install();
    }
  }

  /** Uses the given format for all further output, including the command's own messages. */
  public static void configure(Format format) {
    System.setProperty(FORMAT, format.name());
    LogProvider.install();
    if (format == Format.JSON && !(System.err instanceof JsonErrorStream)) {
      System.setErr(new JsonErrorStream(System.err));
    }
  }

  /** Sets the minimum level that is logged. */
  public static void configure(Level level) {
    System.setProperty(LEVEL, level.name());
    LogProvider.install();
  }

  /** Returns true if every line must be JSON. */
  public static boolean isJson() {
    return Format.JSON.name().equals(System.getProperty(FORMAT));
  }

  /**
   * Prints a message of the command, as {@code pleach: ...} or as an event if a format was chosen.
   */
  public static void report(Level level, String message) {
    if (level.toInt() < chosenLevel().orElse(Level.INFO).toInt()) {
      return;
    }
    if (System.getProperty(FORMAT) == null) {
      System.err.println(COMMAND_NAME + ": " + LogEvent.escaped(message));
    } else {
      write(level, COMMAND_NAME, message, Optional.empty());
    }
  }

  /** Logs an exception that has terminated a thread. */
  public static void reportUncaught(Thread thread, Throwable failure) {
    String message = "Exception in thread \"" + thread.getName() + "\"";
    if (LogProvider.isInstalled()) {
      write(Level.ERROR, COMMAND_NAME, message, Optional.of(failure));
    } else {
      System.err.print(message + " ");
      failure.printStackTrace();
    }
  }

  static Optional<Level> chosenLevel() {
    return Optional.ofNullable(System.getProperty(LEVEL))
        .map(name -> Level.valueOf(name.toUpperCase(Locale.ROOT)));
  }

  static void write(Level level, String logger, String message, Optional<Throwable> failure) {
    LogEvent event =
        new LogEvent(OffsetDateTime.now(ZoneId.systemDefault()), level, logger, message, failure);
    PrintStream out = System.err;
    if (out instanceof JsonErrorStream json) {
      json.printEvent(event);
    } else {
      out.println(event.line());
    }
  }
}
