package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Retention;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where the attachments of earlier versions and deleted documents are kept. */
@Tag("long")
class AttachmentHistoryTest extends HostFixture {
  private static final Filter RECEIPT = Filter.eq("_id", "receipt");

  /** Covers the grace period of an eviction, and the next sweep. */
  private static final Duration EVICTION_TIME = Duration.ofMinutes(31);

  record Album(String id, String title, List<Attachment> photos) {}

  private static boolean isLocal(TestDevice device, Attachment photo) {
    return device.pleach().attachments().isLocal(photo);
  }

  private static Attachment attachAndDelete(TestDevice device) throws IOException {
    Attachment photo = attach(device, "receipt");
    notes(device).deleteOne(RECEIPT);
    return photo;
  }

  private Database hostedPublicDatabase() {
    Database database = owner.pleach().publicDatabase("public");
    database.createCollection("notes");
    hostAt(database, host);
    return database;
  }

  @Test
  void delete_offlineEditRestoresTheDocumentDaysLater_hasItsPhoto() throws IOException {
    Attachment photo = attach(owner, "receipt");
    TestDevice bob = add("bob", Role.WRITE);
    network.disconnectAll();
    notes(owner).deleteOne(RECEIPT);
    notes(bob).updateOne(RECEIPT, Update.set("title", "keep this"));
    network.pass(Duration.ofHours(25));
    heal();

    assertThat(notes(bob).findById("receipt").orElseThrow().attachment("photo")).contains(photo);
    assertReads(bob, photo);
  }

  @Test
  void delete_hostIsAway_isUnsentAndStaysUntilTheHostHasThePhoto() throws IOException {
    hostAt(database(owner), host);
    network.disconnectAll();
    Attachment current = attach(owner, "current");
    Attachment photo = attachAndDelete(owner);
    network.pass(EVICTION_TIME);
    assertThat(database(owner).syncState().unsentAttachments()).isEqualTo(2);
    assertThat(owner.pleach().usage().inHistory() / PHOTO_BYTES).isOne();

    heal();
    network.pass(EVICTION_TIME);

    assertThat(database(owner).syncState().isSaved()).isTrue();
    assertThat(List.of(isLocal(owner, current), isLocal(owner, photo)))
        .containsExactly(true, false);
    assertThat(owner.pleach().usage().inHistory()).isZero();
    assertReads(owner, photo);
  }

  @Test
  void compact_hostRefusesThePhoto_keepsThePhoto() throws IOException {
    hostAt(database(owner), newHost("small", PHOTO_BYTES / 2));
    Attachment photo = attachAndDelete(owner);
    network.settle();

    owner.pleach().compact();

    assertThat(isLocal(owner, photo)).isTrue();
    assertThat(database(owner).syncState().isSaved()).isFalse();
  }

  @Test
  void compact_historyOfADatabaseWithoutHostHasThePhotoToo_keepsThePhoto() throws IOException {
    hostAt(database(owner), host);
    Attachment photo = attachAndDelete(owner);
    var copies = owner.pleach().privateDatabase("other").createCollection("copies");
    copies.insertOne(Document.of("_id", "receipt", "photo", photo));
    copies.deleteOne(RECEIPT);
    network.settle();

    owner.pleach().compact();
    assertThat(isLocal(owner, photo)).isTrue();

    copies.eraseById("receipt");
    owner.pleach().compact();
    assertThat(isLocal(owner, photo)).isFalse();
  }

  @Test
  void compact_hostOfAPublicDatabase_keepsTheLastCopy() throws IOException {
    Database database = hostedPublicDatabase();
    network.disconnectAll();
    Attachment photo = put(owner);
    database.collection("notes").insertOne(Document.of("_id", "receipt", "photo", photo));
    database.collection("notes").deleteOne(RECEIPT);
    heal();
    network.pass(TIMEOUT);
    assertThat(database.syncState().isSaved()).isTrue();

    owner.pleach().compact();
    host.pleach().compact();

    assertThat(List.of(isLocal(owner, photo), isLocal(host, photo))).containsExactly(false, true);
  }

  @Test
  void compact_bucketHasThePhoto_evictsThePhoto() throws IOException {
    owner.pleach().syncThrough("s3://bucket");
    Attachment photo = attachAndDelete(owner);
    owner.pleach().sync(TIMEOUT);

    owner.pleach().compact();

    assertThat(isLocal(owner, photo)).isFalse();
    assertReads(owner, photo);
  }

  @Test
  void compact_cloudFolder_evictsOnlyAfterAnotherDeviceHasReadTheFolder() throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    network.cloudFolder("folder:drive");
    network.disconnectAll();
    owner.pleach().syncThrough("folder:drive");
    Attachment photo = attachAndDelete(owner);
    network.pass(TIMEOUT);
    owner.pleach().compact();
    assertThat(isLocal(owner, photo)).isTrue();

