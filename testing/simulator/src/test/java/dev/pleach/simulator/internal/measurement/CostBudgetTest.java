package dev.pleach.simulator.internal.measurement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests that the limits of {@link CostBudget} equal the design goals, so that no other change can
 * alter the limits unnoticed.
 */
class CostBudgetTest {
  @Test
  void oneBehind_allowsFramingBytesForEachPack() {
    assertThat(CostBudget.oneBehind().overheadBytes(1)).isEqualTo(324);
    assertThat(CostBudget.oneBehind().roundTrips()).isEqualTo(1);
  }

  @Test
  void bothBehind_fewAuthors_limitIncludesFraming() {
    CostBudget five = CostBudget.bothBehind(5, 5, 0);
    assertThat(five.overheadBytes(2)).isEqualTo(400);
    assertThat(five.roundTrips()).isEqualTo(1.5);
    assertThat(CostBudget.bothBehind(50, 50, 0).overheadBytes(2)).isEqualTo(2_500);
    assertThat(CostBudget.bothBehind(50, 50, 1).roundTrips()).isEqualTo(2.5);
  }

  @Test
  void bothBehind_thousandsOfAuthors_limitScalesWithChangedAuthors() {
    CostBudget budget = CostBudget.bothBehind(5_000, 500, 0);
    assertThat(budget.overheadBytes(2)).isEqualTo(70_000);
    assertThat(budget.roundTrips()).isEqualTo(2.5);
  }

  @Test
  void collection_limitScalesWithChangedDocuments() {
    assertThat(CostBudget.collection(0, false).scopeBytes()).isEqualTo(160);
    assertThat(CostBudget.collection(10, false).scopeBytes()).isEqualTo(2_000);
    assertThat(CostBudget.collection(1_000, false).scopeBytes()).isEqualTo(100_000);
    assertThat(CostBudget.collection(100_000, false).scopeBytes()).isEqualTo(7_500_000);
    assertThat(CostBudget.collection(100_000, false).roundTrips()).isEqualTo(4);
    assertThat(CostBudget.collection(100_000, true).roundTrips()).isEqualTo(3);
    assertThat(CostBudget.collection(10, false).overheadBytes(9)).isEqualTo(2_000 + 2_000);
  }
}
