package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the simulator itself with {@link ToyEngine}: a correct engine converges, runs are
 * deterministic, and injected bugs are detected.
 */
@Tag("long")
@Tag("extended")
class ToySimulationTest {
  private static final int SEEDS = 200;

  private static SimulationResult run(ToyEngine.InjectedBug bug, long seed) {
    return Simulation.run(
        new ToyEngine(bug), SimulationOptions.draw(seed, 5), "ToySimulationTest, seed " + seed);
  }

  @Test
  void thirdPartyEngine_convergesUnderAllFaults() {
    Faults faults = Faults.NONE;
    for (long seed = 0; seed < Seeds.scaled(SEEDS); seed++) {
      faults = faults.plus(run(ToyEngine.InjectedBug.NONE, seed).faults());
    }
    assertThat(faults.lost()).isPositive();
    assertThat(faults.duplicated()).isPositive();
    assertThat(faults.reordered()).isPositive();
    assertThat(faults.cuts()).isPositive();
    assertThat(faults.partitions()).isPositive();
    assertThat(faults.crashes()).isPositive();
    assertThat(faults.clockJumps()).isPositive();
  }

  @Test
  void sameSeed_givesTheSameTraceOnEveryRuntime() {
    SimulationResult first = run(ToyEngine.InjectedBug.NONE, 11);
    assertThat(run(ToyEngine.InjectedBug.NONE, 11)).isEqualTo(first);
    assertThat(run(ToyEngine.InjectedBug.NONE, 12).traceHash()).isNotEqualTo(first.traceHash());
    // A golden value: every JDK must produce the same trace, byte for byte.
    assertThat(first.traceHash().hex())
        .isEqualTo("15328ab6f8c2349ddb3b7b61ae169bef97546afba5756075b76913186f223c2d");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void injectedBug_isDetectedAndCanBeReplayed(ToyEngine.InjectedBug bug) {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < SEEDS; seed++) {
                run(bug, seed);
              }
            })
        .isInstanceOf(SimulationFailedException.class)
        .hasMessageContaining("with seed ")
        .hasMessageContaining("SimulationOptions[seed=")
        .hasMessageContaining("replay: ToySimulationTest, seed ");
  }
}
