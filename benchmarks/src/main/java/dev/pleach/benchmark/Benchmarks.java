package dev.pleach.benchmark;

import dev.pleach.benchmark.peers.PeersRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Runs the benchmarks from the command line. JMH arguments run JMH, with the processor time
 * reported next to every score. Three additional commands measure a selection of benchmarks,
 * compare two result files, and compare Pleach with other libraries:
 *
 * <pre>
 * java -jar benchmarks/target/benchmarks.jar Commit -p store=memory
 * java -jar benchmarks/target/benchmarks.jar quick --out new.json
 * java -jar benchmarks/target/benchmarks.jar compare old.json new.json
 * java -jar benchmarks/target/benchmarks.jar peers --install
 * </pre>
 */
public final class Benchmarks {
  private Benchmarks() {}

  /**
   * Runs {@code quick}, {@code compare} or {@code peers}, or passes the arguments to JMH. {@code
   * -l} lists the benchmarks, and {@code -h} lists the JMH arguments.
   */
  public static void main(String[] arguments)
      throws CommandLineOptionException, RunnerException, IOException {
    String command = arguments.length == 0 ? "" : arguments[0];
    List<String> rest =
        Arrays.asList(arguments).subList(Math.min(1, arguments.length), arguments.length);
    try {
      switch (command) {
        case "quick" -> QuickRun.run(rest, System.out, System.err);
        case "peers" -> PeersRun.run(rest, System.out, System.err);
        case "compare" -> System.out.print(ResultComparison.compare(rest));
        default -> runJmh(new CommandLineOptions(arguments));
      }
    } catch (BadInputException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  /**
   * Returns the output file that an option names. Checks the path first, so that a run of several
   * minutes does not fail at its end.
   *
   * @throws BadInputException if the path is a folder, or if its parent folder does not exist
   */
  public static Path requireWritableFile(String option, String text) {
    Path file = Path.of(text);
    Path folder = file.toAbsolutePath().getParent();
    if (Files.isDirectory(file) || folder == null || !Files.isDirectory(folder)) {
      throw new BadInputException(
          option + " " + file + " cannot be written; name a file in an existing folder");
    }
    return file;
  }

  private static void runJmh(CommandLineOptions commandLine) throws RunnerException, IOException {
    if (commandLine.shouldHelp()) {
      commandLine.showHelp();
      return;
    }
    ChainedOptionsBuilder options = withCommonOptions(commandLine);
    if (!commandLine.verbosity().hasValue()) {
      options.verbosity(VerboseMode.NORMAL);
    }
    Runner runner = new Runner(options.build());
    if (commandLine.shouldList()) {
      runner.list();
    } else {
      runner.run();
    }
  }

  /** Adds the options that every run uses to the requested options. */
  static ChainedOptionsBuilder withCommonOptions(Options requested) {
    return new OptionsBuilder()
        .parent(requested)
        .addProfiler(CpuProfiler.class)
        .shouldFailOnError(true)
        .jvmArgsAppend("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
  }
}
