package dev.pleach.simulator;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.simulator.internal.measurement.CountingWorkMeter;
import dev.pleach.simulator.internal.measurement.FloodCase;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Measures the throughput that remains for an honest peer while hostile peers flood the engine
 * ({@link FloodCase}). One result is based on counted work, and is the same in every run. The other
 * result is based on the processor time of the receiving engine, which is independent of the
 * machine's load except for noise.
 */
public final class FloodFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named(
              "FloodFigures", "Measures the throughput that remains during a simulated flood.")
          .repeated(
              "SCRIPT",
              String.join(" ", Arrays.stream(HostileScript.values()).map(Enum::name).toList()),
              "the hostile scripts")
          .option("--documents N", "pleach.flood.documents", "20", "the number of documents")
          .option("--blocks N", "pleach.flood.blocks", "2000", "the number of blocks per document")
          .option("--peers N", "pleach.flood.peers", "1", "the number of hostile peers")
          .option("--rounds N", "pleach.flood.rounds", "5", "the number of measured rounds")
          .details(
              """
        Only the receiving engine is timed. Counted work is deterministic: each task costs 0.1 ms,
        like a signature, and each store access costs a fixed time. Processor time compares the
        medians of alternating runs with and without the script. Each run asserts that blocks
        with missing parents take at most 16 MiB per peer, and 64 MiB in total.
        """)
          .build(FloodFigures::execute);

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /** The maximum bytes that may wait for missing parents: per peer here, and in total below. */
  static final long PENDING_PEER_MAX = 16 << 20;

  static final long PENDING_MAX = 64 << 20;

  private final int blocks;
  private final int flooders;
  private final FloodCase flood;

  /**
   * Creates the honest peer's collection, with the given number of documents and blocks per
   * document.
   */
  FloodFigures(int documents, int blocksEach, int flooders) {
    this.blocks = documents * blocksEach;
    this.flooders = flooders;
    this.flood = new FloodCase(documents, blocksEach, flooders);
  }

  /**
   * Syncs with the honest peer while the flooders follow the script, or without flooders if the
   * script is empty.
   */
  FloodCase.Result sync(long seed, Optional<HostileScript> script) {
    return flood.run(seed, script, THREADS::getCurrentThreadCpuTime);
  }

  private double throughputByCountedWork(Optional<HostileScript> script) {
    long baseline = flood.run(0, Optional.empty(), new CountingWorkMeter()).nanos();
    return (double) baseline / flood.run(0, script, new CountingWorkMeter()).nanos();
  }

  /**
   * Measures and prints one script. Runs with and without flooders alternate, because the JVM keeps
   * getting faster. An equal number of warm-up rounds runs first, in which the JVM recompiles the
   * code that the script exercises.
   */
  private void print(int rounds, Optional<HostileScript> script) {
    List<FloodCase.Result> baseline = new ArrayList<>();
    List<FloodCase.Result> flooded = new ArrayList<>();
    for (int seed = -rounds; seed < rounds; seed++) {
      FloodCase.Result baselineRound = sync(seed, Optional.empty());
      FloodCase.Result floodedRound = sync(seed, script);
      if (seed >= 0) {
        baseline.add(baselineRound);
        flooded.add(floodedRound);
      }
    }
    long pending = flooded.stream().mapToLong(FloodCase.Result::pendingBytes).max().orElse(0);
    if (pending > Math.min(PENDING_MAX, flooders * PENDING_PEER_MAX)) {
      throw new IllegalStateException(pending + " bytes are pending with the script " + script);
    }
    System.out.printf(
        Locale.ROOT,
        "%-12s %5.1f %% of the throughput is left by counted work, %5.1f %% by"
            + " processor time; without flooders %.2f us per block; %d time slices, %d KiB"
            + " pending%n",
        script.map(HostileScript::name).orElse("nobody"),
        100 * throughputByCountedWork(script),
        100.0 * median(baseline) / median(flooded),
        median(baseline) / 1e3 / blocks,
        flooded.get(0).scriptSteps(),
        pending >> 10);
  }

  private static long median(List<FloodCase.Result> rounds) {
    return rounds.stream().mapToLong(FloodCase.Result::nanos).sorted().toArray()[rounds.size() / 2];
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    System.setProperty("org.slf4j.simpleLogger.log.dev.pleach.replica", "error");
    List<HostileScript> scripts =
        arguments.choose("SCRIPT", arguments.texts("SCRIPT"), HostileScript.values(), Enum::name);
    int rounds = arguments.count("--rounds");
    FloodFigures figures =
        new FloodFigures(
            arguments.count("--documents"),
            arguments.count("--blocks"),
            arguments.count("--peers", 0));
    figures.print(rounds, Optional.empty());
    scripts.forEach(script -> figures.print(rounds, Optional.of(script)));
  }
}
