package dev.pleach.node.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.internal.runtime.DurationHistogram;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the escaping and the histogram output of {@link PrometheusText}. */
class PrometheusTextTest {
  private final PrometheusText page = new PrometheusText();

  @Test
  void helpAndLabels_areEscaped() {
    page.gauge("a", "\"b\"\\\n", "c", Map.of("\"d\"\\\n", 12_000_000_000L));
    assertThat(page.toString().lines())
        .containsExactly(
            "# HELP a \"b\"\\\\\\n", "# TYPE a gauge", "a{c=\"\\\"d\\\"\\\\\\n\"} 12000000000");
  }

  @Test
  void histogram_bucketCounts_areCumulative() {
    DurationHistogram durations = new DurationHistogram();
    durations.add(500_000_000L);
    durations.add(1_000_000_000L);
    durations.add(60_000_000_000L);
    durations.addTo(page, "a_seconds", "b");
    assertThat(page.toString().lines())
        .containsSubsequence(
            "a_seconds_bucket{le=\"0.25\"} 0",
            "a_seconds_bucket{le=\"0.5\"} 1",
            "a_seconds_bucket{le=\"30\"} 2",
            "a_seconds_bucket{le=\"+Inf\"} 3",
            "a_seconds_sum 61.5",
            "a_seconds_count 3");
  }
}
