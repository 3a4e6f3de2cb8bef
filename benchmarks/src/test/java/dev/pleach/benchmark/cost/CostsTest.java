package dev.pleach.benchmark.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the comparison of costs, and the generated tables. */
class CostsTest {
  @ParameterizedTest
  @CsvSource({
    "stored bytes | pack | text, 50",
    "operation | insert | reads, 50",
    "start and first edit | kill | allocated bytes, 200",
    "sync | document | overheadBytes, 0",
    "idle hour | one | frames, 100",
    "loaded classes | start | all, 30"
  })
  void differencesFrom_changeInEitherDirection_isReportedBeyondTheTolerance(
      String counter, int tolerance) {
    Costs recorded = Costs.parse(counter + " | 1000");
    for (int sign : List.of(-1, 1)) {
      int limit = 1_000 + sign * tolerance;
      assertThat(Costs.parse(counter + " | " + limit).differencesFrom(recorded)).isEmpty();
      assertThat(Costs.parse(counter + " | " + (limit + sign)).differencesFrom(recorded))
          .singleElement()
          .asString()
          .startsWith(counter + ": recorded 1000, measured " + (limit + sign));
    }
  }

  @Test
  void differencesFrom_newAndMissingCounters_areReported() {
    assertThat(
            Costs.parse("sync | new | packs | 1")
                .differencesFrom(Costs.parse("sync | old | packs | 1")))
        .containsExactly(
            "sync | old | packs: recorded 1, measured nothing (tolerance 0 %)",
            "sync | new | packs: recorded nothing, measured 1 (tolerance 0 %)");
  }

  @Test
  void copyPlatformValues_readsAndAllocationDiffer_keepsTheMeasuredReads() {
    Costs measured = Costs.parse("operation | a | reads | 2\noperation | a | allocated bytes | 2");

    measured.copyPlatformValues(
        Costs.parse("operation | a | reads | 1\noperation | a | allocated bytes | 1"));

    assertThat(measured.values().values()).containsExactly(2L, 1L);
  }

  @Test
  void update_staleTable_replacesOnlyThatTable() {
    Costs costs = Costs.parse("sync | a | x | 1000\nsync | b | y | 2");

    assertThat(CostTables.update("<!-- costs.txt: sync -->\n| stale |\n\n| other |\n", costs))
        .isEqualTo(
            """
            <!-- costs.txt: sync -->
            | sync | x | y |
            |---|---|---|
            | a | 1,000 | |
            | b | | 2 |

            | other |
            """);
  }

  @Test
  void update_pageLacksATable_throws() {
    assertThatThrownBy(() -> CostTables.update("", Costs.parse("sync | a | x | 1")))
        .hasMessageContaining("[sync]");
  }
}
