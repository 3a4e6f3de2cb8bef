package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the single scenario that {@code -Dpleach.model.seed} and {@code -Dpleach.model.features}
 * specify, and reports every violation, whether known or not. The default scenario is a smoke test.
 */
@Tag("long")
class ReplayTest {
  @Test
  void scenario_violatesNoInvariant() {
    Scenario scenario =
        Scenario.draw(
            Long.getLong("pleach.model.seed", 0),
            Feature.parse(
                System.getProperty("pleach.model.features", "TEXTS+TRANSACTIONS+CRASHES")));

    assertThat(
            Run.execute(scenario).violations().keySet().stream()
                .map(one -> ModelTester.report(scenario, one)))
        .isEmpty();
  }
}
