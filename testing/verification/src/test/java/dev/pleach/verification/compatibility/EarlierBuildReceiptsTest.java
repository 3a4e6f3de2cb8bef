package dev.pleach.verification.compatibility;

import static dev.pleach.verification.compatibility.Build.CURRENT;
import static dev.pleach.verification.compatibility.Build.RECENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.replica.RemovalReason;
import dev.pleach.verification.compatibility.PhotoPeer.Photo;
import dev.pleach.verification.compatibility.PhotoProgram.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests evictions, deletions and storage limits beside the recent build, which downloads no
 * attachment on request. Also tests the upgrade of stores with data that the build did not sync.
 */
@Tag("integration")
@Tag("long")
class EarlierBuildReceiptsTest {
  private static final String ALBUM = "album";
  private static final String ARCHIVE = "archive";

  @TempDir private Path folder;

  @Test
  void evict_besideARecentPeer_waitsUntilThePeerOpensThePhoto() throws IOException {
    removeBesideRecentPeer(true, "evict");
  }

  @ParameterizedTest
  @CsvSource({"false, evict", "false, deleteDatabase", "true, deleteDatabase"})
  @Tag("extended")
  void remove_besideARecentPeer_waitsUntilThePeerOpensThePhoto(boolean isPrivate, String removal)
      throws IOException {
    removeBesideRecentPeer(isPrivate, removal);
  }

  private void removeBesideRecentPeer(boolean isPrivate, String removal) throws IOException {
    try (PhotoPeer peer = start(RECENT, "peer")) {
      Photo photo;
      try (PhotoPeer writer = start(CURRENT, "writer")) {
        peer.createDatabase(isPrivate, ALBUM);
        writer.join(peer, ALBUM);
        photo = writer.addPhoto(ALBUM, "beach");
        peer.awaitDocument(ALBUM, photo.id());

        assertThat(writer.request(removal, ALBUM)).isEqualTo("false");
        writer.awaitPendingRemoval(RemovalReason.ATTACHMENTS_NOT_ACCEPTED);
        writer.request("collect");
        assertThat(writer.stores(photo)).isTrue();
        assertThat(peer.stores(photo)).isFalse();

        peer.open(photo);
        writer.awaitNoPendingRemoval();
        writer.awaitDeleted(photo);
      }
      peer.open(photo);
    }
  }

