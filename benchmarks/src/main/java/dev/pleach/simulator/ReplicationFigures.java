package dev.pleach.simulator;

import dev.pleach.benchmark.scenario.OfflineFigures;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * Implements the command {@code replication}. The command measures the sync of a collection in
 * which 1 % of the documents have changed, under latency and loss and beside {@link
 * BlockByBlockSync}. The command then measures peers that are mostly offline.
 */
public final class ReplicationFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named(
              "replication",
              "Compares sync with a block-by-block protocol, under latency and loss.")
          .positional("SEEDS", "3", "the number of seeds")
          .repeated("DOCUMENTS", "1000 100000 1000000", "the sizes of the collections")
          .option(
              "--hours N",
              "48",
              "the simulated time of the second table, whose peers are mostly offline")
          .details(
              """
        Two peers sync a collection in which 1 % of the documents have changed, with round trips
        of 1, 100 and 300 ms, and with 0, 1 and 5 % of the frames lost. Bandwidth is unlimited.

          ms, round trips  the median virtual time until both peers have all blocks
          bytes            the median of all bytes in both directions
          heap             the largest sampled heap after a full garbage collection: both peers,
                           their stores in memory, and the simulator
          baseline         a protocol that lists every head and requests each block, on the same
                           network, with frames of the right sizes but no content
        """)
          .build(ReplicationFigures::execute);

  private static final int DOCUMENTS_PER_CHANGE = 100;
  private static final long SAMPLE_MILLIS_MIN = 50;

  private ReplicationFigures() {}

  private static void execute(Arguments arguments) {
    int seeds = arguments.count("SEEDS");
    List<Integer> sizes = arguments.counts("DOCUMENTS", DOCUMENTS_PER_CHANGE);
    int hours = arguments.count("--hours");
    System.setProperty("org.slf4j.simpleLogger.log.dev.pleach.replica", "error");
    System.out.println(
        "| documents | round trip | loss | ms | round trips | bytes | heap, MB"
            + " | baseline: ms | round trips | bytes |");
    System.out.println("|---".repeat(10) + "|");
    for (int documents : sizes) {
      for (int millis : List.of(1, 100, 300)) {
        for (double loss : List.of(0.0, 0.01, 0.05)) {
          System.out.println(
              measure(
                  documents, new CaseConditions(Duration.ofMillis(millis), loss, 0, false), seeds));
        }
      }
    }
    System.out.println();
    OfflineFigures.printTable(hours);
  }

  /** Returns one row of the table, with the medians over the seeds. */
  static String measure(int documents, CaseConditions conditions, int seeds) {
    int changed = documents / DOCUMENTS_PER_CHANGE;
    CollectionRuns runs = new CollectionRuns(documents, changed, conditions);
    CompletableFuture<List<CaseResult>> running =
        CompletableFuture.supplyAsync(
            () ->
                LongStream.rangeClosed(1, seeds)
                    .mapToObj(seed -> runs.run(seed).result())
                    .toList());
    long heapBytes = sampleHeapUntilDone(running);
    List<CaseResult> results = running.join();
    List<BlockByBlockSync.Result> baselines = new ArrayList<>();
    for (CaseResult result : results) {
      if (!result.converged()) {
        throw new IllegalStateException("the peers did not converge, seed " + result.seed());
      }
      baselines.add(
          new BlockByBlockSync(conditions, (int) (result.blockBytes() / changed))
              .run(result.seed(), documents, changed));
    }
    double roundTrip = conditions.roundTrip().toNanos() / 1e6;
    double baselineMillis = median(baselines, BlockByBlockSync.Result::millis);
    return String.format(
        Locale.ROOT,
        "| %,d | %.0f ms | %.0f %% | %,.0f | %,.1f | %,.0f | %d | %,.0f | %,.1f | %,.0f |",
        documents,
        roundTrip,
        100 * conditions.loss(),
        median(results, CaseResult::simulatedMillis),
        median(results, CaseResult::rtts),
        median(results, result -> result.overheadBytes() + result.packBytes()),
        heapBytes / 1_000_000,
        baselineMillis,
        baselineMillis / roundTrip,
        median(baselines, BlockByBlockSync.Result::bytes));
  }

  private static <T> double median(List<T> results, ToDoubleFunction<T> figure) {
    return results.stream().mapToDouble(figure).sorted().toArray()[results.size() / 2];
  }

  /**
   * Returns the largest heap after a full collection. Collections take about a fifth of the time.
   */
  private static long sampleHeapUntilDone(CompletableFuture<?> work) {
    long max = 0;
    do {
      long startNanos = System.nanoTime();
      System.gc();
      max = Math.max(max, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
      long pauseMillis =
          Math.max(SAMPLE_MILLIS_MIN, 4 * (System.nanoTime() - startNanos) / 1_000_000);
      work.thenApply(_ -> true).completeOnTimeout(false, pauseMillis, TimeUnit.MILLISECONDS).join();
    } while (!work.isDone());
    return max;
  }
}
