package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests "saved" and "complete" after the upgrade of a store whose build has written no completeness
 * records, and has not learned when a peer deleted its copy.
 */
@Tag("long")
@ParameterizedClass
@ValueSource(booleans = {false, true})
class UpgradedSyncStateTest {
  private static final byte[] ALL = {};

  private final Team team;
  private final TestNetwork network;
  private final TestDevice ann;

  UpgradedSyncStateTest(boolean isPrivate) {
    team = new Team(isPrivate);
    network = team.network;
    ann = team.ann;
  }

  @AfterEach
  void close() {
    team.close();
  }

  private SyncState state(TestDevice device) {
    return team.database(device).syncState();
  }

  private static void upgrade(TestDevice device, Function<Store, Batch> toEarlierBuild) {
    device.stop();
    try (Store store = device.disk().open()) {
      store.commit(toEarlierBuild.apply(store));
      store.commit(Batch.ofStates(List.of(StateRecord.delete(StoreFormat.RECORD))));
    }
    device.start();
  }

  /** Returns the changes after which a store has the sync state of a build before 5de0003. */
  private static Batch withoutSyncState(Store store) {
    List<StateRecord> records = new ArrayList<>();
    for (String prefix : List.of("complete/", "added-by/", "agreed/closed/")) {
      store.states().forEach(prefix, (name, _) -> records.add(StateRecord.delete(name)));
    }
    store
        .states()
        .forEach(
            "agreed/",
            (name, value) -> {
              if (value.length == 3 * Long.BYTES) {
                records.add(StateRecord.put(name, Arrays.copyOf(value, Long.BYTES)));
              }
            });
    return Batch.of(List.of(withoutAuthors(store), Batch.ofStates(records)));
  }

