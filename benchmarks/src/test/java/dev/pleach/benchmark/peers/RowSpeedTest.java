package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.benchmark.CpuClock;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the speed and the results of the {@code peers} workloads that {@link MergeSpeedTest} does
 * not cover. A smaller version of each workload must produce the correct text, and must not become
 * several times slower. The processor time is measured relative to {@link PlainWork}. The test uses
 * the minimum of several alternating rounds, because a busy machine can only add time. The expected
 * ratios are those of the C1 compiler, which the tests use.
 */
@Tag("long")
class RowSpeedTest {
  private static final String C1 = "-XX:TieredStopAtLevel=1";
  private static final int EDITS = 10_000;
  private static final int ROUNDS = 7;
  private static final int PLAIN_RUNS = 3;
  private static final double SLOWER_MAX = 3;

  /**
   * The allowed slowdown with disks and sockets, whose cost varies between machines independently
   * of the baseline.
   */
  private static final double SLOWER_MAX_WITH_DISK = 5;

  @Test
  void told() {
    judge(Workload.TOLD, Typing.alone(EDITS), 13, SLOWER_MAX);
  }

  @Test
  void crowd() {
    judge(Workload.CROWD, Typing.crowd(500), 0.6, SLOWER_MAX);
  }

  @Test
  void fields() {
    judge(Workload.FIELDS, Typing.fields(EDITS), 43, SLOWER_MAX);
  }

  @Test
  void opened() {
    judge(Workload.OPENED, Typing.alone(5 * EDITS), 0.3, SLOWER_MAX_WITH_DISK);
  }

  @Test
  void filled() {
    judge(Workload.FILLED, TwoNodes.notes(200), 45, SLOWER_MAX_WITH_DISK);
  }

  @Test
  void followed() {
    judge(Workload.FOLLOWED, TwoNodes.notes(50), 57, SLOWER_MAX_WITH_DISK);
  }

  private static void judge(Workload row, History history, double usual, double slowerMax) {
    assumeTrue(
        ManagementFactory.getRuntimeMXBean().getInputArguments().contains(C1),
        "skipped: the expected ratios require a JVM with " + C1);
    PlainWork plain = new PlainWork(Typing.alone(EDITS));
    long plainNanos = Long.MAX_VALUE;
    long ownNanos = Long.MAX_VALUE;
    try (PleachPeer.Work work = PleachPeer.work(row.task(), history)) {
      for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < PLAIN_RUNS; i++) {
          CpuClock.start();
          int characters = plain.run();
          plainNanos = Math.min(plainNanos, CpuClock.stop().threadNanos());
          assertThat(characters).isPositive();
        }
        work.prepare();
        CpuClock.start();
        String text = work.run();
        ownNanos = Math.min(ownNanos, CpuClock.stop().threadNanos());
        if (history.isConcurrent()) {
          assertThat(text).hasSameSizeAs(history.text());
        } else {
          assertThat(text).isEqualTo(history.text());
        }
      }
    }
    double ratio = (double) ownNanos / plainNanos;
    System.out.printf(
        Locale.ROOT, "%s: %.2f times the baseline, expected %.2f%n", row.id(), ratio, usual);
    assertThat(ratio)
        .as("%s takes %.2f times as long as the baseline, expected %.2f", row.id(), ratio, usual)
        .isLessThan(slowerMax * usual);
  }
}
