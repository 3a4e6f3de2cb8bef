package dev.pleach.node.internal.log;

import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * Writes SLF4J events to the {@link Log}, and respects the levels that are configured for
 * slf4j-simple.
 */
final class EventLogger extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1;
  private static final int UNKNOWN = -1;

  /**
   * The minimum level. The level is resolved on first use, because a logger can be created before
   * the settings are read.
   */
  private volatile int minimumLevel = UNKNOWN;

  EventLogger(String name) {
    this.name = name;
  }

  private boolean isEnabled(Level level) {
    int known = minimumLevel;
    if (known == UNKNOWN) {
      known = rank(levelName());
      minimumLevel = known;
    }
    return level.toInt() >= known;
  }

  private String levelName() {
    for (int end = name.length(); end > 0; end = name.lastIndexOf('.', end - 1)) {
      String configured =
          System.getProperty(LogProvider.SIMPLE_LOGGER_PREFIX + "log." + name.substring(0, end));
      if (configured != null) {
        return configured;
      }
    }
    // Libraries log at INFO or above, because their details would swamp Pleach's log and may
    // contain transmitted data.
    return Log.chosenLevel()
        .map(level -> name.startsWith("dev.pleach.") ? level : atLeastInfo(level))
        .map(Level::name)
        .orElseGet(
            () -> System.getProperty(LogProvider.SIMPLE_LOGGER_PREFIX + "defaultLogLevel", "info"));
  }

  private static Level atLeastInfo(Level level) {
    return level.toInt() < Level.INFO.toInt() ? Level.INFO : level;
  }

  private static int rank(String level) {
    String upper = level.toUpperCase(Locale.ROOT);
    return switch (upper) {
      case "TRACE", "DEBUG", "WARN", "ERROR" -> Level.valueOf(upper).toInt();
      case "OFF" -> Integer.MAX_VALUE;
      default -> Level.INFO.toInt();
    };
  }

  @Override
  public boolean isTraceEnabled() {
    return isEnabled(Level.TRACE);
  }

  @Override
  public boolean isDebugEnabled() {
    return isEnabled(Level.DEBUG);
  }

  @Override
  public boolean isInfoEnabled() {
    return isEnabled(Level.INFO);
  }

  @Override
  public boolean isWarnEnabled() {
    return isEnabled(Level.WARN);
  }

  @Override
  public boolean isErrorEnabled() {
    return isEnabled(Level.ERROR);
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return EventLogger.class.getName();
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      @Nullable String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable failure) {
    String message = String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments));
    Log.write(level, name, message, Optional.ofNullable(failure));
  }
}
