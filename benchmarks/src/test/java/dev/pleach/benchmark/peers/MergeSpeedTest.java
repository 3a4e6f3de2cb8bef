package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that merging does not become 50 % slower. The processor time is measured relative to {@link
 * JdkBaseline}, which runs in alternation with the merge, so the machine and its load have little
 * effect. The ratio varies more under the C2 compiler, so the expected ratios are those of C1,
 * which the tests use.
 */
@Tag("long")
class MergeSpeedTest {
  private static final String C1 = "-XX:TieredStopAtLevel=1";
  private static final int EDITS = 10_000;
  private static final int WARMUPS = 5;
  private static final int ROUNDS = 11;

  /**
   * The allowed slowdown. A 50 % regression is a factor of 1.5, and a busy machine changes a median
   * by less than 1.2.
   */
  private static final double SLOWDOWN_MAX = 1.35;

  @Test
  void merge_oneWriterEditByEdit_hasNotRegressed() {
    assertSpeed(
        new InternalMerge(TypingHistoryGenerator.singleWriter(EDITS), true),
        new JdkBaseline(TypingHistoryGenerator.singleWriter(EDITS)),
        1.25);
  }

  @Test
  void merge_twoWritersEditByEdit_hasNotRegressed() {
    History history = TypingHistoryGenerator.liveCollaboration(EDITS);
    assertSpeed(new InternalMerge(history, true), new JdkBaseline(history), 2.0);
  }

  @Test
  void merge_twoWritersAtOnce_hasNotRegressed() {
    History history = TypingHistoryGenerator.liveCollaboration(EDITS);
    assertSpeed(new InternalMerge(history, false), new JdkBaseline(history), 1.4);
  }

  @Test
  void merge_longBranchesAtOnce_hasNotRegressed() {
    History history = TypingHistoryGenerator.offlineBranches(EDITS);
    assertSpeed(new InternalMerge(history, false), new JdkBaseline(history), 0.85);
  }

  private static void assertSpeed(InternalMerge merge, JdkBaseline baseline, double expectedRatio) {
    assumeTrue(
        ManagementFactory.getRuntimeMXBean().getInputArguments().contains(C1),
        "skipped: the expected ratios require a JVM with " + C1);
    List<Double> ratios = new ArrayList<>();
    for (int i = -WARMUPS; i < ROUNDS; i++) {
      long start = nanos();
      int characters = baseline.run();
      long between = nanos();
      int merged = merge.run().length();
      long end = nanos();
      assertThat(Math.min(characters, merged)).isPositive();
      if (i >= 0) {
        ratios.add((double) (end - between) / (between - start));
      }
    }
    Collections.sort(ratios);
    double ratio = ratios.get(ROUNDS / 2);
    System.out.printf(
        Locale.ROOT, "merging: %.2f times the baseline, expected %.2f%n", ratio, expectedRatio);
    assertThat(ratio)
        .as("merging takes %.2f times as long as the baseline, expected %.2f", ratio, expectedRatio)
        .isLessThan(SLOWDOWN_MAX * expectedRatio);
  }

  private static long nanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
