package dev.pleach.benchmark;

import dev.pleach.benchmark.crowd.CrowdFigures;
import dev.pleach.benchmark.jmh.JmhOptions;
import dev.pleach.benchmark.peers.DocumentHeapFigures;
import dev.pleach.benchmark.peers.PeersRun;
import dev.pleach.benchmark.peers.UndoFigures;
import dev.pleach.benchmark.results.QuickRun;
import dev.pleach.benchmark.results.ResultComparison;
import dev.pleach.benchmark.scenario.AgedFigures;
import dev.pleach.benchmark.scenario.BulkFigures;
import dev.pleach.benchmark.scenario.ColdStartFigures;
import dev.pleach.benchmark.scenario.CollectionFigures;
import dev.pleach.benchmark.scenario.EncryptionFigures;
import dev.pleach.benchmark.scenario.ErasureFigures;
import dev.pleach.benchmark.scenario.FirstSyncFigures;
import dev.pleach.benchmark.scenario.GrowthFigures;
import dev.pleach.benchmark.scenario.IdleFigures;
import dev.pleach.benchmark.scenario.IndexingFigures;
import dev.pleach.benchmark.scenario.LargeCallFigures;
import dev.pleach.benchmark.scenario.LongHistoryFigures;
import dev.pleach.benchmark.scenario.ManyCollectionsFigures;
import dev.pleach.benchmark.scenario.OfflineFigures;
import dev.pleach.benchmark.scenario.PlannerFigures;
import dev.pleach.benchmark.scenario.PrivateDatabaseFigures;
import dev.pleach.benchmark.scenario.QueryFigures;
import dev.pleach.benchmark.scenario.ReportFigures;
import dev.pleach.benchmark.scenario.SoakFigures;
import dev.pleach.benchmark.scenario.StorageFigures;
import dev.pleach.benchmark.scenario.StoreFigures;
import dev.pleach.benchmark.scenario.SubscriptionFigures;
import dev.pleach.benchmark.scenario.TransactionFigures;
import dev.pleach.benchmark.support.Command;
import dev.pleach.simulator.ConvergenceFigures;
import dev.pleach.simulator.FloodFigures;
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
          PeersRun.COMMAND,
          ReplicationFigures.COMMAND,
          AgedFigures.COMMAND,
          BulkFigures.COMMAND,
          ColdStartFigures.COMMAND,
          CollectionFigures.COMMAND,
          ConvergenceFigures.COMMAND,
          CrowdFigures.COMMAND,
          DocumentHeapFigures.COMMAND,
          UndoFigures.COMMAND,
          EncryptionFigures.COMMAND,
          ErasureFigures.COMMAND,
          FirstSyncFigures.COMMAND,
          FloodFigures.COMMAND,
          GrowthFigures.COMMAND,
          IdleFigures.COMMAND,
          IndexingFigures.COMMAND,
          LargeCallFigures.COMMAND,
          LongHistoryFigures.COMMAND,
          ManyCollectionsFigures.COMMAND,
          OfflineFigures.COMMAND,
          PlannerFigures.COMMAND,
          PrivateDatabaseFigures.COMMAND,
          QueryFigures.COMMAND,
          ReportFigures.COMMAND,
          SoakFigures.COMMAND,
          StorageFigures.COMMAND,
          StoreFigures.COMMAND,
          SubscriptionFigures.COMMAND,
          TransactionFigures.COMMAND);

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
    } catch (NoBenchmarksException e) {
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
          CommitFloor      a signature, and a disk sync of 200 bytes, alone or for 64 commits
          Block            encoding, hashing, decoding, signing and verifying a block with two
                           links; encoding and decoding a map of six entries
          Message          strict decoding of messages
          Pack             inflating, rebuilding and hashing 4,096 one-op blocks (unpack), and
                           also validating structure and signature coverage (verify)
          Sync             syncing 1,000 log entries to an empty engine in memory, both sides
          Walk             traversing a deep, a wide and an interleaved graph of 100,000 nodes,
                           per node; visiting only the 16 newest nodes
          Intake           receiving and storing packs of 512 blocks, per block: one signature
                           per 64 blocks (segments), all signed but only an author's last verified
                           (signed), one author per block (authors), or single blocks (live)
          IntakeFloor      the lower bounds of receiving: strict decoding and verification
          ColdOpen         a new replica's first read of 10,000 blocks from an open store
          LocalDocument    Pleach's rows of the program peers; -p row=list selects one row
          InternalHistory  merging decoded blocks one by one or at once, decoding and hashing,
                           for the histories typed, live and apart
          Sketch           hashing an item; adding one or a million items to 4,096 symbols;
                           replacing an item; decoding 1,000 differences from 1,500 symbols
          Simulation       scenarios of 50 steps on three devices: half transactions, half faults
                           or syncs
          ScopeTally       updating a scope's count, digest and sketch for a changed document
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
