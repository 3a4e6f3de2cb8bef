package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests many random scenarios, and continues after a failure. Choose the scenarios with {@code
 * -Dpleach.soak.from} and {@code -Dpleach.soak.count}. {@code -Dpleach.model.features=A+B} replaces
 * the randomly selected features, and {@code -Dpleach.model.with=A+B} adds to them.
 */
@Tag("soak")
class ModelSoakTest {
  private static final long FROM = Long.getLong("pleach.soak.from", 0);
  private static final long COUNT = Long.getLong("pleach.soak.count", 10_000);
  private static final int PROGRESS_INTERVAL = 100;

  private static Scenario drawWithRequiredFeatures(long seed) {
    Set<Feature> features = EnumSet.copyOf(Scenario.draw(seed).features());
    Optional.ofNullable(System.getProperty("pleach.model.with"))
        .map(Feature::parse)
        .ifPresent(features::addAll);
    return Scenario.draw(seed, features);
  }

  @Test
  void scenarios_haveNoUnknownFailure() {
    Optional<String> features = Optional.ofNullable(System.getProperty("pleach.model.features"));
    List<Long> failed = new ArrayList<>();
    for (long done = 1; done <= COUNT; done++) {
      long seed = FROM + done - 1;
      Scenario scenario =
          features
              .map(names -> Scenario.draw(seed, Feature.parse(names)))
              .orElseGet(() -> drawWithRequiredFeatures(seed));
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
