package dev.pleach.verification.build;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.TestReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the summary of test reports and the detection of unexpected skips. */
class TestReportTest {
  private static final String CASES =
      """
      <testcase name="passes"/>
      <testcase name="fails"><failure message="expected 1"/></testcase>
      <testcase name="disabled"><skipped message="Linux only"/></testcase>
      <testcase name="assumes"><skipped>Assumption failed: no nginx
          at a.A.assumes(A.java:1)</skipped></testcase>
      """;

  @TempDir Path folder;

  @Test
  void summary_listsTheTenSlowestClassesAndTheTotals() throws IOException {
    for (int seconds = 1; seconds <= 12; seconds++) {
      write("a.Test" + seconds, seconds, CASES);
    }

    assertThat(TestReport.read(folder).summary())
        .hasSize(12)
        .startsWith("Slowest test classes:", "   12.0 s  a.Test12")
        .endsWith("    3.0 s  a.Test3", "12 passed, 12 failed, 24 skipped");
  }

  @Test
  void failures_failedTestAndException_namesBoth() throws IOException {
    write("a.A", 1, CASES);
    write("a.B", 1, "<testcase name=\"throws\"><error message=\"closed\"/></testcase>");

    assertThat(TestReport.read(folder).failures()).containsExactly("a.A#fails", "a.B#throws");
  }

  @Test
  void problems_skipThatIsNotListed_isReported() throws IOException {
    write("a.A", 1, CASES);

    assertThat(TestReport.read(folder).problems(List.of("# nginx", "", "A#disabled")))
        .containsExactly("Skipped: a.A#assumes: Assumption failed: no nginx");
  }

  @Test
  void problems_allSkipsListed_isEmpty() throws IOException {
    write("a.A", 1, CASES);

    assertThat(TestReport.read(folder).problems(List.of("Linux only", "no nginx"))).isEmpty();
  }

  @Test
  void problems_noReports_isReported() throws IOException {
    assertThat(TestReport.read(folder).problems(List.of())).containsExactly("No test passed.");
  }

  private void write(String name, int seconds, String cases) throws IOException {
    Files.writeString(
        folder.resolve("TEST-" + name + ".xml"),
        "<testsuite name=\"%s\" time=\"%s\">%s</testsuite>".formatted(name, seconds, cases));
  }
}
