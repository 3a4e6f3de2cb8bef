package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code Collection.watchConflicts}. */
@Tag("long")
class ConflictWatchTest {
  private final Team team = new Team(false);
  private final Collection ofAnn = team.collection(team.ann, "till");
  private final Collection ofBob = team.collection(team.join("bob"), "till");

  @AfterEach
  void close() {
    team.close();
  }

  private static List<Long> recordConflictCounts(Collection till) {
    List<Long> counts = new ArrayList<>();
    till.watchConflicts(() -> counts.add(till.conflicts(Filter.all()).count()));
    return counts;
  }

  private void writeConcurrently() {
    team.network.disconnectAll();
    ofAnn.updateOne(Filter.all(), Update.set("sum", 1));
    ofBob.updateOne(Filter.all(), Update.set("sum", 2));
  }

  @Test
  void watchConflicts_visibleValueUnchanged_reportsTheConflictAndItsResolution() {
    writeConcurrently();
    List<ChangeEvent> events = new ArrayList<>();
    ofAnn.watch(events::add);
    ofBob.watch(events::add);
    List<Long> countsOfAnn = recordConflictCounts(ofAnn);
    List<Long> countsOfBob = recordConflictCounts(ofBob);

    team.connect();
    ofAnn.updateOne(Filter.all(), Update.resolve("sum", values -> values.get(0)));
    team.connect();

    assertThat(events).as("only the device with the losing value sees a change").hasSize(1);
    assertThat(countsOfAnn).containsExactly(1L, 0L);
    assertThat(countsOfBob).containsExactly(1L, 0L);
  }

  @Test
  void watchConflicts_otherFieldChangedAndDocumentDeleted_reportsOnlyTheDelete() {
    writeConcurrently();
    team.connect();
    List<Long> counts = recordConflictCounts(ofBob);

    ofAnn.updateOne(Filter.all(), Update.set("note", "counted"));
    team.connect();
    ofAnn.deleteOne(Filter.all());
    team.connect();

    assertThat(counts).containsExactly(0L);
  }

  @Test
  void watchConflicts_documentErased_notifiesOnlyOpenWatches() {
    writeConcurrently();
    team.connect();
    List<Long> counts = recordConflictCounts(ofBob);
    Watch closed = ofBob.watchConflicts(() -> counts.add(-1L));
    closed.close();

    ofAnn.eraseById("x");
    team.connect();

    assertThat(counts).containsOnly(0L);
  }
}
