package dev.pleach.test.model;

import java.util.Set;

/** Reduces a failing scenario to the features and operations that the failure needs. */
final class Shrinker {
  private Shrinker() {}

  /**
   * Returns a minimal scenario that has the violation: after any one further removal, the scenario
   * no longer does.
   */
  static Scenario shrink(Scenario failing, Violation violation) {
    Scenario current = failing;
    Scenario before;
    do {
      before = current;
      current = removeOperations(removeFeatures(current, violation), violation);
    } while (!current.equals(before));
    return current;
  }

  private static Scenario removeFeatures(Scenario failing, Violation violation) {
    Scenario current = failing;
    Set<Feature> features = failing.features();
    for (Feature feature : features) {
      Scenario smaller = current.without(feature);
      current = violates(smaller, violation) ? smaller : current;
    }
    return current;
  }

  private static Scenario removeOperations(Scenario failing, Violation violation) {
    Scenario current = failing;
    for (int size = Math.max(1, current.operations().size() / 2); size > 0; size /= 2) {
      for (int from = (current.operations().size() - 1) / size * size; from >= 0; from -= size) {
        Scenario smaller = current.withoutOperations(from, from + size);
        current = violates(smaller, violation) ? smaller : current;
      }
    }
    return current;
  }

  private static boolean violates(Scenario scenario, Violation violation) {
    return Run.execute(scenario).violations().containsKey(violation);
  }
}