  @Test
  @Tag("extended")
  void deleteDatabase_besideARecentPrivateHost_completes() throws IOException {
    try (PhotoPeer host = startHost(RECENT);
        PhotoPeer owner = start(CURRENT, "owner")) {
      owner.createDatabase(true, ALBUM);
      owner.request("hostAt", host.host());
      Photo photo;
      try (PhotoPeer writer = start(CURRENT, "writer")) {
        writer.join(owner, ALBUM);
        writer.awaitSaved();
        owner.request("setOnline", "false");
        photo = writer.addPhoto(ALBUM, "beach");
        writer.awaitSaved();

        writer.request("deleteDatabase");
        writer.awaitNoPendingRemoval();
        writer.awaitDeleted(photo);
      }
      owner.request("setOnline", "true");
      owner.open(photo);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void evict_byTheRecentBuild_completesAndLosesNothing(boolean isPrivate) throws IOException {
    try (PhotoPeer peer = start(CURRENT, "peer")) {
      Photo opened;
      try (PhotoPeer writer = start(RECENT, "writer")) {
        peer.createDatabase(isPrivate, ALBUM);
        writer.join(peer, ALBUM);
        opened = writer.addPhoto(ALBUM, "opened");
        Photo unopened = writer.addPhoto(ALBUM, "unopened");
        peer.open(opened);

        writer.request("evict", ALBUM);
        writer.awaitNoPendingRemoval();
        writer.awaitDeleted(opened);
        peer.awaitDocument(ALBUM, unopened.id());
        assertThat(writer.stores(unopened) || peer.stores(unopened)).isTrue();
      }
      peer.open(opened);
    }
  }

  /** Only the host has the photo, because its writer is gone. */
  @ParameterizedTest
  @CsvSource({
    "RECENT, CURRENT, false, false",
    "RECENT, CURRENT, false, true",
    "RECENT, CURRENT, true, false",
    "RECENT, CURRENT, true, true",
    "CURRENT, RECENT, false, false",
    "CURRENT, RECENT, false, true",
    "CURRENT, RECENT, true, false",
    "CURRENT, RECENT, true, true"
  })
  @Tag("extended")
  void stopHostingAt_hostOfAnotherBuild_keepsAllData(
      Build clientsBuild, Build hostsBuild, boolean isPrivate, boolean hasDroppedCollection)
      throws IOException {
    try (PhotoPeer client = start(clientsBuild, "client")) {
      Photo photo;
      try (PhotoPeer host = startHost(hostsBuild)) {
        client.createDatabase(isPrivate, ALBUM);
        client.request("createCollection", ARCHIVE);
        client.request("insert", ARCHIVE, "letter");
        String address = host.host();
        client.request("hostAt", address);
        client.awaitSaved();
        photo = addPhotoOnlyToTheHost(client, clientsBuild, address);
        if (hasDroppedCollection) {
          client.request("drop", ARCHIVE);
          client.awaitSaved();
        }
        assertThat(client.stores(photo)).isFalse();

        client.request("stopHostingAt", address);
        host.awaitResponse("0", "hostedDatabases");
      }
      client.open(photo);
      client.request("createCollection", ARCHIVE);
      client.awaitDocument(ARCHIVE, "letter");
    }
  }

  private Photo addPhotoOnlyToTheHost(PhotoPeer owner, Build writersBuild, String hostAddress)
      throws IOException {
    Photo photo;
    try (PhotoPeer writer = start(writersBuild, "writer")) {
      writer.join(owner, ALBUM);
      writer.request("addReplicator", hostAddress);
      writer.awaitSaved();
      owner.request("setOnline", "false");
      photo = writer.addPhoto(ALBUM, "beach");
      writer.awaitSaved();
    }
    owner.request("setOnline", "true");
    owner.awaitDocument(ALBUM, photo.id());
    return photo;
  }

  @Test
  @Tag("extended")
  void upgrade_droppedCollectionWithUnsentWrites_backsUpAndSendsTheWrites() throws IOException {
    writeAndDropBesidePeer();

    try (PhotoPeer peer = start(CURRENT, "peer")) {
      try (PhotoPeer writer = start(CURRENT, "writer")) {
        writer.awaitResponse("unsentDocuments=1,", "syncState");
        assertThat(writer.request("syncState")).contains("isSaved=false");
        writer.request("backUp", backup());
        writer.connectTo(peer);
        writer.awaitSaved();
      }
      peer.request("createCollection", ARCHIVE);
      peer.awaitDocument(ARCHIVE, "letter");
    }
    try (PhotoPeer restored = restoreBackup()) {
      restored.request("createCollection", ARCHIVE);
      restored.awaitDocument(ARCHIVE, "letter");
    }
  }

  /** The recent build sends the drop, but does not send the document that precedes the drop. */
  private void writeAndDropBesidePeer() throws IOException {
    try (PhotoPeer writer = start(RECENT, "writer");
        PhotoPeer peer = start(RECENT, "peer")) {
      writer.createDatabase(true, ARCHIVE);
      peer.join(writer, ARCHIVE);
      writer.awaitSaved();
      writer.request("setOnline", "false");
      writer.request("insert", ARCHIVE, "letter");
      writer.request("drop", ARCHIVE);
      writer.request("setOnline", "true");
      writer.connectTo(peer);
      writer.awaitSaved();
    }
  }

  @Test
  @Tag("extended")
  void upgrade_evictedCollectionWithTheOnlyPhoto_handsThePhotoOver() throws IOException {
    Photo photo;
    try (PhotoPeer writer = start(RECENT, "writer");
        PhotoPeer peer = start(RECENT, "peer")) {
      peer.createDatabase(true, ALBUM);
      writer.join(peer, ALBUM);
      photo = writer.addPhoto(ALBUM, "beach");
      writer.request("evict", ALBUM);
      writer.awaitNoPendingRemoval();
      assertThat(peer.stores(photo)).isFalse();
    }

    try (PhotoPeer peer = start(CURRENT, "peer")) {
      try (PhotoPeer writer = start(CURRENT, "writer")) {
        writer.awaitResponse(ALBUM, "pendingRemovals");
        writer.request("collect");
        assertThat(writer.stores(photo)).isTrue();
        assertThat(writer.request("syncState")).contains("isSaved=false");

        writer.connectTo(peer);
        writer.awaitNoPendingRemoval();
        writer.awaitSaved();
        writer.awaitDeleted(photo);
      }
      peer.open(photo);
    }
  }

  @Test
  @Tag("extended")
  void upgrade_restoredCollectionThatIsNotSelected_syncsTheCollection() throws IOException {
    Photo photo;
    try (PhotoPeer laptop = start(RECENT, "laptop");
        PhotoPeer peer = start(RECENT, "peer")) {
      try (PhotoPeer lost = start(RECENT, "lost")) {
        lost.createDatabase(false, ALBUM);
        laptop.join(lost, ALBUM);
        laptop.request("select", ALBUM);
        peer.join(laptop, ALBUM);
        lost.request("setOnline", "false");
        lost.request("createCollection", ARCHIVE);
        photo = lost.addPhoto(ARCHIVE, "letter");
        lost.request("backUp", backup());
      }
      laptop.request("restore", backup());
      peer.request("awaitCollection", ARCHIVE);
      laptop.awaitSaved();
      assertThat(peer.request("contains", ARCHIVE, photo.id())).isEqualTo("false");
    }

    try (PhotoPeer laptop = start(CURRENT, "laptop")) {
      laptop.awaitResponse("isSaved=false", "syncState");
      laptop.request("backUp", backup());
      try (PhotoPeer peer = start(CURRENT, "peer")) {
        laptop.connectTo(peer);
        peer.open(photo);
        laptop.awaitSaved();
      }
    }
    try (PhotoPeer restored = restoreBackup()) {
      restored.open(photo);
    }
  }

  @Test
  @Tag("extended")
  void upgrade_pendingDeletionWithAnUnopenedPhoto_waitsUntilThePeerHasThePhoto()
      throws IOException {
    try (PhotoPeer peer = start(RECENT, "peer")) {
      Photo photo;
      try (PhotoPeer writer = start(RECENT, "writer")) {
        peer.createDatabase(true, ALBUM);
        writer.join(peer, ALBUM);
        writer.awaitSaved();
        writer.request("setOnline", "false");
        photo = writer.addPhoto(ALBUM, "beach");
        assertThat(writer.request("deleteDatabase")).isEqualTo("false");
      }

      try (PhotoPeer writer = start(CURRENT, "writer")) {
        peer.awaitDocument(ALBUM, photo.id());
        writer.awaitPendingRemoval(RemovalReason.ATTACHMENTS_NOT_ACCEPTED);
        writer.request("collect");
        assertThat(writer.stores(photo)).isTrue();

        peer.open(photo);
        writer.awaitNoPendingRemoval();
        writer.awaitDeleted(photo);
      }
      peer.open(photo);
    }
  }

  @Test
  @Tag("extended")
  void storageLimit_besideARecentPeer_evictsOnlyPhotosThatThePeerHas() throws IOException {
    try (PhotoPeer peer = start(RECENT, "peer");
        PhotoPeer phone = new PhotoPeer(CURRENT, folder.resolve("phone"), Storage.LIMITED)) {
      peer.createDatabase(true, ALBUM);
      phone.join(peer, ALBUM);
      Photo own = phone.addPhoto(ALBUM, "own");
      List<Photo> downloads = addPhotos(peer);
      for (Photo photo : downloads) {
        phone.open(photo);
      }

      phone.awaitDeleted(downloads.get(0));
      assertThat(phone.stores(own)).isTrue();
      peer.open(own);
      phone.open(downloads.get(0));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void storageLimit_besideARecentHost_evictsDownloads(boolean isPrivate) throws IOException {
    try (PhotoPeer host = startHost(RECENT);
        PhotoPeer phone = new PhotoPeer(CURRENT, folder.resolve("phone"), Storage.LIMITED)) {
      List<Photo> downloads;
      try (PhotoPeer owner = start(RECENT, "owner")) {
        owner.createDatabase(isPrivate, ALBUM);
        owner.request("hostAt", host.host());
        downloads = addPhotos(owner);
        owner.awaitSaved();
        phone.join(owner, ALBUM);
        phone.connectTo(host);
        phone.awaitSaved();
      }
      for (Photo photo : downloads) {
        phone.open(photo);
      }

      phone.awaitDeleted(downloads.get(0));
      phone.open(downloads.get(0));
    }
  }

  private static List<Photo> addPhotos(PhotoPeer writer) throws IOException {
    List<Photo> photos = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      photos.add(writer.addPhoto(ALBUM, "photo " + i));
    }
    return photos;
  }

  /**
   * The recent build reports what it has read only in the logs that it writes anyway. The reader
   * must therefore write to the collection and to the catalogue.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void syncState_folderWithARecentReader_isSavedAfterTheReaderWrites(boolean hasPhoto)
      throws IOException {
    String shared = Files.createDirectory(folder.resolve("shared")).toString();
    try (PhotoPeer writer = start(CURRENT, "writer");
        PhotoPeer reader = start(RECENT, "reader")) {
      String database = writer.createDatabase(false, ALBUM);
      writer.request("insert", ALBUM, "letter");
      List<Photo> photos = hasPhoto ? List.of(writer.addPhoto(ALBUM, "beach")) : List.of();
      writer.request("syncThrough", shared);
      assertThat(writer.request("sync")).isEqualTo("COMPLETE");
      writer.awaitResponse("isInFolder=true", "syncState");
      assertThat(writer.request("syncState")).contains("isSaved=false");

      reader.request("joinWithoutPeers", database);
      reader.request("syncThrough", shared);
      reader.request("awaitCollection", ALBUM);
      reader.awaitDocument(ALBUM, "letter");
      for (Photo photo : photos) {
        reader.open(photo);
      }
      reader.request("insert", ALBUM, "reply");
      reader.request("createCollection", ARCHIVE);
      reader.awaitSaved();

      writer.awaitSaved();
      writer.awaitDocument(ALBUM, "reply");
    }
  }

  private String backup() {
    return folder.resolve("database.backup").toString();
  }

  private PhotoPeer restoreBackup() throws IOException {
    PhotoPeer restored = start(CURRENT, "restored");
    restored.request("setOnline", "false");
    restored.request("restore", backup());
    return restored;
  }

  private PhotoPeer start(Build build, String name) throws IOException {
    return new PhotoPeer(build, folder.resolve(name), Storage.ON_DEMAND);
  }

  private PhotoPeer startHost(Build build) throws IOException {
    return new PhotoPeer(build, folder.resolve("host"), Storage.KEEPS_ALL);
  }
}
