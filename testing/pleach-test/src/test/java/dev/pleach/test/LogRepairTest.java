package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.SyncResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when Bob repairs and deletes the damaged log of Ann, whose device is gone. */
@Tag("long")
class LogRepairTest extends DamagedFolderFixture {
  private TestDevice bob;
  private String object;
  private String record;

  @BeforeEach
  void writeAndRead() {
    create(true);
    object = upload(ann, 1, LARGE).get(0);
    record = records().get(0);
    bob = join("bob");
    upload(ann, 2, LARGE);
    syncRepeatedly(List.of(ann, bob));
  }

  /** Lets a new device join beside Bob, and returns the outcome of its last sync. */
  private Outcome joinBesideBob() {
    TestDevice next = join("next " + network.devices().size());
    syncRepeatedly(List.of(next, bob));
    Outcome outcome = sync(next);
    assertThat(database(next).syncState().isLoading()).isEqualTo(outcome != Outcome.COMPLETE);
    return outcome;
  }

  @Test
  void sync_objectIsLost_replacesTheLog() {
    ann.stop();
    remove(object);

    assertThat(joinBesideBob()).isEqualTo(Outcome.COMPLETE);
    assertThat(records()).doesNotContain(record);
    assertThat(documentsIn(files())).containsExactly(1, 2);
  }

  @Test
  void sync_noDeviceHasReadTheUpload_keepsTheLog() {
    ann.stop();
    bob.stop();
    remove(object);
    TestDevice next = join("next");
    syncRepeatedly(List.of(next));
    next.stop();
    bob.start();

    syncRepeatedly(List.of(bob));
    assertThat(records()).contains(record);

    bob.restart();
    next.start();
    syncRepeatedly(List.of(next, bob));
    assertThat(records()).doesNotContain(record);
  }

  @Test
  void sync_noOtherDeviceMissesTheObject_keepsTheLog() {
    TestDevice cat = join("cat");
    ann.stop();
    remove(object);
    Set<String> bobsLogs = Set.copyOf(records());
    upload(bob, 3, LARGE);
    bobsLogs.stream()
        .filter(path -> !path.equals(record))
        .forEach(this::remove); // Both devices now read all logs again.
    cat.stop();

    syncRepeatedly(List.of(bob));

    assertThat(records()).contains(record);
    assertThat(sync(bob)).isEqualTo(Outcome.COMPLETE);
  }

  @Test
  void sync_anotherObjectIsLate_keepsTheLogUntilThatObjectArrives() {
    bob.stop();
    String late = upload(ann, 3, LARGE).get(0);
    ann.stop();
    byte[] bytes = bytes(late);
    remove(late);
    remove(object);
    bob.start();

    assertThat(joinBesideBob()).isEqualTo(Outcome.PARTIAL);
    assertThat(records()).contains(record);

    put(late, bytes);
    assertThat(joinBesideBob()).isEqualTo(Outcome.COMPLETE);
    assertThat(documentsIn(files())).containsExactly(1, 2, 3);
  }

  @Test
  void sync_mergedObjectIsMissing_keepsTheLogForAWeek() {
    List<String> added = List.of();
    for (int id = 3; added.size() < 2; id++) {
      sync(bob);
      added = upload(ann, id, LARGE);
    }
    ann.stop();
    sync(bob);
    added.stream().filter(path -> bytes(path).length > 2 * LARGE).forEach(this::remove);

    assertThat(joinBesideBob()).isEqualTo(Outcome.PARTIAL);
    assertThat(records()).contains(record);

    bob.setClockOffset(Duration.ofDays(8));
    assertThat(joinBesideBob()).isEqualTo(Outcome.COMPLETE);
    assertThat(documentsIn(files())).isEqualTo(ids(bob));
  }

  @Test
  void sync_newerRecordIsHalfWritten_deletesNothing() {
    bob.stop();
    upload(ann, 3, LARGE);
    ann.stop();
    byte[] newer = bytes(record);
    put(record, new byte[0]);
    Map<String, byte[]> before = files();
    bob.start();

    assertThat(joinBesideBob()).isEqualTo(Outcome.COMPLETE);
    assertThat(files()).containsKeys(before.keySet().toArray(String[]::new));

    put(record, newer);
    assertThat(sync(bob)).isEqualTo(Outcome.COMPLETE);
    assertThat(ids(bob)).containsExactly(1, 2, 3);
  }

  @Test
  void sync_recordIsUnreadableInOnePoll_changesNothing() {
    ann.stop();
    bob.stop();
    byte[] bytes = bytes(record);
    Set<String> before = files().keySet();
    put(record, CORRUPT);
    bob.start();
    network.pass(Duration.ofMillis(50));
    put(record, bytes);

    syncRepeatedly(List.of(bob));

    assertThat(files().keySet()).isEqualTo(before);
  }

  @Test
  void erase_logIsUnreadable_newDevicesStillComplete() {
    ann.stop();
    put(record, CORRUPT);
    assertThat(joinBesideBob()).isEqualTo(Outcome.COMPLETE);
    bob.stop();
    bob = join("instead of bob");

    notes(bob).eraseById(1);
    syncRepeatedly(List.of(bob));

    assertThat(joinBesideBob()).isEqualTo(Outcome.COMPLETE);
    assertThat(documentsIn(files())).containsExactly(2);
  }

  @Test
  void sync_recordIsRolledBackAndItsReaderIsGone_replacesTheLog() {
    byte[] older = bytes(record);
    TestDevice cat = join("cat");
    upload(ann, 3, LARGE);
    syncRepeatedly(List.of(bob, cat));
    ann.stop();
    cat.stop();
    put(record, older);

    assertThat(joinBesideBob()).isEqualTo(Outcome.COMPLETE);
    assertThat(documentsIn(files())).containsExactly(1, 2, 3);
  }

  @Test
  void sync_deviceHasEvictedTheDocuments_keepsTheLog() {
    ann.stop();
    database(bob).evictCollection("notes", UnsentChanges.DISCARD);
    sync(bob);
    remove(object);
    database(bob).createCollection("notes");
    bob.restart();

    assertThat(joinBesideBob()).isEqualTo(Outcome.PARTIAL);
    assertThat(records()).contains(record);
  }
}
