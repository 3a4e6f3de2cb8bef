package dev.pleach.node;

import dev.pleach.node.internal.log.Log;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import picocli.CommandLine.Option;

/**
 * The options of {@code start} for the log. They take effect before the command line is parsed, so
 * that what is wrong with the rest is told in the chosen format.
 */
@SuppressWarnings("UnusedVariable") // the fields are there for the help, and to refuse bad values
final class LogOptions {
  private static final String FORMAT = "--log-format";
  private static final String LEVEL = "--log-level";

  @Option(
      names = FORMAT,
      paramLabel = "FORMAT",
      description =
          "lines or json: all on standard error is then one event a line, with time and level."
              + " Without it the log is lines, among them plain messages that begin with 'pleach:'.")
  private Log.@Nullable Format format;

  @Option(
      names = LEVEL,
      paramLabel = "LEVEL",
      description = "The least that is logged: error, warn, info (default), debug or trace.")
  private @Nullable Level level;

  /** Sets up the log as these arguments say. */
  static void apply(List<String> arguments) {
    find(arguments, FORMAT, Log.Format.values()).ifPresent(Log::choose);
    find(arguments, LEVEL, Level.values()).ifPresent(Log::choose);
  }

  private static <T extends Enum<T>> Optional<T> find(
      List<String> arguments, String option, T[] values) {
    int at = arguments.indexOf(option) + 1;
    List<String> joined =
        at > 0 && at < arguments.size() ? List.of(option + "=" + arguments.get(at)) : arguments;
    return Stream.of(values)
        .filter(value -> joined.stream().anyMatch((option + "=" + value.name())::equalsIgnoreCase))
        .findFirst();
  }
}
