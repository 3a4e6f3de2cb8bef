package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.StoreMeter;
import dev.pleach.replica.Thresholds;
import java.time.Duration;

/**
 * Waits for the packs and checkpoints that the engine writes in the background. Closing a device
 * abandons most of that work, and the next edit then replays the history.
 */
final class Compaction {
  /** A period in which pending work must have started, and must have written a row. */
  private static final Duration QUIET_PERIOD = Thresholds.DEFAULT.compactionDelay().plusSeconds(3);

  private Compaction() {}

  /**
   * Waits until the stores of a meter have not been written for longer than the compaction delay.
   *
   * @param edits the length of the longest history; a short history is never compacted
   */
  static void await(StoreMeter meter, int edits) throws InterruptedException {
    if (edits < Thresholds.DEFAULT.packBlocksMin()) {
      return;
    }
    long before;
    do {
      before = meter.writtenRows();
      Thread.sleep(QUIET_PERIOD.toMillis());
    } while (meter.writtenRows() != before);
  }
}
