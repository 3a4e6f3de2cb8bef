package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Retention;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Fails the store at each commit of a call that removes data. The call may take effect, but must
 * not affect the calls that follow the failure.
 */
@Tag("long")
@Tag("extended")
class FailedRemovalTest {
  private static final Retention RETENTION = Retention.of(Duration.ofDays(1));

  enum Call {
    ERASE,
    ERASE_COLLECTION,
    DROP,
    EVICT,
    DISCARD,
    LEAVE,
    DELETE,
    SET_RETENTION,
    REMOVE_RETENTION
  }

  private enum Failure {
    IN_DOUBT,
    FULL_DISK,
    FULL_DISK_AND_RESTART
  }

  @ParameterizedTest
  @EnumSource(Call.class)
  void write_afterAStoreFailureInARemoval_survivesARestartAndSyncs(Call call) {
    for (Failure failure : Failure.values()) {
      boolean hasFailed = failure != Failure.FULL_DISK_AND_RESTART || call == Call.ERASE;
      for (int commit = 1; hasFailed; commit++) {
        try (TestNetwork network = TestNetwork.of(1)) {
          Trial trial = new Trial(network);
          hasFailed = trial.failAt(call, failure, commit);
          trial.checkLaterWrite(call, failure + " at commit " + commit);
        }
      }
    }
  }

  private static final class Trial {
    private final TestNetwork network;
    private final TestDevice device;
    private final Database remote;
    private final DatabaseId id;
    private final Collection earlierHandle;
    private int commitsLeft;
    private Failure failure = Failure.IN_DOUBT;

    Trial(TestNetwork network) {
      this.network = network;
      remote = ApiBridge.createDatabase(network.device("ann").pleach());
      device = network.device("bob");
      NetworkInspector.onCommit(
          network,
          (disk, batch) -> {
            if (disk.equals(device.disk()) && --commitsLeft == 0) {
              if (failure == Failure.IN_DOUBT) {
                throw new InDoubtCommitException(device.name());
              }
              device.fillDisk();
            }
          });
      id = remote.id();
      remote.createCollection("notes").insertOne(Document.of("_id", "first"));
      device.pleach().joinDatabase(id);
      network.settle();
      network.disconnectAll();
      earlierHandle = notes();
    }

    private Collection notes() {
      Database database = device.pleach().joinDatabase(id);
      Collection created = database.createCollection("notes");
      return database.collectionNames().contains("notes")
          ? created
          : database.restoreCollection("notes");
    }

    /** Returns false if the call has fewer commits. */
    boolean failAt(Call call, Failure kind, int commit) {
      Database database = device.pleach().joinDatabase(id);
      Collection notes = notes();
      if (call == Call.REMOVE_RETENTION) {
        notes.setRetention(RETENTION);
      }
      failure = kind;
      commitsLeft = commit;
      try {
        switch (call) {
          case ERASE -> notes.eraseById("later");
          case ERASE_COLLECTION -> database.eraseCollection("notes");
          case DROP -> database.dropCollectionEverywhere("notes");
          case EVICT -> database.evictCollection("notes", UnsentChanges.KEEP);
          case DISCARD -> database.evictCollection("notes", UnsentChanges.DISCARD);
          case LEAVE -> device.pleach().leaveDatabase(id, UnsentChanges.KEEP);
          case DELETE -> device.pleach().deleteDatabase(id, UnsentChanges.DISCARD);
          case SET_RETENTION -> notes.setRetention(RETENTION);
          case REMOVE_RETENTION -> notes.removeRetention();
        }
      } catch (StoreException e) {
        assertThat(commitsLeft).isNotPositive();
      }
      boolean hasFailed = commitsLeft <= 0;
      commitsLeft = 0;
      if (kind == Failure.FULL_DISK_AND_RESTART) {
        device.restart();
      }
      device.freeDisk();
      return hasFailed;
    }

    void checkLaterWrite(Call call, String description) {
      Document later = Document.of("_id", "later");
      Collection target = call == Call.ERASE_COLLECTION ? earlierHandle : notes();
      Throwable refusal = catchThrowable(() -> target.insertOne(later));
      if (refusal != null) {
        // The erasure has taken effect before the write.
        assertThat(call).as("%s: %s", description, refusal).isEqualTo(Call.ERASE_COLLECTION);
        notes().insertOne(later);
      }
      Optional<Retention> retention = notes().retention();

      device.crash();
      device.restart();
      network.heal();
      network.settle();

      Collection notes = device.pleach().joinDatabase(id).collection("notes");
      assertThat(notes.findById("later")).as(description).isPresent();
      assertThat(notes.retention()).as(description).isEqualTo(retention);
      assertThat(remote.collection("notes").findById("later")).as(description).isPresent();
    }
  }
}
