package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.RemovalReason;
import dev.pleach.replica.StorageSync;
import dev.pleach.replica.SyncReason;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a device stays responsible for the attachments of histories that it has evicted. */
@Tag("long")
class OffloadedAttachmentsTest extends HostFixture {
  private static final Filter RECEIPT = Filter.eq("_id", "receipt");

  private final Attachment photo;

  OffloadedAttachmentsTest() throws IOException {
    photo = attach(owner, "receipt");
  }

  private boolean hasPhoto(TestDevice device) {
    return device.pleach().attachments().isLocal(photo);
  }

  private DeleteResult deleteAndEvict() {
    DeleteResult delete = notes(owner).deleteOne(RECEIPT);
    network.pass(TIMEOUT);
    evict(owner);
    return delete;
  }

  private void evict(TestDevice device) {
    device.pleach().compact();
    assertThat(hasPhoto(device)).isFalse();
    assertSaved(database(device));
  }

  private static void assertSaved(Database database) {
    assertThat(database.syncState().isSaved()).isTrue();
  }

  private static void assertReportsLoss(Database database) {
    assertThat(database.syncState().isSaved()).isFalse();
    assertThat(database.syncState().reason()).contains(SyncReason.MISSING_ATTACHMENTS);
  }

  @Test
  void revert_whileOfflineAndBeforeARestart_downloadsThePhotoWhenTheHostReturns() {
    hostAt(database(owner), host);
    DeleteResult delete = deleteAndEvict();
    network.disconnectAll();
    database(owner).revert(delete);
    owner.restart();
    network.pass(TIMEOUT);

    heal();
    network.pass(TIMEOUT);

    assertThat(hasPhoto(owner)).isTrue();
  }

  @Test
  void revert_byAnotherDevice_returnsThePhotoToEachDeviceThatHadIt() throws IOException {
    hostAt(database(owner), host);
    TestDevice bob = add("bob", Role.WRITE);
    assertReads(bob, photo);
    DeleteResult delete = deleteAndEvict();
    evict(bob);

    database(owner).revert(delete);
    network.pass(TIMEOUT);

    assertThat(hasPhoto(owner)).isTrue();
    assertThat(hasPhoto(bob)).isTrue();
  }

  @Test
  void merge_memberWithoutTheBucketRestoresTheDocument_readsThePhoto() throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    owner.pleach().syncThrough("s3://bucket");
    network.disconnectAll();
    notes(bob).updateOne(RECEIPT, Update.set("title", "keep this"));
    deleteAndEvict();

    heal();
    network.pass(TIMEOUT);

    assertReads(bob, photo);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backup_hostIsReachable_containsThePhoto(boolean isWholeDevice) throws IOException {
    hostAt(database(owner), host);
    deleteAndEvict();
    ByteArrayOutputStream archive = new ByteArrayOutputStream();

    BackupResult backup =
        isWholeDevice
            ? owner.pleach().backup(archive, BackupOptions.defaults())
            : database(owner).backup(archive);

    assertThat(backup.warnings()).isEmpty();
    evict(owner);
    network.disconnectAll();
    TestDevice next = network.device("next");
    next.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
    assertThat(hasPhoto(next)).isTrue();
  }

  @Test
  void backup_offlineDeviceThatKeepsAttachments_containsThePhoto() throws IOException {
    hostAt(database(owner), host);
    TestDevice node =
        join(
            network.device("node", options -> options.keepsAttachments(true)),
            invite("node", Role.WRITE));
    deleteAndEvict();
    network.pass(Duration.ofHours(1));
    node.pleach().compact();
    network.disconnectAll();

    assertThat(database(node).backup(new ByteArrayOutputStream()).warnings()).isEmpty();
    assertThat(hasPhoto(node)).isTrue();
  }

  @Test
  void backup_hostIsAway_saysThatItIsIncomplete() throws IOException {
    hostAt(database(owner), host);
    deleteAndEvict();
    network.disconnectAll();

    assertThat(database(owner).backup(new ByteArrayOutputStream()).warnings())
        .singleElement()
        .asString()
        .contains("deleted versions of 1 document(s) of 'notes'", "incomplete");
  }

  @Test
  void hostAt_formerHostIsLost_isNotSavedUntilTheDocumentIsErased() throws IOException {
    hostAt(database(owner), host);
    deleteAndEvict();
    host.stop();

    hostAt(database(owner), newHost("next", 1_000_000));
    owner.restart();
    network.pass(TIMEOUT);
    assertReportsLoss(database(owner));
    database(owner).backup(new ByteArrayOutputStream());
    assertReportsLoss(database(owner));

    notes(owner).eraseById("receipt");
    network.pass(TIMEOUT);
    assertSaved(database(owner));
    assertThat(database(owner).syncState().reason()).isEmpty();
  }

  @Test
  void hostAt_afterAnEvictionToABucket_movesThePhoto() {
    owner.pleach().syncThrough("s3://bucket");
    deleteAndEvict();

    hostAt(database(owner), host);
    network.pass(TIMEOUT);

    assertThat(usedBytes(host)).isGreaterThan(PHOTO_BYTES);
    evict(owner);
  }

