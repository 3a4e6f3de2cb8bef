package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests many random scenarios with purges on one thread, and continues after a failure. Choose the
 * scenarios with {@code -Dpleach.soak.from} and {@code -Dpleach.soak.count}. {@code
 * -Dpleach.model.features=A+B} replaces the randomly selected features, and {@code
 * -Dpleach.model.steps} sets the length of a scenario. Failures are not shrunk; use {@link
 * ReplayTest} for that.
 */
@Tag("soak")
class PurgeSoakTest {
  private static final long FROM = Long.getLong("pleach.soak.from", 0);
  private static final long COUNT = Long.getLong("pleach.soak.count", 10_000);
  private static final int PROGRESS_INTERVAL = (int) Math.max(10, Math.min(500, COUNT / 10));
  private static final int MESSAGE_LENGTH_MAX = 300;

  private final Map<Milestone, Integer> milestones = new EnumMap<>(Milestone.class);
  private final List<Long> failedSeeds = new ArrayList<>();
  private int knownFailures;

  @Test
  void scenariosWithPurges_haveNoUnknownFailure() {
    Optional<Set<Feature>> features =
        Optional.ofNullable(System.getProperty("pleach.model.features")).map(Feature::parse);
    long start = System.nanoTime();
    for (long done = 1; done <= COUNT; done++) {
      long seed = FROM + done - 1;
      run(features.map(set -> Scenario.draw(seed, set)).orElse(Scenario.drawWithPurges(seed)));
      if (done % PROGRESS_INTERVAL == 0 || done == COUNT) {
        System.out.printf(
            "%d of %d scenarios in %d s, %d failed, %d with known failures, %s%n",
            done,
            COUNT,
            Duration.ofNanos(System.nanoTime() - start).toSeconds(),
            failedSeeds.size(),
            knownFailures,
            milestones);
      }
    }
    assertThat(failedSeeds).as("the seeds with unknown failures").isEmpty();
  }

  private void run(Scenario scenario) {
    Outcome outcome = Run.execute(scenario);
    outcome.milestones().forEach(one -> milestones.merge(one, 1, Integer::sum));
    Map<Violation, String> unknown = new LinkedHashMap<>(outcome.violations());
    if (unknown.keySet().removeIf(KnownFailure::isKnown)) {
      knownFailures++;
    }
    if (!unknown.isEmpty()) {
      failedSeeds.add(scenario.seed());
    }
    unknown.forEach(
        (invariant, message) ->
            System.out.printf(
                "seed %d with %s violates %s: %s%n",
                scenario.seed(),
                ModelTester.format(scenario.features()),
                invariant,
                message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX))));
  }

  /** Runs the scenarios without a test framework. */
  public static void main(String[] arguments) {
    new PurgeSoakTest().scenariosWithPurges_haveNoUnknownFailure();
  }
}