    bob.pleach().syncThrough("folder:drive");
    network.pass(TIMEOUT.multipliedBy(3));
    owner.pleach().compact();

    assertThat(isLocal(owner, photo)).isFalse();
    assertReads(bob, photo);
  }

  @Test
  void delete_beforeAnySync_isDownloadedOnlyByADeviceThatKeepsAttachments() throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    Attachment photo = attachAndDelete(owner);
    network.pass(TIMEOUT);
    assertThat(isLocal(bob, photo)).isFalse();
    assertThat(database(owner).syncState().unsentAttachments()).isOne();

    TestDevice server =
        join(
            network.device("server", options -> options.keepsAttachments(true)),
            invite("server", Role.ADMIN));
    network.pass(TIMEOUT);
    owner.pleach().compact();

    assertThat(database(owner).syncState().isSaved()).isTrue();
    assertThat(List.of(isLocal(owner, photo), isLocal(server, photo))).containsOnly(true);
  }

  @Test
  void deleteDatabase_photoOfADeletedDocument_isHandedOver() throws IOException {
    TestDevice bob = add("bob", Role.WRITE);
    Attachment photo = attachAndDelete(bob);

    bob.pleach().deleteDatabase(database(bob).id(), UnsentChanges.KEEP);
    network.settle();

    assertThat(isLocal(owner, photo)).isTrue();
  }

  @Test
  void stopHostingAt_hostHasTheLastCopy_downloadsThePhoto() throws IOException {
    hostAt(database(owner), host);
    Attachment photo = attachAndDelete(owner);
    network.settle();
    owner.pleach().compact();
    assertThat(isLocal(owner, photo)).isFalse();

    database(owner).stopHostingAt(host.address().text(), "user", UnsentChanges.KEEP);

    assertThat(isLocal(owner, photo)).isTrue();
  }

  @Test
  void backup_deletedDocument_isRestoredWithItsPhoto() throws IOException {
    Attachment photo = attachAndDelete(owner);
    network.pass(Duration.ofHours(25));
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    BackupResult backup = database(owner).backup(archive);
    owner.stop();

    TestDevice next = network.device("next");
    next.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
    next.pleach().compact();

    assertThat(backup.warnings()).isEmpty();
    assertThat(isLocal(next, photo)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retention_deletedDocument_losesOnlyItsPhotosAfterThePeriod(boolean includesSmallValues)
      throws IOException {
    hostAt(database(owner), host);
    notes(owner).setRetention(new Retention(Duration.ofMinutes(10), includesSmallValues));
    var albums = database(owner).collection("notes", Album.class);
    albums.insertOne(new Album("receipt", "title", List.of(put(owner))));
    notes(owner).updateOne(RECEIPT, Update.push("photos", put(owner)));
    notes(owner).updateOne(RECEIPT, Update.set("cover", put(owner)));
    network.pass(Duration.ofMinutes(12));
    DeleteResult delete = notes(owner).deleteOne(RECEIPT);
    network.pass(Duration.ofMinutes(8));
    assertThat(usedBytes(host) / PHOTO_BYTES).isEqualTo(3);

    network.pass(Duration.ofMinutes(6));
    owner.pleach().compact();

    assertThat(usedBytes(host)).isLessThan(PHOTO_BYTES);
    assertThat(owner.pleach().usage().attachments()).isZero();
    database(owner).revert(delete);
    assertThat(notes(owner).findById("receipt").orElseThrow().attachment("cover")).isEmpty();
    assertThat(albums.findById("receipt"))
        .contains(new Album("receipt", "title", Arrays.asList(null, null)));
  }

  @Test
  void blockedUser_publicPhoto_isServedOnlyForAnotherDatabase() throws IOException {
    Database database = hostedPublicDatabase();
    Attachment photo = put(owner);
    Attachment shared = put(owner);
    database.collection("notes").insertOne(Document.of("photos", List.of(photo, shared)));
    TestDevice bob = network.device("bob");
    Database other = bob.pleach().publicDatabase("other");
    other.createCollection("notes").insertOne(Document.of("photo", shared));
    other.hostAt(host.address().text(), "bob");
    network.settle();
    owner.stop();

    host.pleach().hosting().updateSettings("user", settings -> settings.withBlocked(true));
    network.settle();
    assertThatThrownBy(() -> assertReads(bob, photo)).isInstanceOf(IOException.class);
    host.restart();
    network.pass(TIMEOUT);
    assertReads(bob, shared);
    assertThatThrownBy(() -> assertReads(bob, photo)).isInstanceOf(IOException.class);

    host.pleach().hosting().updateSettings("user", settings -> settings.withBlocked(false));
    assertReads(bob, photo);
  }
}
