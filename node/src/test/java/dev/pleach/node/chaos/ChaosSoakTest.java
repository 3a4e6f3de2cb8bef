package dev.pleach.node.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests four real nodes with failures for {@code -Dpleach.soak.minutes}, 30 by default. Zero
 * minutes select the short run of {@link ChaosTest}. {@code -Dpleach.soak.from} sets the seed,
 * which is otherwise random.
 */
@Tag("soak")
class ChaosSoakTest {
  @Test
  void cluster_repeatedFailures_appliesAcknowledgedWritesExactlyOnce(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Cluster.assumeSupported();
    long seed = option("from", new Random().nextInt(1_000_000));
    new ChaosRun(folder, seed, Duration.ofMinutes(option("minutes", 30))).assertSucceeds();
  }

  private static long option(String name, long fallback) {
    return Long.parseLong(System.getProperty("pleach.soak." + name, String.valueOf(fallback)));
  }
}
