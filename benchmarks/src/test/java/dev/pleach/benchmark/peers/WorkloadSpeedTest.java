package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.benchmark.support.CpuClock;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the speed and the results of several {@code peers} workloads, and of reading a text from a
 * store. A smaller version of each workload must produce the correct text, and must not become
 * several times slower. The processor time is measured relative to {@link JdkBaseline}. The test
 * uses the minimum of several alternating rounds, because a busy machine can only add time. The
 * expected ratios are those of the C1 compiler, which the tests use.
 */
@Tag("long")
@Tag("extended")
class WorkloadSpeedTest {
  private static final String C1 = "-XX:TieredStopAtLevel=1";
  private static final int EDITS = 10_000;
  private static final int SIGNED_EDITS = 1_000;
  private static final int ROUNDS = 7;
  private static final int BASELINE_RUNS = 3;
  private static final double SLOWDOWN_MAX = 3;

  /**
   * The allowed slowdown with disks and sockets, whose cost varies between machines independently
   * of the baseline.
   */
  private static final double SLOWDOWN_MAX_WITH_DISK = 5;

  @TempDir private Path folder;

  @Test
  void encodingUpdates_hasNotRegressed() {
    assertSpeed(Workload.TOLD, TypingHistoryGenerator.singleWriter(SIGNED_EDITS), 39, SLOWDOWN_MAX);
  }

  /** Tests the merge alone, because decoding and validation would hide a slower merge. */
  @Test
  void manyConcurrentWriters_hasNotRegressed() {
    History history = TypingHistoryGenerator.crowd(500);
    InternalMerge merge = new InternalMerge(history, true);
    Work work =
        new Work() {
          private String text = "";

          @Override
          public void run() {
            text = merge.run();
          }

          @Override
          public String result() {
            return text;
          }
        };
    assertSpeed("internal merge", () -> work, history, 0.6, SLOWDOWN_MAX);
  }

  @Test
  void settingFields_hasNotRegressed() {
    assertSpeed(Workload.FIELDS, TypingHistoryGenerator.fields(SIGNED_EDITS), 4, SLOWDOWN_MAX);
  }

  @Test
  void openingAStoredText_hasNotRegressed() {
    History history = TypingHistoryGenerator.singleWriter(5 * EDITS);
    assertSpeed(
        "stored text", () -> new OpenStoreWork(history), history, 0.3, SLOWDOWN_MAX_WITH_DISK);
  }

  @Test
  void firstSyncOfAnEmptyNode_hasNotRegressed() {
    assertSpeed(Workload.FILLED, TwoNodeWork.notes(200), 45, SLOWDOWN_MAX_WITH_DISK);
  }

  @Test
  void liveUpdatesBetweenNodes_hasNotRegressed() {
    assertSpeed(Workload.FOLLOWED, TwoNodeWork.notes(50), 57, SLOWDOWN_MAX_WITH_DISK);
  }

  private void assertSpeed(
      Workload workload, History history, double expectedRatio, double slowdownMax) {
    assertSpeed(
        workload.id(),
        () -> JavaPeer.work(PeerLibrary.PLEACH, workload.task(), history, folder.resolve("saved")),
        history,
        expectedRatio,
        slowdownMax);
  }

  private static void assertSpeed(
      String name,
      Supplier<Work> factory,
      History history,
      double expectedRatio,
      double slowdownMax) {
    assumeTrue(
        ManagementFactory.getRuntimeMXBean().getInputArguments().contains(C1),
        "skipped: the expected ratios require a JVM with " + C1);
    JdkBaseline baseline = new JdkBaseline(TypingHistoryGenerator.singleWriter(EDITS));
    long baselineNanos = Long.MAX_VALUE;
    long workloadNanos = Long.MAX_VALUE;
    try (Work work = factory.get()) {
      for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < BASELINE_RUNS; i++) {
          CpuClock.start();
          int characters = baseline.run();
          baselineNanos = Math.min(baselineNanos, CpuClock.stop().threadNanos());
          assertThat(characters).isPositive();
        }
        work.prepare();
        CpuClock.start();
        work.run();
        workloadNanos = Math.min(workloadNanos, CpuClock.stop().threadNanos());
        String text = work.result();
        if (history.isConcurrent()) {
          assertThat(text).hasSameSizeAs(history.text());
        } else {
          assertThat(text).isEqualTo(history.text());
        }
      }
    }
    double ratio = (double) workloadNanos / baselineNanos;
    System.out.printf(
        Locale.ROOT, "%s: %.2f times the baseline, expected %.2f%n", name, ratio, expectedRatio);
    assertThat(ratio)
        .as(
            "%s takes %.2f times as long as the baseline, expected %.2f",
            name, ratio, expectedRatio)
        .isLessThan(slowdownMax * expectedRatio);
  }
}
