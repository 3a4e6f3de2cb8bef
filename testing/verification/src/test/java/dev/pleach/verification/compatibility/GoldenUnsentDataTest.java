package dev.pleach.verification.compatibility;

import static dev.pleach.verification.compatibility.GoldenData.TIMEOUT;
import static dev.pleach.verification.compatibility.GoldenData.database;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades stores with the only copy of a document or of an attachment. */
@Tag("integration")
@Tag("long")
class GoldenUnsentDataTest {
  private static final String ALBUM = "album";
  private static final String ARCHIVE = "archive";
  private static final int PHOTO_BYTES = 2_000;

  @TempDir private Path folder;

  @Test
  void upgrade_droppedCollectionWithUnsentWrites_backsUpAndSendsTheWrites() throws IOException {
    try (StoredDevices devices = GoldenData.open("dropped-collection", folder)) {
      Pleach writer = devices.start("writer");
      devices.await(() -> assertThat(database(writer).syncState().unsentDocuments()).isOne());
      assertThat(database(writer).syncState().isSaved()).isFalse();
      database(writer).backup(folder.resolve("backup"));

      Pleach peer = devices.start("peer");
      awaitSaved(devices, writer);
      devices.stop(writer);

      for (Pleach reader : List.of(peer, restoreBackup(devices))) {
        database(reader).restoreCollection(ARCHIVE);
        awaitDocument(devices, reader, ARCHIVE, "letter");
      }
    }
  }

  @Test
  void upgrade_evictedCollectionWithTheOnlyPhoto_handsThePhotoOver() throws IOException {
    try (StoredDevices devices = GoldenData.open("evicted-collection", folder)) {
      Pleach writer = devices.start("writer");
      devices.await(() -> assertThat(writer.pendingRemovals().toString()).contains(ALBUM));
      assertThat(collectAndHasPhoto(devices, writer)).isTrue();
      assertThat(database(writer).syncState().isSaved()).isFalse();

      Pleach peer = devices.start("peer");
      devices.await(() -> assertThat(writer.pendingRemovals()).isEmpty());
      awaitSaved(devices, writer);
      devices.await(() -> assertThat(collectAndHasPhoto(devices, writer)).isFalse());
      devices.stop(writer);

      assertPhoto(devices, peer, ALBUM, "beach");
    }
  }

  @Test
  void upgrade_restoredCollectionThatIsNotSelected_syncsTheCollection() throws IOException {
    try (StoredDevices devices = GoldenData.open("restored-collection", folder)) {
      Pleach laptop = devices.start("laptop");
      devices.await(() -> assertThat(database(laptop).syncState().isSaved()).isFalse());
      database(laptop).backup(folder.resolve("backup"));

      Pleach peer = devices.start("peer");
      assertPhoto(devices, peer, ARCHIVE, "letter");
      awaitSaved(devices, laptop);

      assertPhoto(devices, restoreBackup(devices), ARCHIVE, "letter");
    }
  }

  @Test
  void upgrade_pendingDeletionWithAnUnopenedPhoto_waitsUntilThePeerHasThePhoto()
      throws IOException {
    try (StoredDevices devices = GoldenData.open("pending-deletion", folder)) {
      Pleach writer = devices.start("writer");
      devices.pass(Duration.ofMinutes(10));
      assertThat(writer.pendingRemovals()).isNotEmpty();
      assertThat(collectAndHasPhoto(devices, writer)).isTrue();

      Pleach peer = devices.start("peer");
      devices.await(() -> assertThat(writer.pendingRemovals()).isEmpty());
      devices.await(() -> assertThat(collectAndHasPhoto(devices, writer)).isFalse());
      devices.stop(writer);

      assertPhoto(devices, peer, ALBUM, "beach");
    }
  }

  /** Only the host has the photo, and the client has dropped the collection with the letter. */
  @ParameterizedTest
  @ValueSource(strings = {"hosted-photo-private", "hosted-photo-public"})
  void stopHostingAt_hostHasTheOnlyPhoto_keepsAllData(String archive) throws IOException {
    try (StoredDevices devices = GoldenData.open(archive, folder)) {
      Pleach host = devices.startHost("host");
      Pleach client = devices.start("client");
      assertThat(host.hostedUsers()).extracting(HostedUser::databases).containsExactly(1);

      String address = Files.readString(folder.resolve("address.txt"));
      database(client).stopHostingAt(address, "user", UnsentChanges.KEEP);
      devices.await(() -> assertThat(host.hostedUsers()).allMatch(user -> user.databases() == 0));
      devices.stop(host);

      assertPhoto(devices, client, ALBUM, "beach");
      database(client).restoreCollection(ARCHIVE);
      awaitDocument(devices, client, ARCHIVE, "letter");
    }
  }

  private Pleach restoreBackup(StoredDevices devices) throws IOException {
    devices.isolateNewDevices();
    Pleach restored = devices.start("restored");
    restored.restore(folder.resolve("backup"));
    return restored;
  }

  /** Runs the garbage collection, and returns true if the photo of the archive is still stored. */
  private boolean collectAndHasPhoto(StoredDevices devices, Pleach device) {
    devices.await(device.attachments().collectAsync());
    try {
      Document document = Document.parse(Files.readString(folder.resolve("photo.txt")));
      return device.attachments().isLocal(document.attachment("photo").orElseThrow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitSaved(StoredDevices devices, Pleach device) {
    devices.await(
        () -> {
          device.sync(TIMEOUT);
          assertThat(database(device).syncState().isSaved()).isTrue();
        });
  }

  private static void awaitDocument(
      StoredDevices devices, Pleach device, String collection, String id) {
    devices.await(
        () -> assertThat(database(device).collection(collection).findById(id)).isPresent());
  }

  private static void assertPhoto(
      StoredDevices devices, Pleach device, String collection, String id) throws IOException {
    byte[] expected = new byte[PHOTO_BYTES];
    new Random(id.hashCode()).nextBytes(expected);
    awaitDocument(devices, device, collection, id);
    Document document = database(device).collection(collection).findById(id).orElseThrow();
    try (InputStream in = device.attachments().open(document.attachment("photo").orElseThrow())) {
      assertThat(in.readAllBytes()).isEqualTo(expected);
    }
  }
}
