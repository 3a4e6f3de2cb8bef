package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.ProcessEndedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that stored collections sync although they are dropped or not selected. */
@Tag("long")
class InactiveCollectionsTest extends AlbumFixture {
  private long countAfterRestoring(TestDevice device, String name) {
    return database(device).restoreCollection(name).countDocuments();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void drop_deviceHasUnsentWrites_countsAndDeliversThem(boolean isPrivate) {
    create(isPrivate);
    TestDevice bob = add("bob");
    network.disconnectAll();
    notes(bob).insertOne(Document.of("_id", "unsent"));
    database(bob).dropCollectionEverywhere("notes");
    bob.restart();
    assertThat(state(bob).unsentDocuments()).isOne();

    network.heal();
    assertThat(bob.pleach().sync(TIMEOUT).isComplete()).isTrue();

    assertThat(state(bob).isSaved()).isTrue();
    assertThat(state(bob).isComplete()).isTrue();
    bob.stop();
    assertThat(countAfterRestoring(ann, "notes")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreCollection_refusedAfterADrop_stillCountsAndDeliversTheUnsentWrites(boolean evicts) {
    create(true);
    TestDevice bob = add("bob");
    network.disconnectAll();
    notes(bob).insertOne(Document.of("_id", "unsent"));
    database(bob).dropCollectionEverywhere("notes");
    if (evicts) {
      database(bob).evictCollection("notes", UnsentChanges.KEEP);
    }
    database(bob).members().signOut();

    assertThatThrownBy(() -> database(bob).restoreCollection("notes"))
        .isInstanceOf(NotAllowedException.class);
    network.settle();

    assertThat(database(bob).localCollections()).containsExactly("album");
    assertThat(state(bob).unsentDocuments()).isOne();
    network.heal();
    network.settle();
    bob.stop();
    assertThat(countAfterRestoring(ann, "notes")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_afterADrop_downloadsTheCollectionOnlyAsItsSecondCopy(boolean isPrivate) {
    create(isPrivate);
    ScopeId scope = database(ann).scope("notes").scopeId();
    database(ann).dropCollectionEverywhere("notes");

    TestDevice second = add("second");
    assertThat(ann.pleach().sync(TIMEOUT).isComplete()).isTrue();
    assertThat(state(ann).isSaved()).isTrue();
    TestDevice third = add("third");

    assertThat(network.await(second.pleach().replica().documents(scope))).hasSize(1);
    assertThat(network.await(third.pleach().replica().documents(scope))).isEmpty();
    assertThat(database(second).collectionNames()).containsExactly("album");
    network.devices().forEach(device -> assertThat(state(device).reason()).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backup_afterADropAndDuringAnEviction_hasBothCollections(boolean isPrivate)
      throws IOException {
    create(isPrivate);
    List<Attachment> photos = addPhotos(ann, 2);
    database(ann).dropCollectionEverywhere("album");
    assertThat(database(ann).evictCollection("notes", UnsentChanges.KEEP)).isFalse();
    ByteArrayOutputStream archive = new ByteArrayOutputStream();

    assertThat(database(ann).backup(archive).warnings()).isEmpty();

    ann.stop();
    TestDevice next = network.device("next");
    next.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
    assertThat(state(next).unsentDocuments()).isEqualTo(3);
    assertThat(countAfterRestoring(next, "album")).isEqualTo(2);
    assertThat(notes(next).countDocuments()).isOne();
    assertThat(state(next).isComplete()).isTrue();
    assertReads(next, photos);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_againForOtherCollections_deliversTheStoredCollection(boolean isPrivate) {
    DatabaseId id = create(isPrivate);
    TestDevice bob = add("bob");
    network.disconnectAll();
    notes(bob).insertOne(Document.of("_id", "unsent"));
    Invite invite = ownInvite();
    bob.pleach().leaveDatabase(id, UnsentChanges.DISCARD);

    Database again = bob.pleach().join(invite, "bob", List.of("album"));

    assertThat(again.syncState().unsentDocuments()).isOne();
    network.heal();
    network.settle();
    assertThat(notes(ann).findById("unsent")).isPresent();
    assertThat(again.collectionState("notes")).isEqualTo(CollectionState.ELSEWHERE);
    assertThat(again.evictCollection("notes", UnsentChanges.KEEP)).isTrue();
    bob.restart();
    assertThat(
            network.await(bob.pleach().replica().documents(database(ann).scope("notes").scopeId())))
        .isEmpty();
  }

  @Test
  void drop_crashAtEachWrite_keepsCountingTheUnsentWrite() {
    create(false);
    DeviceSnapshot before = ann.snapshot();
    boolean isFinished = false;
    for (int write = 1; !isFinished; write++) {
      ann.restore(before);
      ann.crashAtWrite(write, CrashPoint.BEFORE_COMMIT);
      try {
        database(ann).dropCollectionEverywhere("notes");
        isFinished = ann.isRunning();
      } catch (ProcessEndedException e) {
        // The next start continues.
      }
      if (!ann.isRunning()) {
        ann.start();
      }
      assertThat(state(ann).unsentDocuments()).as("write " + write).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stopHostingAt_onlyTheHostHasADroppedCollection_keepsTheCollection(boolean isPrivate) {
    create(isPrivate);
    TestDevice host = addHost();
    database(ann).dropCollectionEverywhere("notes");
    TestDevice next = add("next");
    ann.stop();

    database(next).stopHostingAt(host.address().text(), "user", UnsentChanges.KEEP);

    host.stop();
    assertThat(countAfterRestoring(next, "notes")).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaveDatabase_peerNeverHadTheDroppedCollection_leavesAtOnce(boolean isPrivate) {
    DatabaseId id = create(isPrivate);
    TestDevice bob = add("bob");
    database(ann).dropCollectionEverywhere("notes");
    network.settle();
    add("new phone");
    ann.stop();

    assertThat(bob.pleach().leaveDatabase(id, UnsentChanges.KEEP)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evict_droppedCollectionIsPendingAtARestart_handsTheDataToANewDevice(boolean isPrivate) {
    create(isPrivate);
    TestDevice bob = add("bob");
    database(ann).dropCollectionEverywhere("notes");
    network.settle();
    TestDevice next = add("next");
    ann.stop();
    network.disconnectAll();
    assertThat(database(bob).evictCollection("notes", UnsentChanges.KEEP)).isFalse();

    bob.restart();
    network.heal();
    network.pass(TIMEOUT);

    assertThat(reasons(bob)).isEmpty();
    bob.stop();
    assertThat(countAfterRestoring(next, "notes")).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evict_droppedCollection_handsTheDataOver(boolean isPrivate) throws IOException {
    create(isPrivate);
    TestDevice bob = add("bob");
    ScopeId scope = database(bob).scope("album").scopeId();
    List<Attachment> photos = addPhotos(bob, 2);
    network.settle();
    database(ann).dropCollectionEverywhere("album");
    network.settle();

    assertThat(database(bob).evictCollection("album", UnsentChanges.KEEP)).isTrue();
    bob.restart();
    network.pass(Duration.ofMinutes(5));

    assertThat(state(bob).isSaved()).isTrue();
    assertThat(network.await(bob.pleach().replica().documents(scope))).isEmpty();
    bob.stop();
    assertThat(countAfterRestoring(ann, "album")).isEqualTo(2);
    assertReads(ann, photos);
  }
}
