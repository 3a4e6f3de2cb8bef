package dev.pleach.test.year;

import dev.pleach.test.year.Findings.Case;
import dev.pleach.test.year.Findings.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Sums the findings of several runs, and formats them as a table. */
record Report(List<Findings> runs) {
  private static final int FAILURES_PER_RUN_MAX = 5;
  private static final String ROW = "%-12s %-52s %-6s %-24s %6s %8s %8s%n";
  private static final Comparator<Kind> ORDER =
      Comparator.comparing(Kind::symptom).thenComparing(Report::idOf);

  double deviceYears() {
    return runs.stream().mapToDouble(Findings::deviceYears).sum();
  }

  /** Returns the known failures that have occurred. */
  Set<KnownFailure> knownFailures() {
    return runs.stream()
        .flatMap(run -> run.cases().stream())
        .flatMap(one -> one.kind.known().stream())
        .collect(Collectors.toSet());
  }

  /** Describes the first unknown failures of each run, with the command that repeats the run. */
  List<String> unknownFailures() {
    List<String> failures = new ArrayList<>();
    for (Findings run : runs) {
      String lines =
          run.cases().stream()
              .filter(one -> one.kind.failsTest())
              .limit(FAILURES_PER_RUN_MAX)
              .map(one -> "\n  " + one.description)
              .collect(Collectors.joining());
      if (!lines.isEmpty()) {
        failures.add("\n" + run.plan.command() + lines + "\n");
      }
    }
    return failures;
  }

  /** Returns the sums of the counted events and checks. */
  Map<String, Long> counts() {
    Map<String, Long> sums = new TreeMap<>();
    runs.forEach(run -> run.counts().forEach((name, count) -> sums.merge(name, count, Long::sum)));
    return sums;
  }

  /** Returns one row for each kind of finding, with the rates over all runs. */
  String table() {
    Map<Application, Double> years = new TreeMap<>();
    Map<Kind, List<Case>> cases = new TreeMap<>(ORDER);
    for (Findings run : runs) {
      years.merge(run.plan.application(), run.deviceYears(), Double::sum);
      run.cases().forEach(one -> cases.computeIfAbsent(one.kind, k -> new ArrayList<>()).add(one));
    }
    StringBuilder table = new StringBuilder(format("%.1f device-years:", deviceYears()));
    years.forEach((application, sum) -> table.append(format(" %s %.1f", application, sum)));
    table.append(format("%n%s%n", counts()));
    table.append(format(ROW, "", "", "", "", "", "per 100", "device-years"));
    table.append(
        format(ROW, "severity", "finding", "id", "applications", "cases", "cases", "days"));
    cases.forEach((kind, ofKind) -> table.append(row(kind, ofKind)));
    return table.toString();
  }

  private String row(Kind kind, List<Case> cases) {
    String applications =
        runs.stream()
            .filter(run -> run.cases().stream().anyMatch(one -> one.kind.equals(kind)))
            .map(run -> run.plan.application())
            .distinct()
            .sorted()
            .map(Report::lowerCase)
            .collect(Collectors.joining(" "));
    return format(
        ROW,
        lowerCase(kind.symptom().severity),
        kind.symptom().description,
        idOf(kind),
        applications,
        cases.size(),
        per100Years(cases.size()),
        per100Years(cases.stream().mapToInt(one -> one.days).sum()));
  }

  private String per100Years(int count) {
    return format("%.0f", 100 * count / deviceYears());
  }

  private static String idOf(Kind kind) {
    return kind.known().map(known -> known.id).orElse(kind.failsTest() ? "NEW" : "");
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
