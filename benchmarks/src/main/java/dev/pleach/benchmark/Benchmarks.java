package dev.pleach.benchmark;

import dev.pleach.benchmark.jmh.JmhOptions;
import dev.pleach.benchmark.peers.PeersRun;
import dev.pleach.benchmark.results.QuickRun;
import dev.pleach.benchmark.results.ResultComparison;
import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.simulator.ReplicationFigures;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Runs the benchmarks from the command line. JMH arguments run JMH, with the processor time
 * reported next to every score. Four additional commands measure a selection of benchmarks, compare
 * two result files, measure replication, and compare Pleach with other libraries:
 *
 * <pre>
 * java -jar benchmarks/target/benchmarks.jar Commit -p store=memory
 * java -jar benchmarks/target/benchmarks.jar quick --out new.json
 * java -jar benchmarks/target/benchmarks.jar compare old.json new.json
 * java -jar benchmarks/target/benchmarks.jar peers --install
 * java -jar benchmarks/target/benchmarks.jar replication
 * </pre>
 */
public final class Benchmarks {
  private Benchmarks() {}

  /**
   * Runs {@code quick}, {@code compare}, {@code replication} or {@code peers}, or passes the
   * arguments to JMH. {@code -l} lists the benchmarks, {@code -lp} adds their parameters, and
   * {@code -h} lists the JMH arguments.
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
        case "replication" -> ReplicationFigures.run(rest);
        case "compare" -> System.out.print(ResultComparison.compare(rest));
        default -> runJmh(new CommandLineOptions(arguments));
      }
    } catch (BadInputException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private static void runJmh(CommandLineOptions commandLine) throws RunnerException, IOException {
    if (commandLine.shouldHelp()) {
      commandLine.showHelp();
      return;
    }
    ChainedOptionsBuilder options = JmhOptions.withCommonOptions(commandLine);
    if (!commandLine.verbosity().hasValue()) {
      options.verbosity(VerboseMode.NORMAL);
    }
    Runner runner = new Runner(options.build());
    if (commandLine.shouldList()) {
      runner.list();
    } else if (commandLine.shouldListWithParams()) {
      runner.listWithParams(commandLine);
    } else if (commandLine.shouldListProfilers()) {
      commandLine.listProfilers();
    } else if (commandLine.shouldListResultFormats()) {
      commandLine.listResultFormats();
    } else {
      runner.run();
    }
  }
}
