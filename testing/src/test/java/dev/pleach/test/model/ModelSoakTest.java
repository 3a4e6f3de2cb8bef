package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests many random scenarios, and continues after a failure. Choose the scenarios with {@code
 * -Dpleach.soak.from} and {@code -Dpleach.soak.count}. {@code -Dpleach.model.features=A+B} replaces
 * the randomly selected features.
 */
@Tag("soak")
class ModelSoakTest {
  private static final long FROM = Long.getLong("pleach.soak.from", 0);
  private static final long COUNT = Long.getLong("pleach.soak.count", 10_000);
  private static final int PROGRESS_INTERVAL = 100;

  @Test
  void scenarios_haveNoUnknownFailure() {
    Optional<String> features = Optional.ofNullable(System.getProperty("pleach.model.features"));
    List<Long> failed = new ArrayList<>();
    for (long done = 1; done <= COUNT; done++) {
      long seed = FROM + done - 1;
      Scenario scenario =
          features
              .map(names -> Scenario.draw(seed, Feature.parse(names)))
              .orElse(Scenario.draw(seed));
      ModelTester.findUnknownFailure(scenario)
          .ifPresent(
              report -> {
                failed.add(seed);
                System.out.println(report);
              });
      if (done % PROGRESS_INTERVAL == 0 || done == COUNT) {
        System.out.printf("%d of %d scenarios, %d failed%n", done, COUNT, failed.size());
      }
    }
    assertThat(failed).as("the seeds with unknown failures").isEmpty();
  }
}
