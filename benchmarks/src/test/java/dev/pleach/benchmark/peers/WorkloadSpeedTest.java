package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.benchmark.support.CpuClock;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the speed and the results of the {@code peers} workloads that {@link MergeSpeedTest} does
 * not cover. A smaller version of each workload must produce the correct text, and must not become
 * several times slower. The processor time is measured relative to {@link JdkBaseline}. The test
 * uses the minimum of several alternating rounds, because a busy machine can only add time. The
 * expected ratios are those of the C1 compiler, which the tests use.
 */
@Tag("long")
class WorkloadSpeedTest {
  private static final String C1 = "-XX:TieredStopAtLevel=1";
  private static final int EDITS = 10_000;
  private static final int ROUNDS = 7;
  private static final int BASELINE_RUNS = 3;
  private static final double SLOWDOWN_MAX = 3;

  /**
   * The allowed slowdown with disks and sockets, whose cost varies between machines independently
   * of the baseline.
   */
  private static final double SLOWDOWN_MAX_WITH_DISK = 5;

  @Test
  void encodingUpdates_hasNotRegressed() {
    assertSpeed(Workload.TOLD, TypingHistoryGenerator.singleWriter(EDITS), 13, SLOWDOWN_MAX);
  }

  @Test
  void manyConcurrentWriters_hasNotRegressed() {
    assertSpeed(Workload.CROWD, TypingHistoryGenerator.crowd(500), 0.6, SLOWDOWN_MAX);
  }

  @Test
  void settingFields_hasNotRegressed() {
    assertSpeed(Workload.FIELDS, TypingHistoryGenerator.fields(EDITS), 43, SLOWDOWN_MAX);
  }

  @Test
  void openingAStoredText_hasNotRegressed() {
    assertSpeed(
        Workload.OPENED,
        TypingHistoryGenerator.singleWriter(5 * EDITS),
        0.3,
        SLOWDOWN_MAX_WITH_DISK);
  }

  @Test
  void firstSyncOfAnEmptyNode_hasNotRegressed() {
    assertSpeed(Workload.FILLED, TwoNodeWork.notes(200), 45, SLOWDOWN_MAX_WITH_DISK);
  }

  @Test
  void liveUpdatesBetweenNodes_hasNotRegressed() {
    assertSpeed(Workload.FOLLOWED, TwoNodeWork.notes(50), 57, SLOWDOWN_MAX_WITH_DISK);
  }

  private static void assertSpeed(
      Workload workload, History history, double expectedRatio, double slowdownMax) {
    assumeTrue(
        ManagementFactory.getRuntimeMXBean().getInputArguments().contains(C1),
        "skipped: the expected ratios require a JVM with " + C1);
    JdkBaseline baseline = new JdkBaseline(TypingHistoryGenerator.singleWriter(EDITS));
    long baselineNanos = Long.MAX_VALUE;
    long workloadNanos = Long.MAX_VALUE;
    try (PleachPeer.Work work = PleachPeer.work(workload.task(), history)) {
      for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < BASELINE_RUNS; i++) {
          CpuClock.start();
          int characters = baseline.run();
          baselineNanos = Math.min(baselineNanos, CpuClock.stop().threadNanos());
          assertThat(characters).isPositive();
        }
        work.prepare();
        CpuClock.start();
        String text = work.run();
        workloadNanos = Math.min(workloadNanos, CpuClock.stop().threadNanos());
        if (history.isConcurrent()) {
          assertThat(text).hasSameSizeAs(history.text());
        } else {
          assertThat(text).isEqualTo(history.text());
        }
      }
    }
    double ratio = (double) workloadNanos / baselineNanos;
    System.out.printf(
        Locale.ROOT,
        "%s: %.2f times the baseline, expected %.2f%n",
        workload.id(),
        ratio,
        expectedRatio);
    assertThat(ratio)
        .as(
            "%s takes %.2f times as long as the baseline, expected %.2f",
            workload.id(), ratio, expectedRatio)
        .isLessThan(slowdownMax * expectedRatio);
  }
}
