package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Retention;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.TransferProgress;
import dev.pleach.simulator.CrashPoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which attachments a device needs, and when an attachment counts as saved. */
@Tag("long")
class SavedAttachmentsTest extends HostFixture {
  private static long unsent(TestDevice device) {
    return database(device).syncState().unsentAttachments();
  }

  private Database createOtherDatabase() {
    return owner
        .pleach()
        .privateDatabase("other", DatabaseOptions.defaults().withRecoveryLink(_ -> {}));
  }

  private TestDevice addServer() {
    return join(
        network.device("server", options -> options.keepsAttachments(true)),
        invite("server", Role.ADMIN));
  }

  @Test
  void syncState_hostIsReinstalled_isUnsavedUntilTheNextHostAt() throws IOException {
    attach(owner, "receipt");
    hostAt(database(owner), host);
    host.restore(emptyHost);
    network.settle();
    assertThat(unsent(owner)).isOne();
    assertThat(database(owner).syncState().unsentDocuments()).isEqualTo(2);

    hostAt(database(owner), host);

    assertThat(database(owner).syncState().isSaved()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void syncState_directlyAfterARestore_countsTheRestoredAttachments(boolean isPrivate)
      throws IOException {
    InputStream archive = backUpPhoto(isPrivate);

    RestoreResult result = network.device("replacement").pleach().restore(archive);

    assertThat(result.databases().get(0).syncState().unsentAttachments()).isOne();
    assertThat(result.warnings()).noneMatch(one -> one.contains("indexed"));
  }

  @Test
  void restore_diskIsFullBeforeTheAttachmentsAreIndexed_warnsAndCanBeRepeated() throws IOException {
    InputStream archive = backUpPhoto(false);
    TestDevice replacement = network.device("replacement");
    TransferProgress fillsDisk =
        new TransferProgress() {
          @Override
          public void at(long blocks, long of) {}

          @Override
          public void onDatabasesDone(long done, long of) {
            replacement.fillDisk();
          }
        };

    RestoreResult result = replacement.pleach().restore(archive, fillsDisk);

    assertThat(result.warnings()).anyMatch(one -> one.contains("could not be indexed"));

    replacement.freeDisk();
    archive.reset();
    RestoreResult repeated = replacement.pleach().restore(archive);

    assertThat(repeated.warnings()).isEmpty();
    assertThat(repeated.databases().get(0).syncState().unsentAttachments()).isOne();
  }

  private InputStream backUpPhoto(boolean isPrivate) throws IOException {
    Pleach lost = network.device("lost").pleach();
    Database diary = isPrivate ? lost.privateDatabase("diary") : lost.publicDatabase("diary");
    Attachment photo = lost.attachments().put(new ByteArrayInputStream(new byte[5_000]), "a/b");
    diary.createCollection("days").insertOne(Document.of("photo", photo));
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    diary.backup(archive);
    return new ByteArrayInputStream(archive.toByteArray());
  }

  @ParameterizedTest
  @ValueSource(strings = {"signs out", "deletes", "is restored"})
  void syncState_onlyOtherHolderLosesItsCopy_isUnsavedAgain(String event) throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    DeviceSnapshot before = bob.snapshot();
    Attachment photo = attach(owner, "receipt");
    network.settle();
    assertReads(bob, photo);
    network.settle();
    owner.restart();
    assertThat(unsent(owner)).isZero();

    switch (event) {
      case "signs out" -> members(bob).signOut();
      case "deletes" -> bob.pleach().deleteDatabase(database(bob).id(), UnsentChanges.KEEP);
      default -> bob.restore(before);
    }
    network.settle();

    assertThat(unsent(owner)).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"signs out", "is removed", "deletes", "is restored"})
  void syncState_confirmingHolderLosesItsCopy_asksTheOtherHolder(String event) throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice carl = add("carl", Role.WRITE);
    DeviceSnapshot before = bob.snapshot();
    Attachment photo = attach(owner, "receipt");
    network.settle();
    assertReads(bob, photo);
    network.settle();
    assertReads(carl, photo); // The owner asks nobody about a confirmed photo.
    network.settle();

