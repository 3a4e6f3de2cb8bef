package dev.pleach.docdb.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Compares answers, and writes the failures to a file in {@code target}. */
final class ComparisonReport {
  private static final Path DOCUMENTATION =
      CaseFolder.ROOT.resolve("docs/reference/aggregation.md");
  private static final int MISMATCHES_PER_CASE_MAX =
      Integer.getInteger("pleach.mongodb.mismatches", 4);

  /** Contains the answers of both databases for one input. */
  record Comparison(String input, Answer mongo, Answer pleach) {}

  private final String name;
  private final List<String> failures = new ArrayList<>();
  private int equalCount;
  private int documentedCount;
  private int comparisonCount;

  ComparisonReport(String name) {
    this.name = name;
  }

  void addCase(JsonFields query, Answer mongo, Answer pleach) throws IOException {
    add(
        query.string("name"),
        query,
        List.of(new Comparison(query.fields().toString(), mongo, pleach)));
  }

  /**
   * Adds one case. The options are {@code ordered}, {@code sets}, {@code differs}, and {@code
   * count}, which limits the number of answers that differ.
   */
  void add(String title, JsonFields options, List<Comparison> comparisons) throws IOException {
    comparisonCount += comparisons.size();
    List<String> mismatches = findMismatches(options, comparisons);
    boolean crashed =
        comparisons.stream().anyMatch(each -> each.pleach().status() == Answer.Status.CRASHED);
    int expected = options.has("count") ? Integer.parseInt(options.json("count")) : 1;
    if (options.has("differs") && !crashed && mismatches.size() <= expected) {
      if (mismatches.isEmpty()) {
        addFailure(title, "The answers are equal. Remove the field \"differs\".");
      } else if (isDocumented(options.string("differs"))) {
        documentedCount++;
      } else {
        addFailure(
            title, "docs/reference/aggregation.md does not contain " + options.json("differs"));
      }
    } else if (mismatches.isEmpty()) {
      equalCount++;
    } else {
      addFailure(
          title,
          mismatches.size()
              + " of "
              + comparisons.size()
              + " answers differ."
              + sample(mismatches));
    }
  }

  void addFailure(String title, String description) {
    failures.add("# " + title + ": " + description);
  }

  /** Writes the report file, prints the counts, and fails if any case failed. */
  void assertNoFailures() throws IOException {
    Path file = CaseFolder.ROOT.resolve("docdb/target/mongodb-" + name + ".txt");
    Files.write(file, failures);
    String summary =
        String.format(
            "%s: %d equal, %d different as documented, %d failed (%d comparisons); see %s",
            name, equalCount, documentedCount, failures.size(), comparisonCount, file);
    System.out.println(summary);
    assertThat(comparisonCount).as(summary).isPositive();
    assertThat(failures.size()).withFailMessage(() -> summary + "\n" + failures.get(0)).isZero();
  }

  private static List<String> findMismatches(JsonFields options, List<Comparison> comparisons) {
    List<String> sets = options.strings("sets");
    List<String> mismatches = new ArrayList<>();
    for (Comparison each : comparisons) {
      String expected = each.mongo().normalize(options.isTrue("ordered"), sets);
      String actual = each.pleach().normalize(options.isTrue("ordered"), sets);
      if (!expected.equals(actual)) {
        mismatches.add(
            String.format(
                "%n  %s%n    MongoDB: %s %s%n    Pleach:  %s %s",
                each.input(), expected, each.mongo().message(), actual, each.pleach().message()));
      }
    }
    return mismatches;
  }

  /** Selects evenly spaced mismatches, because adjacent mismatches often have the same cause. */
  private static String sample(List<String> mismatches) {
    int count = Math.min(MISMATCHES_PER_CASE_MAX, mismatches.size());
    return IntStream.range(0, count)
        .mapToObj(i -> mismatches.get(i * mismatches.size() / count))
        .collect(Collectors.joining());
  }

  private static boolean isDocumented(String text) throws IOException {
    return !text.isBlank()
        && Files.exists(DOCUMENTATION)
        && Files.readString(DOCUMENTATION).replaceAll("\\s+", " ").contains(text);
  }
}
