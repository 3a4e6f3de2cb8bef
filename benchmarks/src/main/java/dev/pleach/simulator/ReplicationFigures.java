package dev.pleach.simulator;

import dev.pleach.benchmark.scenario.OfflineFigures;
import dev.pleach.benchmark.support.BadInputException;
import java.io.IOException;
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
  private static final int DOCUMENTS_PER_CHANGE = 100;
  private static final long SAMPLE_MILLIS_MIN = 50;

  private ReplicationFigures() {}

  /**
   * Prints both tables. The optional arguments are the number of seeds and the collection sizes.
   */
  public static void run(List<String> arguments) throws IOException {
    int seeds = arguments.isEmpty() ? 3 : parse(arguments.get(0), 1);
    List<Integer> sizes =
        arguments.size() < 2
            ? List.of(1_000, 100_000, 1_000_000)
            : arguments.stream().skip(1).map(size -> parse(size, DOCUMENTS_PER_CHANGE)).toList();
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
    OfflineFigures.main(new String[0]);
  }

  private static int parse(String text, int min) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min) {
      throw new BadInputException(
          "'"
              + text
              + "' must be a number of at least "
              + min
              + "; usage: replication [SEEDS [DOCUMENTS...]]");
    }
    return Integer.parseInt(text);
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
      work.thenApply(result -> true)
          .completeOnTimeout(false, pauseMillis, TimeUnit.MILLISECONDS)
          .join();
    } while (!work.isDone());
    return max;
  }
}
