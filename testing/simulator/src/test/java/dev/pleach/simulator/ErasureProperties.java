package dev.pleach.simulator;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests erasure in random scenarios: regardless of who erases and which faults occur, all devices
 * converge, no erased data remains or reappears, and no other data is lost.
 */
@Tag("long")
@Tag("extended")
class ErasureProperties {
  @Test
  void randomScenarios_eraseEverywhereAndLoseNoOtherData() {
    Long seed = Long.getLong("pleach.simulator.seed");
    (seed == null ? LongStream.range(0, 10) : LongStream.of(seed))
        .forEach(ErasureScenario::runScenario);
  }

  /**
   * The store wrote a batch whose commit reported a failure, and the device was closed before the
   * device detected the write.
   */
  @Test
  void adminRemoval_storedDespiteFailedCommit_reachesAllDevices() {
    ErasureScenario.runScenario(40);
  }

  @Tag("soak")
  @Test
  void manyRandomScenarios_eraseEverywhereAndLoseNoOtherData() {
    LongStream.range(10, 200).forEach(ErasureScenario::runScenario);
  }
}
