package dev.pleach.node.chaos;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests four real nodes with each kind of failure once. {@code -Dpleach.test.seed} sets the seed.
 */
@Tag("integration")
@Tag("long")
@Tag("extended")
class ChaosTest {
  @Test
  void cluster_eachKindOfFailure_appliesAcknowledgedWritesExactlyOnce(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Cluster.assumeSupported();
    new ChaosRun(folder, Long.getLong("pleach.test.seed", 1), Duration.ZERO).assertSucceeds();
  }
}
