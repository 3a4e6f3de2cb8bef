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
 * Fails when merging gets half as slow again. It counts processor time in that of {@link
 * PlainWork}, which is done in turns with it, so neither the machine nor what else it does matters
 * much. What C2 makes of the two differs more: the usual ratios are those of C1, which tests have.
 */
@Tag("long")
class MergeSpeedTest {
  private static final String C1 = "-XX:TieredStopAtLevel=1";
  private static final int EDITS = 10_000;
  private static final int WARMUPS = 5;
  private static final int ROUNDS = 11;

  /** Half as slow again is 1.5; what a busy machine does to a median is less than 1.2. */
  private static final double SLOWER_MAX = 1.35;

  @Test
  void onePersonsEditsOneByOne() {
    judge(new MergedBlocks(Typing.alone(EDITS), true), new PlainWork(Typing.alone(EDITS)), 1.5);
  }

  @Test
  void twoPeoplesEditsOneByOne() {
    History history = Typing.together(EDITS);
    judge(new MergedBlocks(history, true), new PlainWork(history), 2.0);
  }

  @Test
  void longBranchesAtOnce() {
    History history = Typing.apart(EDITS);
    judge(new MergedBlocks(history, false), new PlainWork(history), 1.0);
  }

  private static void judge(MergedBlocks merge, PlainWork plain, double usual) {
    assumeTrue(
        ManagementFactory.getRuntimeMXBean().getInputArguments().contains(C1),
        "skipped: the usual ratios are those of a JVM with " + C1);
    List<Double> ratios = new ArrayList<>();
    for (int i = -WARMUPS; i < ROUNDS; i++) {
      long begun = nanos();
      int characters = plain.run();
      long between = nanos();
      int merged = merge.run().length();
      long end = nanos();
      assertThat(Math.min(characters, merged)).isPositive();
      if (i >= 0) {
        ratios.add((double) (end - between) / (between - begun));
      }
    }
    Collections.sort(ratios);
    double ratio = ratios.get(ROUNDS / 2);
    System.out.printf(Locale.ROOT, "merging: %.2f of plain work, usual %.2f%n", ratio, usual);
    assertThat(ratio)
        .as("merging takes %.2f times as long as plain work, usual is %.2f", ratio, usual)
        .isLessThan(SLOWER_MAX * usual);
  }

  private static long nanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
