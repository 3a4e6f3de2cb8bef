package dev.pleach.test.model;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs scenarios, and describes the violations that are not on the list of known failures. */
final class ModelTester {
  private ModelTester() {}

  /** Returns a report of the first unknown violation, with a shrunk list of steps. */
  static Optional<String> findUnknownFailure(Scenario scenario) {
    return Run.execute(scenario).violations().keySet().stream()
        .filter(violation -> !KnownFailure.isKnown(violation))
        .findFirst()
        .map(violation -> report(scenario, violation));
  }

  static String report(Scenario scenario, Violation violation) {
    Scenario shrunk = Shrinker.shrink(scenario, violation);
    Outcome outcome = Run.execute(shrunk);
    return String.format(
        "%s is violated with %s: %s%nSteps, shrunk:%n  %s%nTo repeat this failure: ./mvnw -pl testing/pleach-test"
            + " -am test -Dtest=ReplayTest %s",
        violation,
        shrunk.features(),
        Checks.abbreviate(outcome.violations().get(violation)),
        String.join(System.lineSeparator() + "  ", outcome.steps()),
        KnownFailure.isKnown(violation)
            ? "-Dpleach.model.cause=" + violation.cause().orElseThrow()
            : String.format(
                "-Dpleach.model.seed=%d -Dpleach.model.features=%s -Dpleach.model.steps=%d",
                scenario.seed(), format(scenario.features()), scenario.operations().size()));
  }

  static String format(Set<Feature> features) {
    return features.stream().map(Feature::name).collect(Collectors.joining("+"));
  }
}
