package dev.pleach.node.internal.log;

import java.io.PrintStream;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * Where all goes that a node says on standard error. The choices are kept in system properties,
 * since SLF4J makes its provider by itself. For many threads.
 */
public final class Log {
  private static final String FORMAT = "pleach.log.format";
  private static final String LEVEL = "pleach.log.level";

  /** What the command's own messages begin with, unless a format was chosen. */
  private static final String OWN = "pleach";

  private Log() {}

  /** How an event is written. */
  public enum Format {
    /** Time, level, source and message. */
    LINES,
    /** An object with these. */
    JSON
  }

  /** Begins the log of a node; to be called before the first logger is made. */
  public static void begin() {
    if (!LogProvider.isAnotherWanted()) {
      LogProvider.install();
    }
  }

  /** Writes everything in this format from now on, the command's own messages too. */
  public static void choose(Format format) {
    System.setProperty(FORMAT, format.name());
    LogProvider.install();
    if (format == Format.JSON && !(System.err instanceof StrayLines)) {
      System.setErr(new StrayLines(System.err));
    }
  }

  /** Leaves out what matters less. */
  public static void choose(Level level) {
    System.setProperty(LEVEL, level.name());
    LogProvider.install();
  }

  /** Returns true if each line has to be JSON. */
  public static boolean isJson() {
    return Format.JSON.name().equals(System.getProperty(FORMAT));
  }

  /** Says a message of the command: {@code pleach: ...}, or an event if a format was chosen. */
  public static void say(Level level, String message) {
    if (level.toInt() < chosenLevel().orElse(Level.INFO).toInt()) {
      return;
    }
    if (System.getProperty(FORMAT) == null) {
      System.err.println(OWN + ": " + LogEvent.escaped(message));
    } else {
      write(level, OWN, message, Optional.empty());
    }
  }

  /** Tells of an exception that has ended a thread. */
  public static void uncaught(Thread thread, Throwable failure) {
    String message = "Exception in thread \"" + thread.getName() + "\"";
    if (LogProvider.isInstalled()) {
      write(Level.ERROR, OWN, message, Optional.of(failure));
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
    if (out instanceof StrayLines json) {
      json.event(event);
    } else {
      out.println(event.line());
    }
  }
}
