package dev.pleach.benchmark.results;

import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares two benchmark runs, benchmark by benchmark. The comparison uses the processor time if
 * both runs have it, and otherwise the score.
 *
 * <p>A difference is significant if it appears in {@value #SIGNIFICANT_FRACTION} of all pairs of an
 * old and a new iteration. A single disturbed iteration has little effect on that fraction.
 */
public final class ResultComparison {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("compare", "Compares two result files.")
          .repeated(
              "FILE",
              "",
              "the old and the new result of quick, peers --out, or JMH's -rf json -rff FILE")
          .details(
              """
        The comparison prefers cpu.java. The spread is half the interquartile range. A difference
        counts as noise unless at least 95 % of all pairs of an old and a new iteration show it.
        """)
          .build(arguments -> System.out.print(compare(arguments.texts("FILE"))));

  private static final double SIGNIFICANT_FRACTION = 0.95;

  /**
   * The minimum number of iterations per run. With fewer, identical programs would too often differ
   * in all pairs: with 3 iterations, 1 time in 10.
   */
  private static final int ITERATIONS_MIN = 4;

  private ResultComparison() {}

  /**
   * Returns a table of the benchmarks that both files contain, followed by the benchmarks that only
   * one file contains.
   */
  public static String compare(List<String> arguments) throws IOException {
    if (arguments.size() != 2) {
      throw new BadInputException(
          "compare takes two files, got " + arguments.size() + ": compare old.json new.json");
    }
    String oldFile = arguments.get(0);
    String newFile = arguments.get(1);
    Map<String, Measurement> before = byId(ResultFile.read(Path.of(oldFile)));
    Map<String, Measurement> after = byId(ResultFile.read(Path.of(newFile)));
    TextTable table = new TextTable();
    table.add("", "old", "", "new", "", "new/old", "");
    StringBuilder unmatched = new StringBuilder();
    before.forEach(
        (id, old) -> {
          if (after.containsKey(id)) {
            addRow(table, old, after.get(id));
          } else {
            unmatched.append("only in " + oldFile + ": " + old.name() + System.lineSeparator());
          }
        });
    after.forEach(
        (id, measured) -> {
          if (!before.containsKey(id)) {
            unmatched.append(
                "only in " + newFile + ": " + measured.name() + System.lineSeparator());
          }
        });
    if (before.keySet().stream().noneMatch(after::containsKey)) {
      throw new BadInputException(
          oldFile
              + " and "
              + newFile
              + " have no benchmark in common; measure both with the same arguments");
    }
    return table + unmatched.toString();
  }

  private static Map<String, Measurement> byId(List<Measurement> all) {
    Map<String, Measurement> byId = new LinkedHashMap<>();
    all.forEach(measurement -> byId.put(measurement.id(), measurement));
    return byId;
  }

  private static void addRow(TextTable table, Measurement before, Measurement after) {
    boolean haveProcessorTime =
        before.processorTime().isPresent() && after.processorTime().isPresent();
    Samples old = haveProcessorTime ? before.preferredSamples() : before.score();
    Samples current = haveProcessorTime ? after.preferredSamples() : after.score();
    boolean isComparable = old.unit().equals(current.unit());
    table.add(
        before.name(),
        old.formatMedian(),
        old.formatSpread(),
        current.formatMedian(),
        current.formatSpread(),
        isComparable ? String.format(Locale.ROOT, "%.2f", current.median() / old.median()) : "",
        isComparable ? classify(old, current) : "different units: measure both with the same -tu");
  }

  static String classify(Samples old, Samples current) {
    if (Math.min(old.values().size(), current.values().size()) < ITERATIONS_MIN) {
      return "fewer than " + ITERATIONS_MIN + " iterations: inconclusive";
    }
    double greater = old.fractionBelow(current);
    if (greater < SIGNIFICANT_FRACTION && greater > 1 - SIGNIFICANT_FRACTION) {
      return "within the noise";
    }
    boolean isThroughput = old.unit().startsWith("ops/");
    return (greater >= SIGNIFICANT_FRACTION) == isThroughput ? "faster" : "slower";
  }
}