  @Test
  void hostAt_newHostOfAPublicDatabase_getsThePhoto() throws IOException {
    Database database = owner.pleach().publicDatabase("public");
    Attachment other = put(owner);
    database.createCollection("notes").insertOne(Document.of("_id", "receipt", "photo", other));
    hostAt(database, host);
    database.collection("notes").deleteOne(RECEIPT);
    network.pass(TIMEOUT);
    owner.pleach().compact();
    assertThat(owner.pleach().attachments().isLocal(other)).isFalse();
    host.stop();

    TestDevice next = newHost("next", 1_000_000);
    hostAt(database, next);
    network.pass(TIMEOUT);
    assertReportsLoss(database);

    host.start();
    network.pass(TIMEOUT.multipliedBy(5));
    assertThat(next.pleach().attachments().isLocal(other)).isTrue();
    assertSaved(database);
  }

  @Test
  void stopHostingAt_discardsTheLastCopy_isNotSaved() {
    hostAt(database(owner), host);
    deleteAndEvict();

    database(owner).stopHostingAt(host.address().text(), "user", UnsentChanges.DISCARD);
    network.pass(TIMEOUT);

    assertReportsLoss(database(owner));
  }

  @Test
  void syncThrough_newBucket_isNotSavedUntilThePhotoHasMoved() throws IOException {
    StorageSync former = owner.pleach().syncThrough("s3://former");
    deleteAndEvict();
    former.close();

    owner.pleach().syncThrough("s3://next");
    network.pass(TIMEOUT);
    assertReportsLoss(database(owner));

    former = owner.pleach().syncThrough("s3://former");
    network.pass(TIMEOUT);
    former.close();
    network.pass(Duration.ofMinutes(6));
    evict(owner);
    network.pass(Duration.ofMinutes(6));
    assertThat(hasPhoto(owner)).isFalse();
    assertReads(owner, photo);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictCollection_newBucketLacksThePhoto_waitsForTheFormerBucket(boolean isImmediate)
      throws IOException {
    StorageSync former = owner.pleach().syncThrough("s3://former");
    deleteAndEvict();
    former.close();
    network.pass(TIMEOUT);
    owner.pleach().syncThrough("s3://next");
    network.pass(isImmediate ? Duration.ZERO : TIMEOUT);

    database(owner).evictCollection("notes", UnsentChanges.KEEP);
    network.pass(TIMEOUT.multipliedBy(5));
    assertThat(owner.pleach().pendingRemovals())
        .extracting(PendingRemoval::reason)
        .containsExactly(RemovalReason.UPLOAD_NEEDED);

    former = owner.pleach().syncThrough("s3://former");
    network.pass(TIMEOUT.multipliedBy(5));
    former.close();
    assertThat(owner.pleach().pendingRemovals()).isEmpty();
    owner.pleach().compact();
    assertThat(hasPhoto(owner)).isFalse();
    assertReads(owner, photo);
  }

  @Test
  void sync_newBucketLacksThePhoto_deliversThePhoto() {
    owner.pleach().syncThrough("s3://former");
    deleteAndEvict();
    owner.pleach().syncThrough("s3://next");

    assertThat(owner.pleach().sync(TIMEOUT).isComplete()).isTrue();

    assertThat(database(owner).syncState().isSaved()).isTrue();
  }

  @Test
  void sync_folderWasEmptied_isNotSavedUntilThePhotoIsBack() {
    TestDevice bob = add("bob", Role.WRITE);
    CloudFolder drive = network.cloudFolder("folder:drive");
    network.disconnectAll();
    owner.pleach().syncThrough("folder:drive");
    bob.pleach().syncThrough("folder:drive");
    network.pass(TIMEOUT.multipliedBy(3));
    notes(owner).deleteOne(RECEIPT);
    network.pass(TIMEOUT.multipliedBy(3));
    evict(owner);
    drive.setOnline(owner, false);
    var folder = drive.localFolder(owner);
    var before = folder.paths().stream().collect(Collectors.toMap(path -> path, folder::file));

    before.keySet().forEach(path -> folder.replace(path, Optional.empty()));
    network.pass(TIMEOUT.multipliedBy(6));
    assertReportsLoss(database(owner));

    before.forEach(folder::replace);
    drive.setOnline(owner, true);
    network.pass(TIMEOUT.multipliedBy(20));
    assertSaved(database(owner));
  }

  @Test
  void syncThrough_newBucketOnADeviceThatOnlyReadThePhoto_isNotSaved() throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    assertReads(bob, photo);
    StorageSync former = bob.pleach().syncThrough("s3://former");
    notes(owner).deleteOne(RECEIPT);
    network.pass(TIMEOUT.multipliedBy(2));
    owner.stop();
    evict(bob);
    former.close();

    bob.pleach().syncThrough("s3://next");
    network.pass(TIMEOUT);

    assertReportsLoss(database(bob));
  }
}
