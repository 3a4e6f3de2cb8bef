package dev.pleach.benchmark;

import dev.pleach.benchmark.crowd.CrowdFigures;
import dev.pleach.benchmark.crowd.TenantFigures;
import dev.pleach.benchmark.databases.DatabaseComparison;
import dev.pleach.benchmark.jmh.JmhOptions;
import dev.pleach.benchmark.peers.PeersRun;
import dev.pleach.benchmark.results.QuickRun;
import dev.pleach.benchmark.results.ResultComparison;
import dev.pleach.benchmark.scenario.GrowthFigures;
import dev.pleach.benchmark.scenario.IdleFigures;
import dev.pleach.benchmark.subscription.SubscriptionFigures;
import dev.pleach.benchmark.support.Command;
import dev.pleach.simulator.ReplicationFigures;
import java.io.IOException;
import java.util.List;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Lists and runs the benchmark programs. Other arguments go to JMH, which then reports the
 * processor time next to every score.
 */
public final class Benchmarks {
  static final List<Command> COMMANDS =
      List.of(
          QuickRun.COMMAND,
          ResultComparison.COMMAND,
          DatabaseComparison.COMMAND,
          PeersRun.COMMAND,
          ReplicationFigures.COMMAND,
          CrowdFigures.COMMAND,
          TenantFigures.COMMAND,
          GrowthFigures.COMMAND,
          IdleFigures.COMMAND,
          SubscriptionFigures.COMMAND);

  private Benchmarks() {}

  /** Runs the program that the first argument names, or JMH. {@code --help} lists the programs. */
  public static void main(String[] arguments) throws Exception {
    System.exit(run(List.of(arguments)));
  }

  /** Runs a command line, and returns the exit status. */
  static int run(List<String> arguments) throws Exception {
    String name = arguments.isEmpty() ? "" : arguments.get(0);
    if (name.equals("--help")) {
      printHelp();
      return 0;
    }
    for (Command command : COMMANDS) {
      if (command.name().equals(name)) {
        return command.run(arguments.subList(1, arguments.size()));
      }
    }
    try {
      runJmh(new CommandLineOptions(arguments.toArray(String[]::new)));
      return 0;
    } catch (NoBenchmarksException _) {
      System.err.println(
          "no program or JMH benchmark matches \""
              + String.join(" ", arguments)
              + "\"; see --help");
    } catch (CommandLineOptionException e) {
      System.err.println(e.getMessage() + "; see --help");
    }
    return 1;
  }

  private static void printHelp() {
    System.out.println("usage: java -jar benchmarks.jar PROGRAM [ARGUMENT...]\n");
    COMMANDS.forEach(
        command -> System.out.printf("  %-24s%s%n", command.name(), command.summary()));
    System.out.print(
        """

        PROGRAM --help describes the arguments. -Dpleach.benchmark.directory=FOLDER selects the
        folder for temporary data.

        Any other name runs the JMH benchmarks that contain the name. -l lists these benchmarks,
        -lp adds their parameters, and -h lists JMH's arguments.

          Merge            merging two branches of a map or a text
          Commit           signing, storing and merging a small edit, in memory or durably, with
                           one caller, 64 callers or 64 edits in flight
          TypedQuery       indexed queries on a typed collection, by the type of the field
          LocalDocument    Pleach's rows of the program peers; -p row=list selects one row
          InternalHistory  merging decoded blocks one by one or at once, decoding and hashing,
                           for the histories typed, live and apart
        """);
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
