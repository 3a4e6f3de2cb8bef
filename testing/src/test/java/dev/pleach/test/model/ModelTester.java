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
        .filter(invariant -> !KnownFailure.isKnown(scenario.features(), invariant))
        .findFirst()
        .map(invariant -> report(scenario, invariant));
  }

  static String report(Scenario scenario, Invariant invariant) {
    Scenario shrunk = Shrinker.shrink(scenario, invariant);
    Outcome outcome = Run.execute(shrunk);
    return String.format(
        "%s is violated with %s: %s%nSteps, shrunk:%n  %s%nTo repeat this failure: ./mvnw -pl testing"
            + " -am test -Dtest=ReplayTest -Dpleach.model.seed=%d -Dpleach.model.features=%s -Dpleach.model.steps=%d",
        invariant,
        shrunk.features(),
        Checks.abbreviate(outcome.violations().get(invariant)),
        String.join(System.lineSeparator() + "  ", outcome.steps()),
        scenario.seed(),
        format(scenario.features()),
        Scenario.OPERATIONS);
  }

  static String format(Set<Feature> features) {
    return features.stream().map(Feature::name).collect(Collectors.joining("+"));
  }
}
