package dev.pleach.node.internal.cli.options;

import dev.pleach.node.internal.log.Log;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import picocli.CommandLine.Option;

/**
 * Defines the logging options of {@code start}. The options take effect before the command line is
 * parsed, so that errors in the other arguments are reported in the chosen format.
 */
@SuppressWarnings("UnusedVariable")
public // the fields exist only for the help text and for validation
final class LogOptions {
  private static final String FORMAT = "--log-format";
  private static final String LEVEL = "--log-level";

  @Option(
      names = FORMAT,
      paramLabel = "FORMAT",
      description =
          "lines or json. With this option, every line on standard error is one event"
              + " with a time and a level. Default: lines, mixed with plain messages that start"
              + " with 'pleach:'.")
  private Log.@Nullable Format format;

  @Option(
      names = LEVEL,
      paramLabel = "LEVEL",
      description =
          "The minimum level that is logged: error, warn, info (default), debug or trace.")
  private @Nullable Level level;

  /** Configures the log from the logging options in the arguments. */
  static void apply(List<String> arguments) {
    find(arguments, FORMAT, Log.Format.values()).ifPresent(Log::configure);
    find(arguments, LEVEL, Level.values()).ifPresent(Log::configure);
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
