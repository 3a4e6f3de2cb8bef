package dev.pleach.simulator;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Measures how long two peers take to converge on a collection in which 1 % of the documents have
 * changed, over slow networks that lose frames. The time is virtual, so the results are the same on
 * every machine. The program reports the median and the maximum over several seeds, as a Markdown
 * table and as a plot.
 */
public final class ConvergenceFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named(
              "ConvergenceFigures",
              "Measures the time until two peers agree, under latency and loss.")
          .positional("PLOT", "", "an SVG file for a chart")
          .option("--runs N", "pleach.convergence.runs", "20", "the number of seeds")
          .option(
              "--documents A,B",
              "pleach.convergence.documents",
              "1000,100000",
              "the sizes of the collections")
          .build(ConvergenceFigures::execute);

  private static final List<Long> ROUND_TRIPS_MILLIS = List.of(1L, 100L, 300L);
  private static final List<Double> LOSSES = List.of(0.0, 0.01, 0.05);
  private static final int DOCUMENTS_PER_CHANGE = 100;

  private final int runs;

  /** Creates a measurement that runs each case with the seeds from 1 to {@code runs}. */
  ConvergenceFigures(int runs) {
    this.runs = runs;
  }

  /**
   * The convergence time of one case.
   *
   * @param medianMillis the median over all seeds
   * @param maxMillis the time of the slowest seed
   */
  record Cell(long medianMillis, long maxMillis) {
    static Cell of(long[] millis) {
      long[] sorted = LongStream.of(millis).sorted().toArray();
      return new Cell(sorted[sorted.length / 2], sorted[sorted.length - 1]);
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%,d / %,d", medianMillis, maxMillis);
    }
  }

  /** The results for one collection size and one round-trip time, with one cell per loss rate. */
  record Row(int documents, long roundTripMillis, List<Cell> cells) {
    Row {
      cells = List.copyOf(cells);
    }

    String toMarkdown() {
      String line = String.format(Locale.ROOT, "| %,d | %d ms |", documents, roundTripMillis);
      for (Cell cell : cells) {
        line += " " + cell + " |";
      }
      return line;
    }
  }

  /** Measures one collection size at one round-trip time. */
  Row row(int documents, long roundTripMillis) {
    List<Cell> cells = new ArrayList<>();
    for (double loss : LOSSES) {
      CaseConditions conditions =
          new CaseConditions(Duration.ofMillis(roundTripMillis), loss, 0, false);
      CollectionRuns cases =
          new CollectionRuns(documents, documents / DOCUMENTS_PER_CHANGE, conditions);
      cells.add(Cell.of(LongStream.rangeClosed(1, runs).map(seed -> run(cases, seed)).toArray()));
    }
    return new Row(documents, roundTripMillis, cells);
  }

  private static long run(CollectionRuns cases, long seed) {
    CaseResult result = cases.run(seed).result();
    if (!result.converged()) {
      throw new IllegalStateException("the peers did not converge, seed " + seed);
    }
    return result.simulatedMillis();
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws IOException {
    System.setProperty("org.slf4j.simpleLogger.log.dev.pleach.replica", "error");
    ConvergenceFigures figures = new ConvergenceFigures(arguments.count("--runs"));
    List<Integer> sizes =
        arguments.commaSeparated("--documents").stream()
            .map(size -> arguments.parseCount("--documents", size, 1))
            .toList();
    Optional<Path> plot = arguments.outputFile("PLOT");
    System.out.println("| documents | round trip | no loss | 1 % | 5 % |");
    System.out.println("|---|---|---|---|---|");
    List<Row> rows = new ArrayList<>();
    for (int size : sizes) {
      for (long roundTrip : ROUND_TRIPS_MILLIS) {
        Row row = figures.row(size, roundTrip);
        rows.add(row);
        System.out.println(row.toMarkdown());
      }
    }
    if (plot.isPresent()) {
      Files.writeString(plot.get(), new ConvergencePlot(rows, LOSSES, figures.runs).toSvg());
    }
  }
}
