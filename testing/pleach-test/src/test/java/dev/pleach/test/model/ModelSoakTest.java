package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests random scenarios for {@code -Dpleach.soak.minutes}, or until {@code -Dpleach.soak.count}
 * scenarios have run, and continues after a failure. The first seed is new in each run, unless
 * {@code -Dpleach.soak.from} sets the seed. {@code -Dpleach.model.features=A+B} replaces the
 * randomly selected features, and {@code -Dpleach.model.with=A+B} adds to them. {@code
 * -Dpleach.model.accounts=true} adds a random part of {@link Feature#ACCOUNTS} to each scenario.
 * {@code -Dpleach.soak.brief=true} prints one line for a failure, instead of shrinking the
 * scenario.
 *
 * <p>Without a count and a time, the test runs 10,000 scenarios, which take more than two hours.
 */
@Tag("soak")
class ModelSoakTest {
  private static final int PROGRESS_INTERVAL = 100;

  private final List<Long> failed = new ArrayList<>();
  private final Map<String, Integer> known = new TreeMap<>();
  private final Map<Milestone, Integer> milestones = new TreeMap<>();
  private final Map<Milestone, Integer> comparisons = new TreeMap<>();

  private static Optional<Long> number(String name) {
    Optional<String> text = Optional.ofNullable(System.getProperty("pleach.soak." + name));
    text.ifPresent(
        one ->
            assertThat(one)
                .as("-Dpleach.soak.%s must be a whole number", name)
                .containsOnlyDigits());
    return text.map(Long::valueOf);
  }

  private static Scenario draw(long seed) {
    Set<Feature> features =
        Feature.fromProperty("pleach.model.features").orElse(Scenario.featuresOf(seed));
    for (Feature required : Feature.fromProperty("pleach.model.with").orElse(Set.of())) {
      features.removeIf(one -> !one.isCompatibleWith(required));
      features.add(required);
    }
    if (Feature.fromProperty("pleach.model.with").orElse(Set.of()).contains(Feature.THEFT)) {
      features.addAll(Scenario.theftFeaturesOf(seed));
    }
    if (Feature.fromProperty("pleach.model.with").orElse(Set.of()).contains(Feature.HOST_SCANS)) {
      features.addAll(Scenario.scanFeaturesOf(seed));
    }
    if (Boolean.getBoolean("pleach.model.accounts")) {
      features.remove(Feature.SEQUENTIAL);
      features.addAll(Scenario.accountFeaturesOf(seed));
    }
    return Scenario.draw(seed, features);
  }

  @Test
  void scenarios_haveNoUnknownFailure() {
    long from = number("from").orElse(System.currentTimeMillis());
    long count = number("count").orElse(number("minutes").isPresent() ? Long.MAX_VALUE : 10_000);
    long minutes = number("minutes").orElse(Long.MAX_VALUE);
    System.out.println("The first seed is " + from);
    long start = System.nanoTime();
    boolean isLast = false;
    for (long done = 1; !isLast; done++) {
      run(draw(from + done - 1));
      Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
      isLast = done >= count || elapsed.toMinutes() >= minutes;
      if (done % PROGRESS_INTERVAL == 0 || isLast) {
        System.out.printf(
            "%d scenarios in %d s, %d new failures%n", done, elapsed.toSeconds(), failed.size());
      }
    }
    System.out.println("Scenarios with known failures: " + known);
    System.out.println("Scenarios with milestones: " + milestones);
    System.out.println("Comparisons of subscribers: " + comparisons);
    assertThat(failed).as("the seeds with unknown failures").isEmpty();
  }

  private void run(Scenario scenario) {
    Outcome outcome = Run.execute(scenario);
    outcome.milestones().forEach(one -> milestones.merge(one, 1, Integer::sum));
    outcome.comparisons().forEach((one, count) -> comparisons.merge(one, count, Integer::sum));
    Map<Violation, String> messages = outcome.violations();
    Set<Violation> violations = messages.keySet();
    violations.stream()
        .filter(KnownFailure::isKnown)
        .map(one -> KnownFailure.describe(one.cause().orElseThrow()))
        .distinct()
        .forEach(cause -> known.merge(cause, 1, Integer::sum));
    violations.stream()
        .filter(one -> !KnownFailure.isKnown(one))
        .findFirst()
        .ifPresent(
            violation -> {
              failed.add(scenario.seed());
              System.out.println(
                  Boolean.getBoolean("pleach.soak.brief")
                      ? String.format(
                          "%d %s %s: %.400s",
                          scenario.seed(),
                          ModelTester.format(scenario.features()),
                          violation,
                          Checks.abbreviate(messages.get(violation)))
                      : ModelTester.report(scenario, violation));
            });
  }
}
