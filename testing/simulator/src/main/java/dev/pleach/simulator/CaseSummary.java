package dev.pleach.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Computes the median and the maximum of each measurement over several runs of one case with
 * different seeds.
 */
public final class CaseSummary {
  private final List<CaseReport> reports = new ArrayList<>();

  /** The values of one measurement in all runs. */
  private record Row(List<Figure> values) {
    String name() {
      return values.get(0).name();
    }

    double median() {
      return CaseSummary.median(values.stream().map(Figure::value).toList());
    }

    double max() {
      return values.stream().mapToDouble(Figure::value).max().orElse(0);
    }

    boolean hasLimit() {
      return values.get(0).bar().isPresent();
    }

    double medianLimit() {
      return CaseSummary.median(values.stream().map(figure -> figure.bar().orElse(0)).toList());
    }

    long runsWithinLimit() {
      return values.stream().filter(Figure::isWithin).count();
    }

    double comparisonMedian(String comparisonName) {
      return CaseSummary.median(
          values.stream()
              .map(figure -> figure.beside().getOrDefault(comparisonName, 0.0))
              .toList());
    }

    List<String> comparisonNames() {
      return List.copyOf(values.get(0).beside().keySet());
    }
  }

  /** Adds the report of one run. */
  public void add(CaseReport report) {
    reports.add(report);
  }

  private static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  private List<Row> rows() {
    IntFunction<Row> row =
        i -> new Row(reports.stream().map(report -> report.figures().get(i)).toList());
    return java.util.stream.IntStream.range(
            0, reports.isEmpty() ? 0 : reports.get(0).figures().size())
        .mapToObj(row)
        .toList();
  }

  /** Returns a human-readable table with one line for each measurement. */
  public String toText() {
    StringBuilder text = new StringBuilder();
    text.append(
        formatLine("of " + reports.size() + " runs", "median", "maximum", "bar", "compared with"));
    for (Row row : rows()) {
      String limit =
          row.hasLimit()
              ? formatNumber(row.medianLimit()) + " (met by " + row.runsWithinLimit() + ")"
              : "";
      String comparisons =
          row.comparisonNames().stream()
              .map(
                  comparisonName ->
                      comparisonName + " " + formatNumber(row.comparisonMedian(comparisonName)))
              .collect(Collectors.joining(", "));
      text.append(
          formatLine(
              row.name(), formatNumber(row.median()), formatNumber(row.max()), limit, comparisons));
    }
    return text.toString();
  }

  private static String formatLine(
      String name, String median, String max, String limit, String comparisons) {
    String line = String.format("%-16s %12s %12s  %-26s %s", name, median, max, limit, comparisons);
    return line.stripTrailing() + "\n";
  }

  /** Returns the summary as a single line of JSON. */
  public String toJson() {
    String figures =
        rows().stream().map(CaseSummary::json).collect(Collectors.joining(",", "{", "}"));
    return String.format(
        "{\"runs\":%d,\"converged\":%b,\"figures\":%s}",
        reports.size(), reports.stream().allMatch(report -> report.result().converged()), figures);
  }

  private static String json(Row row) {
    StringBuilder text = new StringBuilder();
    text.append(String.format("\"%s\":{\"median\":%s", row.name(), formatNumber(row.median())));
    text.append(",\"max\":").append(formatNumber(row.max()));
    if (row.hasLimit()) {
      text.append(",\"bar\":").append(formatNumber(row.medianLimit()));
      text.append(",\"met\":").append(row.runsWithinLimit());
    }
    row.comparisonNames()
        .forEach(
            comparisonName ->
                text.append(",\"" + comparisonName + "\":")
                    .append(formatNumber(row.comparisonMedian(comparisonName))));
    return text.append("}").toString();
  }

  /** Formats an integer without decimals, and any other number with up to four decimals. */
  private static String formatNumber(double value) {
    return value == Math.rint(value)
        ? Long.toString((long) value)
        : String.format(Locale.ROOT, "%.4f", value).replaceAll("0+$", "");
  }
}
