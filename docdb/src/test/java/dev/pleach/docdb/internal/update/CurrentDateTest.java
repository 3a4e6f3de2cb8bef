package dev.pleach.docdb.internal.update;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.SimulatedReplica;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.value.TypedValue;
import dev.pleach.docdb.internal.write.UpdateCall;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests which time is visible after sequential and concurrent {@code $currentDate} updates. */
class CurrentDateTest {
  private final SimulatedReplica alice = new SimulatedReplica(1);
  private final SimulatedReplica bob = new SimulatedReplica(2);

  private static void write(SimulatedReplica copy, long millis) {
    UpdateCall call =
        new UpdateCall(
            Update.currentDate("at"),
            Filter.all(),
            UpdateOptions.defaults(),
            () -> millis,
            (old, replacement) -> replacement);
    copy.write(Document.EMPTY, call);
  }

  private static void assertVisibleTime(SimulatedReplica copy, long millis) {
    assertThat(copy.document().get("at")).hasValue(TypedValue.date(Instant.ofEpochMilli(millis)));
  }

  /** Covers a clock that is set back, and a field that contains a future date. */
  @Test
  void currentDate_sequentialCalls_lastCallWinsEvenWithEarlierTime() {
    write(alice, 0); // inserts the document
    for (long millis : new long[] {2_000, 3_000, 1_000, 1_500}) {
      write(alice, millis);
      assertVisibleTime(alice, millis);
    }
  }

  @Test
  void currentDate_concurrentCalls_laterTimeWins() {
    for (long[] times : new long[][] {{5_000, 4_000}, {6_000, 7_000}}) {
      write(alice, 1);
      bob.receiveAll(alice.blocks(), new Random(1));
      write(alice, times[0]);
      write(bob, times[1]);
      alice.receiveAll(bob.blocks(), new Random(2));
      bob.receiveAll(alice.blocks(), new Random(3));
      assertVisibleTime(alice, Math.max(times[0], times[1]));
      assertVisibleTime(bob, Math.max(times[0], times[1]));
    }
  }
}
