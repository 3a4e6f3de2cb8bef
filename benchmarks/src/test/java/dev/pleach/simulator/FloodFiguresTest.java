package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.simulator.internal.measurement.FloodCase;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a round of {@link FloodFigures} completes within its memory bound. */
@Tag("long")
@Tag("extended")
class FloodFiguresTest {
  @Test
  void sync_withFlooders_completesWithBoundedPendingBytes() {
    FloodFigures figures = new FloodFigures(3, 100, 5);
    FloodCase.Result round = figures.sync(1, Optional.of(HostileScript.ORPHANS));
    assertThat(round.pendingBytes()).isLessThanOrEqualTo(FloodFigures.PENDING_MAX);
    assertThat(round.nanos()).isPositive();
  }
}
