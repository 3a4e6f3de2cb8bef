package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.scenario.GrowthMeter.Figure;
import dev.pleach.benchmark.scenario.GrowthMeter.Growth;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Measures how common operations scale, by comparing their processor time at a typical size and at
 * ten times that size. If operations exceed their allowed growth, the program prints their names
 * and exits with code 1.
 */
public final class GrowthFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named(
              "GrowthFigures", "Compares operations at a typical size and at ten times that size.")
          .repeated(
              "ROW",
              "",
              "a prefix of row names, such as \"documents\"; ROW=SIZE replaces the typical size"
                  + " (default: all rows)")
          .details(
              """
        The exit status is 1 if a time grows by more than the factor in the last column. A row
        that shows reads of the store compares the reads instead of the time.
        """)
          .build(GrowthFigures::execute);

  private static final int SIZE_FACTOR = 10;

  /**
   * The number of attempts. An operation that is also too slow in two fresh runs is not explained
   * by the noise of a shared machine.
   */
  private static final int ATTEMPTS = 3;

  private GrowthFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws Exception {
    TextTable table = new TextTable();
    table.add("", "size", "ten times", "factor", "at most");
    List<String> slow = new ArrayList<>();
    for (Comparison comparison : select(arguments)) {
      comparison.run(table, slow);
    }
    System.out.print(table);
    if (!slow.isEmpty()) {
      throw new CheckFailedException("grows faster than allowed: " + String.join("; ", slow));
    }
  }

  private static List<Comparison> select(Arguments arguments) {
    List<Comparison> selected = new ArrayList<>();
    for (String row : arguments.has("ROW") ? arguments.texts("ROW") : List.of("")) {
      String[] parts = row.split("=", 2);
      int before = selected.size();
      for (GrowthDimension dimension : GrowthDimension.values()) {
        if (dimension.title().startsWith(parts[0]) || parts[0].startsWith(dimension.title())) {
          int size =
              parts.length == 1
                  ? dimension.typicalSize()
                  : arguments.parseCount("SIZE", parts[1], 1);
          selected.add(new Comparison(dimension, size, parts[0]));
        }
      }
      if (selected.size() == before) {
        throw arguments.error(
            "no row starts with \""
                + parts[0]
                + "\"; the rows start with "
                + Stream.of(GrowthDimension.values()).map(GrowthDimension::title).toList());
      }
    }
    return selected;
  }

  /** Measures one dimension at both sizes. */
  private record Comparison(GrowthDimension dimension, int size, String rowPrefix) {
    void run(TextTable table, List<String> slow) throws Exception {
      // The smaller size is too short to warm up the JVM, so the first run uses the larger size.
      measure(size * SIZE_FACTOR, rowPrefix);
      Map<String, Figure> large = measure(size * SIZE_FACTOR, rowPrefix);
      Map<String, Figure> small = measure(size, rowPrefix);
      for (Map.Entry<String, Figure> row : small.entrySet()) {
        add(row.getKey(), row.getValue(), figureNamed(large, row.getKey()), table, slow);
      }
    }

    private void add(
        String name, Figure firstSmall, Figure firstLarge, TextTable table, List<String> slow)
        throws Exception {
      Figure small = firstSmall;
      Figure large = firstLarge;
      Growth growth = small.growth();
      for (int i = 1; i < ATTEMPTS && large.cost() / small.cost() > growth.factorMax; i++) {
        large = figureNamed(measure(size * SIZE_FACTOR, name), name);
        small = figureNamed(measure(size, name), name);
      }
      double factor = large.cost() / small.cost();
      if (factor > growth.factorMax) {
        slow.add(name);
      }
      table.add(
          name,
          format(small),
          format(large),
          String.format(Locale.ROOT, "%.1f", factor),
          String.format(Locale.ROOT, "%.0f", growth.factorMax));
    }

    private Map<String, Figure> measure(int count, String namePrefix) throws Exception {
      Map<String, Figure> named = new TreeMap<>();
      try (ScratchDirectory scratch = ScratchDirectory.create()) {
        GrowthMeter meter =
            new GrowthMeter(
                scratch.path(),
                operation -> (dimension.title() + ": " + operation).startsWith(namePrefix));
        dimension.run(count, meter);
        meter
            .figures()
            .forEach(
                (operation, figure) -> named.put(dimension.title() + ": " + operation, figure));
      }
      return named;
    }

    private static Figure figureNamed(Map<String, Figure> figures, String name) {
      return Objects.requireNonNull(figures.get(name), name);
    }

    private static String format(Figure figure) {
      double millis = figure.nanos() / 1e6;
      int decimals = millis >= 100 ? 0 : millis >= 10 ? 1 : millis >= 1 ? 2 : 3;
      String time = String.format(Locale.ROOT, "%,." + decimals + "f ms", millis);
      return figure.reads().isPresent()
          ? String.format(Locale.ROOT, "%,d reads in %s", figure.reads().getAsLong(), time)
          : time;
    }
  }
}
