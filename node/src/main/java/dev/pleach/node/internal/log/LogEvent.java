package dev.pleach.node.internal.log;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * One log event. Both output formats are a single line, even if the message contains untrusted
 * input.
 */
record LogEvent(
    OffsetDateTime time, Level level, String logger, String message, Optional<Throwable> failure) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

  String line() {
    String source = logger.substring(logger.lastIndexOf('.') + 1);
    String text = message + failure.map(thrown -> ": " + trace(thrown)).orElse("");
    return TIME.format(time) + " " + level + " " + source + " - " + escaped(text);
  }

  String json() {
    return "{"
        + field("time", TIME.format(time))
        + ","
        + field("level", level.name())
        + ","
        + field("logger", logger)
        + ","
        + field("message", message)
        + failure.map(thrown -> "," + field("exception", trace(thrown))).orElse("")
        + "}";
  }

  private static String field(String name, String value) {
    String quoted = new String(JsonStringEncoder.getInstance().quoteAsString(value));
    return "\"" + name + "\":\"" + escaped(quoted) + "\"";
  }

  private static String trace(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString().strip();
  }

  /** Escapes line breaks and terminal control characters in JSON notation. */
  static String escaped(String text) {
    StringBuilder result = new StringBuilder();
    text.codePoints()
        .forEach(
            codePoint -> {
              if (codePoint == '\n' || codePoint == '\t') {
                result.append(codePoint == '\n' ? "\\n" : "\\t");
              } else if (isInvisible(codePoint)) {
                for (char codeUnit : Character.toChars(codePoint)) {
                  result.append(String.format(Locale.ROOT, "\\u%04x", (int) codeUnit));
                }
              } else {
                result.appendCodePoint(codePoint);
              }
            });
    return result.toString();
  }

  private static boolean isInvisible(int codePoint) {
    int type = Character.getType(codePoint);
    return type == Character.CONTROL
        || type == Character.FORMAT
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR
        || type == Character.SURROGATE;
  }
}
