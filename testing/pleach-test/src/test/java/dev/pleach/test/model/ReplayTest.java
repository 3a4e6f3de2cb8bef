package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the single scenario that {@code -Dpleach.model.seed} and {@code -Dpleach.model.features}
 * specify, and reports each unknown violation. {@code -Dpleach.model.cause} instead reports the
 * example of a known failure, given its cause or its id. The default scenario is a smoke test.
 */
@Tag("long")
class ReplayTest {
  @Test
  void scenario_violatesNoInvariant() {
    String cause = System.getProperty("pleach.model.cause");
    assertThat(cause == null ? replaySeed() : replayKnownFailure(cause)).isEmpty();
  }

  private static Stream<String> replaySeed() {
    long seed = Long.parseLong(System.getProperty("pleach.model.seed", "0"));
    Set<Feature> features =
        Feature.fromProperty("pleach.model.features").orElse(Scenario.featuresOf(seed));
    return replay(Scenario.draw(seed, features), one -> !KnownFailure.isKnown(one));
  }

  private static Stream<String> replayKnownFailure(String cause) {
    KnownFailure known =
        KnownFailure.ALL.stream()
            .filter(
                one ->
                    one.cause().name().equalsIgnoreCase(cause) || one.id().equalsIgnoreCase(cause))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "unknown cause '" + cause + "'; use one of " + List.of(Cause.values())));
    if (known.exampleSeed().isEmpty()) {
      Outcome outcome = known.executeScript();
      return Stream.ofNullable(outcome.violations().get(known.example()))
          .map(
              message ->
                  known.example()
                      + " is violated: "
                      + Checks.abbreviate(message)
                      + "\nSteps:\n  "
                      + String.join("\n  ", outcome.steps()));
    }
    return replay(
        Scenario.draw(known.exampleSeed().getAsLong(), known.exampleFeatures()),
        known.example()::equals);
  }

  private static Stream<String> replay(Scenario scenario, Predicate<Violation> isReported) {
    return Run.execute(scenario).violations().keySet().stream()
        .filter(isReported)
        .map(one -> ModelTester.report(scenario, one));
  }
}
