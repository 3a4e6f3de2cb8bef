package dev.pleach.benchmark.databases;

import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.TextTable;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the samples of all turns, and formats their medians. Not thread-safe. */
final class Results {
  private record Key(Row row, ComparedDatabase database, Round round) {}

  private final List<ComparedDatabase> databases;
  private final Map<Key, List<Double>> samples = new HashMap<>();

  Results(List<ComparedDatabase> databases) {
    this.databases = List.copyOf(databases);
  }

  /** Adds a sample in nanoseconds, or in bytes for {@link Row#MEMORY}. Ignores the warm-up. */
  void add(Row row, ComparedDatabase database, Round round, double amount) {
    if (round == Round.WARM_UP) {
      return;
    }
    samples
        .computeIfAbsent(new Key(row, database, round), _ -> new ArrayList<>())
        .add(row.toUnit(amount));
  }

  List<ComparedDatabase> databases() {
    return databases;
  }

  /** Returns the rows that have a sample. */
  List<Row> rows() {
    return Stream.of(Row.values())
        .filter(row -> samples.keySet().stream().anyMatch(key -> key.row() == row))
        .toList();
  }

  /**
   * Returns the medians of the measured rounds in the unit of the row, with the cold round first.
   */
  List<Double> medians(Row row, ComparedDatabase database) {
    return Stream.of(Round.values())
        .map(round -> samples.getOrDefault(new Key(row, database, round), List.of()))
        .filter(values -> !values.isEmpty())
        .map(values -> new Samples("", values).median())
        .toList();
  }

  /**
   * Returns the medians as "cold / second / steady", or a dash if the database does not have the
   * row.
   */
  String cell(Row row, ComparedDatabase database) {
    List<Double> medians = medians(row, database);
    return medians.isEmpty()
        ? "-"
        : medians.stream().map(Results::format).collect(Collectors.joining(" / "));
  }

  String toMarkdown() {
    String rounds =
        samples.keySet().stream()
            .map(Key::round)
            .distinct()
            .sorted()
            .map(Round::id)
            .collect(Collectors.joining(" / "));
    TextTable table = new TextTable();
    table.add(
        Stream.concat(Stream.of(rounds), databases.stream().map(ComparedDatabase::title)).toList());
    for (Row row : rows()) {
      table.add(
          Stream.concat(Stream.of(row.label()), databases.stream().map(one -> cell(row, one)))
              .toList());
    }
    return table.toMarkdown();
  }

  /** Rounds to at most three significant digits, because runs differ by more than that. */
  private static String format(double value) {
    double rounded = BigDecimal.valueOf(value).round(new MathContext(3)).doubleValue();
    return String.format(Locale.ROOT, rounded < 10 ? "%.1f" : "%,.0f", rounded);
  }
}
