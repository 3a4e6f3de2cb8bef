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
  private final SimulatedReplica hers = new SimulatedReplica(1);
  private final SimulatedReplica his = new SimulatedReplica(2);

  private static void write(SimulatedReplica copy, long millis) {
    UpdateCall call =
        new UpdateCall(
            Update.currentDate("at"), Filter.all(), UpdateOptions.defaults(), () -> millis);
    copy.write(Document.EMPTY, call);
  }

  private static void assertShows(SimulatedReplica copy, long millis) {
    assertThat(copy.document().get("at")).hasValue(TypedValue.date(Instant.ofEpochMilli(millis)));
  }

  /** Covers a clock that is set back, and a field that contains a future date. */
  @Test
  void aLaterCall_showsItsTimeWhateverIsThere() {
    write(hers, 0); // inserts the document
    for (long millis : new long[] {2_000, 3_000, 1_000, 1_500}) {
      write(hers, millis);
      assertShows(hers, millis);
    }
  }

  @Test
  void twoApart_showTheLater() {
    for (long[] times : new long[][] {{5_000, 4_000}, {6_000, 7_000}}) {
      write(hers, 1);
      his.receiveAll(hers.blocks(), new Random(1));
      write(hers, times[0]);
      write(his, times[1]);
      hers.receiveAll(his.blocks(), new Random(2));
      his.receiveAll(hers.blocks(), new Random(3));
      assertShows(hers, Math.max(times[0], times[1]));
      assertShows(his, Math.max(times[0], times[1]));
    }
  }
}
