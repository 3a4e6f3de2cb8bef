package dev.pleach.benchmark.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.benchmark.scenario.GrowthMeter.Growth;
import dev.pleach.benchmark.scenario.GrowthMeter.Operation;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests {@link GrowthMeter} with a clock that only the measured operations advance. */
class GrowthMeterTest {
  private static final long MILLISECOND = 1_000_000;

  private final AtomicLong nanos = new AtomicLong();
  private final GrowthMeter meter = new GrowthMeter(Path.of("unused"), name -> true, nanos::get);

  @Test
  void measure_slowFirstSample_reportsTheLowestRound() throws Exception {
    Iterator<Long> millis = List.of(5_800L, 700L, 900L).iterator();

    assertThat(measure(() -> nanos.addAndGet(millis.next() * MILLISECOND)))
        .isEqualTo(700.0 * MILLISECOND);
  }

  @Test
  void measure_shortOperationWithUntimedPart_reportsOneTimedPart() throws Exception {
    Operation operation =
        () -> {
          meter.untimed(() -> nanos.addAndGet(9 * MILLISECOND));
          nanos.addAndGet(MILLISECOND);
        };

    assertThat(measure(operation)).isEqualTo((double) MILLISECOND);
  }

  private double measure(Operation operation) throws Exception {
    meter.measure("operation", Growth.NONE, operation);
    assertThat(meter.figures()).containsOnlyKeys("operation");
    return meter.figures().values().iterator().next().nanos();
  }
}
