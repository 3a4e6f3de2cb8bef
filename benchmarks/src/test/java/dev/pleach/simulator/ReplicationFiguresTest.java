package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link ReplicationFigures} and its baseline. */
class ReplicationFiguresTest {
  @Test
  void baseline_takesTwoRoundTripsAndLongerWithLoss() {
    CaseConditions lossy = new CaseConditions(Duration.ofMillis(100), 0.2, 0, false);

    BlockByBlockSync.Result result =
        new BlockByBlockSync(CaseConditions.DEFAULT, 200).run(1, 1_000, 10);

    assertThat(result.millis()).isEqualTo(200);
    assertThat(result.bytes()).isBetween(70_000L, 71_000L);
    assertThat(new BlockByBlockSync(lossy, 200).run(1, 1_000, 10).millis()).isGreaterThan(200);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void measure_returnsARowWithAllFigures() {
    assertThat(ReplicationFigures.measure(200, CaseConditions.DEFAULT, 1))
        .matches("\\| 200 \\| 100 ms \\| 0 % (\\| [1-9][0-9,.]* ){7}\\|");
  }
}
