package dev.pleach.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Summarizes the Surefire reports of one run, and finds the tests that failed, or that were skipped
 * although they must run.
 */
public final class TestReport {
  private static final int SLOWEST_LISTED = 10;

  private final List<TestResult> results;

  private TestReport(List<TestResult> results) {
    this.results = results;
  }

  /**
   * Prints the summary of the reports below the folder in the first argument. The second argument
   * is the file of allowed skips. Prints the failed tests and the other problems to the standard
   * error, and exits with status 1, if a test failed, no test ran or another test was skipped.
   */
  public static void main(String[] arguments) throws IOException {
    TestReport report = read(Path.of(arguments[0]));
    report.summary().forEach(System.out::println);
    List<String> problems = report.problems(Files.readAllLines(Path.of(arguments[1])));
    report.failures().forEach(test -> System.err.println("Failed: " + test));
    if (!problems.isEmpty()) {
      problems.forEach(System.err::println);
      System.err.println("Make these tests run, or add them with a reason to " + arguments[1]);
    }
    if (!problems.isEmpty() || report.failed() > 0) {
      System.exit(1);
    }
  }

  /** Reads all files {@code TEST-*.xml} at any depth below a folder. */
  public static TestReport read(Path folder) throws IOException {
    List<TestResult> results = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted().toList()) {
        if (file.getFileName().toString().matches("TEST-.*\\.xml")) {
          results.add(TestResult.read(file));
        }
      }
    }
    return new TestReport(results);
  }

  /** Returns lines that list the ten slowest classes and then the numbers of tests. */
  public List<String> summary() {
    List<String> lines = new ArrayList<>(List.of("Slowest test classes:"));
    results.stream()
        .sorted(Comparator.comparingDouble(TestResult::seconds).reversed())
        .limit(SLOWEST_LISTED)
        .map(
            result ->
                String.format(Locale.ROOT, "%7.1f s  %s", result.seconds(), result.className()))
        .forEach(lines::add);
    lines.add(passed() + " passed, " + failed() + " failed, " + skips().size() + " skipped");
    return lines;
  }

  /** Returns {@code class#method} for each test that failed or threw an exception. */
  public List<String> failures() {
    return results.stream().flatMap(result -> result.failures().stream()).toList();
  }

  /**
   * Returns one message for each skipped test that is not allowed, and one if no test passed.
   *
   * @param allowedSkips regular expressions, one of which must be found in the text {@code
   *     class#method: reason} of a skipped test; blank lines and lines that start with {@code #}
   *     are ignored
   */
  public List<String> problems(List<String> allowedSkips) {
    List<Pattern> allowed =
        allowedSkips.stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(Pattern::compile)
            .toList();
    List<String> problems = new ArrayList<>();
    for (String skip : skips()) {
      if (allowed.stream().noneMatch(pattern -> pattern.matcher(skip).find())) {
        problems.add("Skipped: " + skip);
      }
    }
    if (passed() == 0) {
      problems.add("No test passed.");
    }
    return problems;
  }

  private int passed() {
    return results.stream().mapToInt(TestResult::tests).sum() - failed() - skips().size();
  }

  private int failed() {
    return failures().size();
  }

  private List<String> skips() {
    return results.stream().flatMap(result -> result.skips().stream()).toList();
  }
}
