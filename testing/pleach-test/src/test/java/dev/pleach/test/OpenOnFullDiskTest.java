package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills the disk at each write that opening a database makes. */
@Tag("long")
@Tag("extended")
class OpenOnFullDiskTest {
  private int writesLeft;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void start_withOutdatedViews_reportsTheFullDiskAndWorksOnceThereIsSpace(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice ann = team.ann;
      team.collection(ann, "till").createIndex(Index.ascending("sum"));
      team.collection(ann, "till").setSchema(Document.of("required", List.of("name")));
      countWrites(team, ann);
      boolean wasFull = true;
      for (int writes = 0; wasFull; writes++) {
        ann.stop();
        markViewsOutdated(ann);
        fillDiskAfter(ann, writes);
        try {
          ann.start();
          assertThat(team.sum(ann, "till")).isEqualTo(100);
          team.network.pass(Duration.ofSeconds(1));
        } catch (DiskFullException e) {
          assertThat(writesLeft).isZero();
        }
        wasFull = freeDisk(ann);

        ann.start();
        Collection till = team.collection(ann, "till");
        team.network.pass(Duration.ofSeconds(15));

        assertThat(team.sum(ann, "till")).isEqualTo(100);
        assertThat(till.indexes()).extracting(IndexStatus::isReady).containsExactly(true);
        assertThat(till.schemaViolations()).hasSize(1);
      }
    }
  }

  @Test
  void join_whileTheDiskFills_finishesWithoutARestartOnceThereIsSpace() {
    boolean wasFull = true;
    for (int writes = 0; wasFull; writes++) {
      try (Team team = new Team(true)) {
        TestDevice bob = team.network.device("bob");
        team.network.disconnectAll();
        bob.pleach()
            .join(
                team.database(team.ann).members().invite(InviteTerms.of(Role.WRITE)),
                "bob",
                List.of("*"));
        countWrites(team, bob);
        fillDiskAfter(bob, writes);
        team.network.heal();
        team.network.pass(Duration.ofSeconds(5));
        wasFull = freeDisk(bob);

        team.network.pass(Duration.ofMinutes(1));
        team.network.settle();

        assertThat(team.database(bob).collectionNames()).as("after %d writes", writes).hasSize(2);
        assertThat(team.sum(bob, "till")).isEqualTo(100);
      }
    }
  }

  private void countWrites(Team team, TestDevice device) {
    NetworkInspector.onCommit(
        team.network,
        (disk, batch) -> {
          if (writesLeft > 0 && disk.equals(NetworkInspector.disk(device))) {
            fillDiskAfter(device, writesLeft - 1);
          }
        });
  }

  private void fillDiskAfter(TestDevice device, int writes) {
    writesLeft = writes;
    if (writes == 0) {
      device.fillDisk();
    }
  }

  /** Returns true if the disk was full. */
  private boolean freeDisk(TestDevice device) {
    boolean wasFull = writesLeft == 0;
    writesLeft = 0;
    device.freeDisk();
    return wasFull;
  }

  /** Sets the version of the read semantics to 0 in the record of each view. */
  private static void markViewsOutdated(TestDevice device) {
    try (Store store = NetworkInspector.disk(device).open()) {
      List<StateRecord> records = new ArrayList<>();
      store
          .states()
          .forEach(
              "view/",
              (name, value) ->
                  records.add(
                      StateRecord.put(name, ByteBuffer.wrap(value.clone()).putInt(1, 0).array())));
      assertThat(records).isNotEmpty();
      store.commit(Batch.ofStates(records));
    }
  }
}
