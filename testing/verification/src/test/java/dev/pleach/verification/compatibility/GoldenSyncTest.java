package dev.pleach.verification.compatibility;

import static dev.pleach.verification.compatibility.GoldenData.ITEMS;
import static dev.pleach.verification.compatibility.GoldenData.TIMEOUT;
import static dev.pleach.verification.compatibility.GoldenData.database;
import static dev.pleach.verification.compatibility.GoldenData.documents;
import static dev.pleach.verification.compatibility.GoldenData.items;
import static dev.pleach.verification.compatibility.GoldenData.json;
import static dev.pleach.verification.compatibility.StoredDevices.SYNC_FOLDER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.SyncResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades devices that have synced with peers, hosts and folders, and lets them sync again. */
@Tag("integration")
@Tag("long")
class GoldenSyncTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"offline-edits-private", "offline-edits-public"})
  void sync_editsFromBeforeTheUpgrade_bothDevicesHaveEveryEdit(String archive) throws IOException {
    List<Document> merged =
        List.of(
            json("{'_id': 'counter', 'n': 101003}"),
            json("{'_id': 'fields', 'place': {'x': 5, 'y': 6}}"),
            json("{'_id': 'list', 'items': ['b', 'c']}"),
            json("{'_id': 'text', 'body': 'fresh milk and crème'}"),
            json("{'_id': 'new of owner'}"),
            json("{'_id': 'new of guest'}"));
    try (StoredDevices devices = GoldenData.open(archive, folder)) {
      Pleach owner = devices.start("owner");
      Pleach guest = devices.start("guest");

      awaitDocuments(devices, owner, merged);
      awaitDocuments(devices, guest, merged);
      assertThat(guest.sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);

      Document last = Document.of("_id", "last");
      items(guest).insertOne(last);
      database(guest).evictCollection(ITEMS, UnsentChanges.KEEP);
      devices.await(() -> assertThat(guest.pendingRemovals()).isEmpty());
      assertThat(documents(owner)).contains(last);
    }
  }

  @Test
  void upgrade_afterAPurgeWithTheFormerMergeRules_showsTheResultOfTheCurrentRules()
      throws IOException {
    List<Document> expected =
        List.of(
            json("{'_id': 'counter', 'n': 6, 'log': ['first', 'last', 'end']}"),
            json(
                "{'_id': 'fields', 'tags': [], 'note': 'new', 'n': 100,"
                    + " 'price': {'$numberDecimal': '105.00'}}"));
    try (StoredDevices devices = GoldenData.open("former-merge-rules", folder)) {
      Pleach upgraded = devices.start("earlier");
      awaitDocuments(devices, upgraded, expected);

      Pleach newcomer = devices.start("new");
      newcomer.join(database(upgraded).invite());
      awaitDocuments(devices, newcomer, expected);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"folder-c572e09d", "folder-63308449", "folder-ff9e5464"})
  void syncThrough_folderOfAnEarlierBuild_deliversTheFormerAndTheNewWrites(String archive)
      throws IOException {
    List<Document> written =
        new ArrayList<>(Stream.of(0, 1, 2).map(i -> Document.of("_id", "turn " + i)).toList());
    try (StoredDevices devices = GoldenData.open(archive, folder)) {
      // The devices never run together, so only the folder can deliver the documents.
      for (String name : List.of("new", "guest", "owner", "new")) {
        Pleach device = devices.start(name);
        device.syncThrough(SYNC_FOLDER);
        if (device.databaseCount() == 0) {
          device.join(Files.readString(folder.resolve("link.txt")));
        }
        awaitDocuments(devices, device, written);
        Document note = Document.of("_id", "turn " + written.size());
        items(device).insertOne(note);
        written.add(note);
        devices.stop(device);
      }
    }
  }

  /** The build of the phone did not record whether a replicator was an inviter or a host. */
  @Test
  void sync_withoutTheInviter_isComplete() throws IOException {
    try (StoredDevices devices = GoldenData.open("absent-inviter", folder)) {
      devices.start("server");

      assertSync(devices.start("phone"), SyncResult.Outcome.COMPLETE);
    }
  }

  @Test
  void sync_adminWithoutTheHostOfItsInvite_isPartial() throws IOException {
    try (StoredDevices devices = GoldenData.open("absent-host", folder)) {
      devices.start("owner");

      assertSync(devices.start("admin"), SyncResult.Outcome.PARTIAL);
    }
  }

  @Test
  void sync_secondDeviceWithoutTheFirstDeviceAndAFormerHost_isComplete() throws IOException {
    try (StoredDevices devices = GoldenData.open("former-host", folder)) {
      devices.startHost("host");

      assertSync(devices.start("phone"), SyncResult.Outcome.COMPLETE);
    }
  }

  @Test
  void subscriber_ofABuildWithoutScans_scansTheHostOnce() throws IOException {
    try (StoredDevices devices = GoldenData.open("subscriber", folder)) {
      devices.startHost("host");

      // Each of the 300 jobs has one block, except j1. The store has the three earlier matches.
      assertThat(syncSubscriberAndCountBlocks(devices)).isEqualTo(300 + 1 - 3);
      assertThat(syncSubscriberAndCountBlocks(devices)).isZero();
    }
  }

  private static long syncSubscriberAndCountBlocks(StoredDevices devices) {
    List<Document> expected =
        Stream.of("j0", "j1", "j100", "j200")
            .map(id -> Document.of("_id", id, "mine", true))
            .toList();
    Pleach phone = devices.start("phone");
    Subscriptions subscriptions = database(phone).subscriptions(ITEMS);
    assertThat(subscriptions.awaitComplete(TIMEOUT)).isEqualTo(Coverage.COMPLETE);
    assertThat(documents(phone)).containsAll(expected);
    assertThat(phone.sync(TIMEOUT).isCurrent()).isTrue();
    assertThat(documents(phone)).containsExactlyInAnyOrderElementsOf(expected);
    List<PeerStatus> peers = devices.await(phone.replica().status()).peers();
    devices.stop(phone);
    return peers.stream().mapToLong(PeerStatus::blocksIn).sum();
  }

  private static void assertSync(Pleach device, SyncResult.Outcome expected) {
    assertThat(device.sync(TIMEOUT).outcome()).isEqualTo(expected);
    assertThat(database(device).collectionState(ITEMS)).isEqualTo(CollectionState.HERE);
  }

  private static void awaitDocuments(
      StoredDevices devices, Pleach device, List<Document> expected) {
    devices.await(
        () -> assertThat(documents(device)).containsExactlyInAnyOrderElementsOf(expected));
  }
}