    switch (event) {
      case "signs out" -> members(bob).signOut();
      case "is removed" -> members(owner).revoke("bob");
      case "deletes" -> bob.pleach().deleteDatabase(database(bob).id(), UnsentChanges.KEEP);
      default -> bob.restore(before);
    }
    network.settle();

    assertThat(unsent(owner)).isZero();
  }

  @Test
  void copy_unopenedPhotoIntoAnotherHostedDatabase_isUploaded() throws IOException {
    Attachment photo = photoOfLostPhone();
    Database other = createOtherDatabase();
    hostAt(other, host);
    network.disconnectAll();
    other.createCollection("copies").insertOne(Document.of("photo", photo));
    owner.crash();
    owner.start();
    other = owner.pleach().privateDatabase("other");
    assertThat(other.syncState().unsentAttachments()).isOne();

    heal();

    assertThat(other.syncState().isSaved()).isTrue();
    assertThat(usedBytes(host)).isGreaterThan(2 * PHOTO_BYTES);
  }

  @Test
  void copy_ownPhotoBeyondTheQuota_isUnsentOnlyInTheSecondDatabase() throws IOException {
    TestDevice small = newHost("small", 150_000);
    Attachment photo = attach(owner, "receipt");
    Database other = createOtherDatabase();
    hostAt(database(owner), small);
    hostAt(other, small);

    other.createCollection("copies").insertOne(Document.of("_id", 1, "photo", photo));
    network.pass(TIMEOUT);
    assertThat(other.syncState().reason()).contains(SyncReason.QUOTA);
    assertThat(unsent(owner)).isZero();

    other.collection("copies").deleteOne(Filter.all());
    assertThat(other.syncState().unsentAttachments()).isOne();
    other.collection("copies").eraseById(1);
    assertThat(other.syncState().unsentAttachments()).isZero();
  }

  @Test
  void prefetch_conflictingPhotos_fetchesBoth() throws IOException {
    TestDevice server = addServer();
    TestDevice bob = add("bob", Role.WRITE);
    network.disconnectAll();
    List<Attachment> photos = List.of(put(owner), put(bob));
    notes(owner).updateOne(Filter.all(), Update.set("photo", photos.get(0)));
    notes(bob).updateOne(Filter.all(), Update.set("photo", photos.get(1)));
    network.meet(owner, bob);

    heal();

    assertThat(photos).allMatch(server.pleach().attachments()::isLocal);
    assertThat(unsent(owner) + unsent(bob)).isZero();
  }

  @Test
  void prefetch_documentIsDeletedBeforeTheDownload_missesNothing() throws IOException {
    TestDevice server = addServer();
    TestDevice bob = add("bob", Role.WRITE);
    network.partition(server);
    attach(bob, "receipt");
    network.settle();
    bob.stop();
    network.heal();
    network.pass(TIMEOUT);
    server.restart();
    network.pass(TIMEOUT);
    assertThat(database(server).syncState().missingAttachments()).isOne();

    notes(owner).deleteOne(Filter.eq("_id", "receipt"));
    network.pass(Duration.ofSeconds(2));

    assertThat(database(server).syncState().isComplete()).isTrue();
  }

  @Test
  void sync_photoOfAnEvictedDocumentIsRemoved_isUnsentUntilThePurge() throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    attach(bob, "receipt");
    database(bob).subscriptions("notes").subscribe("first", Filter.eq("_id", "first"));
    network.settle();
    assertThat(notes(bob).countDocuments()).isOne();
    assertThat(unsent(bob)).isOne();

    notes(owner).updateOne(Filter.eq("_id", "receipt"), Update.unset("photo"));
    bob.pleach().sync(TIMEOUT);
    assertThat(unsent(bob)).isOne();

    notes(owner).purgeHistory(Filter.eq("_id", "receipt"));
    bob.pleach().sync(TIMEOUT);

    assertThat(unsent(bob)).isZero();
  }

  @Test
  void retention_photoIsReplaced_freesTheFormerPhoto() throws IOException {
    notes(owner).setRetention(Retention.of(Duration.ofHours(1)));
    attach(owner, "receipt");
    hostAt(database(owner), host);
    notes(owner).updateOne(Filter.eq("_id", "receipt"), Update.set("photo", put(owner)));
    network.settle();
    network.disconnectAll();
    network.pass(Duration.ofHours(4));

    heal();

    assertThat(usedBytes(host) / PHOTO_BYTES).isOne();
  }

  @Test
  void erase_onNewAdminAfterADrop_freesOnlyTheErasedPhoto() throws IOException {
    attach(owner, "receipt");
    database(owner).createCollection("old").insertOne(Document.of("photo", put(owner)));
    hostAt(database(owner), host);
    database(owner).dropCollectionEverywhere("old");
    TestDevice admin = add("admin", Role.ADMIN);
    owner.stop();

    notes(admin).eraseById("receipt");
    network.pass(TIMEOUT);

    assertThat(usedBytes(host) / PHOTO_BYTES).isOne();
  }

  @Test
  void hostAt_referenceWasCopiedEarlier_uploadsThePhoto() throws IOException {
    Database other = createOtherDatabase();
    other.createCollection("copies").insertOne(Document.of("photo", photoOfLostPhone()));

    hostAt(other, host);

    assertThat(usedBytes(host)).isGreaterThan(2 * PHOTO_BYTES);
  }

  @Test
  void deleteDatabase_photoIsAlsoInAnotherDatabase_staysUnsentThere() throws IOException {
    addServer();
    Database other = createOtherDatabase();
    other.createCollection("copies").insertOne(Document.of("photo", attach(owner, "receipt")));
    network.settle();

    owner.pleach().deleteDatabase(created.database().id(), UnsentChanges.KEEP);
    network.settle();

    assertThat(other.syncState().unsentAttachments()).isOne();
  }

  @Test
  void syncState_hostRefusesAnAcceptedPhoto_isUnsaved() throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    Attachment photo = attach(bob, "receipt");
    network.settle();
    assertReads(owner, photo);
    bob.pleach().deleteDatabase(database(bob).id(), UnsentChanges.KEEP);

    hostAt(database(owner), newHost("small", PHOTO_BYTES / 2));

    assertThat(unsent(owner)).isOne();
  }

  @Test
  void stopHostingAt_photoHasMovedToAnotherDatabase_keepsThePhoto() throws IOException {
    Attachment photo = photoOfLostPhone();
    owner
        .pleach()
        .privateDatabase("other")
        .createCollection("copies")
        .insertOne(Document.of("photo", photo));
    notes(owner).deleteOne(Filter.eq("_id", "receipt"));

    database(owner).stopHostingAt(host.address().text(), "user", UnsentChanges.KEEP);
    host.stop();

    assertReads(owner, photo);
  }

  @Test
  void restoreCollection_withAnUnsentPhoto_uploadsThePhoto() throws IOException {
    hostAt(database(owner), host);
    TestDevice bob = add("bob", Role.WRITE);
    host.stop();
    attach(bob, "receipt");
    network.pass(TIMEOUT);
    database(owner).dropCollectionEverywhere("notes");
    network.pass(TIMEOUT);
    host.start();
    network.settle();

    database(owner).restoreCollection("notes");
    network.settle();

    assertThat(usedBytes(host)).isGreaterThan(PHOTO_BYTES);
  }

  @Test
  void copy_processEndsAfterTheCommit_isUnsent() throws IOException {
    Attachment photo = photoOfLostPhone();
    Database other = createOtherDatabase();
    var copies = other.createCollection("copies");
    hostAt(other, host);
    network.disconnectAll();
    network.pass(TIMEOUT);

    owner.crashAtWrite(1, CrashPoint.AFTER_COMMIT);
    assertThatThrownBy(
        () -> copies.insertMany(List.of(Document.of("photo", photo), Document.of("photo", photo))));
    owner.start();

    other = owner.pleach().privateDatabase("other");
    assertThat(other.collection("copies").countDocuments()).isEqualTo(2);
    assertThat(other.syncState().unsentAttachments()).isOne();
  }

  @Test
  void sync_hostIsOffAndPhotoIsUnsent_isPartial() throws IOException {
    hostAt(database(owner), host);
    TestDevice bob = add("bob", Role.WRITE);
    host.stop();
    Attachment photo = attach(bob, "receipt");

    assertThat(bob.pleach().sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);

    assertReads(owner, photo);
    assertThat(bob.pleach().sync(TIMEOUT).isComplete()).isTrue();
  }
}