  /** Returns the change after which a build without the table of authors has committed last. */
  private static Batch withoutAuthors(Store store) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            "time",
            ALL,
            ALL,
            (key, value) -> rows.add(IndexRow.put("time", key, Arrays.copyOf(value, 16))));
    return new Batch(List.of(), List.of(), rows, List.of());
  }

  private void assertUsableOffline(TestDevice device) {
    assertThat(team.database(device).collectionState("till")).isEqualTo(CollectionState.HERE);
    assertThat(team.database(device).awaitInitialSync("till", Duration.ZERO)).isTrue();
  }

  private void assertSavedAndComplete(TestDevice device) {
    assertThat(state(device).isSaved()).as("%s is saved", device).isTrue();
    assertThat(state(device).isComplete()).as("%s is complete", device).isTrue();
  }

  @Test
  void upgrade_nothingHasArrived_isIncompleteUntilTheNextSync() {
    TestDevice bob = network.device("bob");
    network.disconnectAll();
    bob.pleach().join(team.invite("bob", Role.WRITE));

    upgrade(bob, UpgradedSyncStateTest::withoutSyncState);

    assertThat(state(bob).isComplete()).isFalse();
    team.connect();
    assertSavedAndComplete(bob);
  }

  @Test
  void upgrade_firstSyncWasInterrupted_isIncompleteUntilTheNextSync() {
    TestDevice bob = network.device("bob");
    network.disconnectAll();
    bob.pleach().join(team.invite("bob", Role.WRITE));
    for (int frames = 1; team.database(bob).collectionNames().isEmpty(); frames++) {
      network.meet(ann, bob, frames);
    }
    assertThat(state(bob).isComplete()).isFalse();

    upgrade(bob, UpgradedSyncStateTest::withoutSyncState);

    assertThat(state(bob).isComplete()).isFalse();
    team.connect();
    assertSavedAndComplete(bob);
    assertThat(team.sum(bob, "till")).isEqualTo(100);
  }

  @Test
  void upgrade_firstSyncHasFinished_isCompleteOffline() {
    TestDevice bob = team.join("bob");

    for (TestDevice device : List.of(ann, bob)) {
      upgrade(device, UpgradedSyncStateTest::withoutSyncState);

      assertThat(state(device).isComplete()).isTrue();
      assertUsableOffline(device);
    }
  }

  @Test
  void upgrade_databaseWasNeverShared_isComplete() {
    team.database(ann).createCollection("empty");

    upgrade(ann, UpgradedSyncStateTest::withoutSyncState);

    assertThat(state(ann).isComplete()).isTrue();
    assertUsableOffline(ann);
  }

  @Test
  void upgrade_creatorHasAddedACollectionAfterItsLastSync_isComplete() {
    team.join("bob");
    team.database(ann).createCollection("offline").insertOne(Document.of("_id", "new"));

    upgrade(ann, UpgradedSyncStateTest::withoutSyncState);

    assertThat(state(ann).isComplete()).isTrue();
  }

  @Test
  void upgrade_onlyPeerHasDeletedItsCopy_isUnsavedUntilTheNextSync() {
    TestDevice bob = team.join("bob");
    bob.pleach().deleteDatabase(team.id, UnsentChanges.DISCARD);
    assertThat(state(ann).isSaved()).isTrue();

    upgrade(ann, UpgradedSyncStateTest::withoutSyncState);

    assertThat(state(ann).isSaved()).isFalse();
    team.join("cat");
    assertSavedAndComplete(ann);
  }

  private TestDevice restoreOnlyCopy() throws IOException {
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    team.database(ann).backup(backup);
    ann.stop();
    TestDevice laptop = network.device("laptop");
    laptop.pleach().restore(new ByteArrayInputStream(backup.toByteArray()));
    return laptop;
  }

  @Test
  void declareComplete_unverifiedCollections_completesThem() throws IOException {
    TestDevice laptop = restoreOnlyCopy();
    upgrade(laptop, UpgradedSyncStateTest::withoutSyncState);
    assertThat(state(laptop).isComplete()).isFalse();

    team.database(laptop).declareComplete();

    assertThat(state(laptop).isComplete()).isTrue();
  }

  @Test
  void upgrade_onlyCopyWasRestored_isUsableButUnsavedUntilANewDeviceHasSynced() throws IOException {
    TestDevice laptop = restoreOnlyCopy();

    upgrade(laptop, UpgradedSyncStateTest::withoutSyncState);

    assertThat(state(laptop).isSaved()).isFalse();
    assertUsableOffline(laptop);
    TestDevice phone = network.device("phone");
    phone
        .pleach()
        .join(
            team.id.isPrivate()
                ? team.database(laptop).members().invite(InviteTerms.of(Role.WRITE))
                : team.database(laptop).invite());
    team.connect();
    assertSavedAndComplete(laptop);
    assertSavedAndComplete(phone);
  }

  @Test
  void upgrade_onlyDeviceHasLeftAndJoinsAgain_isComplete() {
    ann.pleach().leaveDatabase(team.id, UnsentChanges.DISCARD);

    upgrade(ann, UpgradedSyncStateTest::withoutSyncState);
    ann.pleach().joinDatabase(team.id);

    assertSavedAndComplete(team.join("bob"));
    assertSavedAndComplete(ann);
  }

  @Test
  void upgrade_attachmentWasMarkedAsDeliveredToAnUnknownPeer_isUnsentUntilTheNextSync()
      throws IOException {
    TestDevice server = team.joinServer();
    team.addPhoto(ann);

    upgrade(ann, store -> Batch.of(List.of(withoutAuthors(store), withDeliveredFlags(store))));

    assertThat(state(ann).unsentAttachments()).isOne();
    team.connect();
    assertSavedAndComplete(ann);
    assertSavedAndComplete(server);
  }

  private static Batch withDeliveredFlags(Store store) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            "chunk-set",
            ALL,
            ALL,
            (key, value) -> {
              value[0] |= (byte) 128;
              return rows.add(IndexRow.put("chunk-set", key, value));
            });
    return new Batch(List.of(), List.of(), rows, List.of());
  }

  @Test
  void upgrade_storeOfTheLastRelease_keepsItsSyncStateOffline() {
    TestDevice bob = team.join("bob");
    team.database(ann).createCollection("offline").insertOne(Document.of("_id", "new"));
    team.database(ann).createCollection("empty");

    for (TestDevice device : List.of(ann, bob)) {
      upgrade(device, _ -> Batch.ofStates(List.of()));
    }

    assertThat(state(ann).isComplete()).isTrue();
    assertSavedAndComplete(bob);
  }
}
