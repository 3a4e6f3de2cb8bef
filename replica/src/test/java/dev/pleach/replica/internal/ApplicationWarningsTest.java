package dev.pleach.replica.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.SubstituteLogger;

@Isolated("replaces System.err")
class ApplicationWarningsTest {
  private final ApplicationWarnings withoutProvider =
      new ApplicationWarnings(() -> NOPLogger.NOP_LOGGER);
  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeEach
  void captureStandardError() {
    System.setErr(new PrintStream(output, true));
  }

  @AfterEach
  void restoreStandardError() {
    System.setErr(standardError);
  }

  private List<String> linesWith(String text) {
    return output.toString(StandardCharsets.UTF_8).lines().filter(l -> l.contains(text)).toList();
  }

  @Test
  void error_withoutProvider_printsEachStackTraceOnce() {
    for (int event = 0; event < 1_000; event++) {
      withoutProvider.error("a listener failed", new IllegalStateException("first bug " + event));
      withoutProvider.error("a listener failed", new IllegalStateException("second bug " + event));
    }

    assertThat(linesWith(" bug "))
        .containsExactly(
            "java.lang.IllegalStateException: first bug 0",
            "java.lang.IllegalStateException: second bug 0");
    assertThat(linesWith("pleach: a listener failed")).hasSize(2);
  }

  @Test
  void warn_withoutProvider_printsALimitedNumberOfDifferentMessages() {
    for (int field = 0; field < 1_000; field++) {
      withoutProvider.warn("unknown field " + field / 2);
    }

    assertThat(linesWith("pleach: unknown field"))
        .hasSize(ApplicationWarnings.PRINTED_MAX)
        .doesNotHaveDuplicates();
  }

  @Test
  void reports_withProvider_areAllLoggedAndNotPrinted() {
    Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    Logger logger = new EventRecordingLogger(new SubstituteLogger("test", events, false), events);
    ApplicationWarnings warnings = new ApplicationWarnings(() -> logger);

    warnings.warn("unknown field");
    warnings.warn("unknown field");
    warnings.error("a listener failed", new IllegalStateException());

    assertThat(events)
        .extracting(event -> event.getLevel() + " " + event.getMessage())
        .containsExactly("WARN unknown field", "WARN unknown field", "ERROR a listener failed");
    assertThat(linesWith("pleach: ")).isEmpty();
  }
}
