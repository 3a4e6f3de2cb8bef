package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.car.internal.CarReader;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.UserSettings;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.StoreCheck;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the archive of a host contains everything that the host has confirmed. */
@Tag("long")
class HostBackupTest extends HostFixture {
  private byte[] backUp() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    assertThat(host.pleach().backup(out, BackupOptions.defaults()).warnings()).isEmpty();
    return out.toByteArray();
  }

  @Test
  void restore_allDevicesAreLost_servesTheRecoveryLink() throws IOException {
    Attachment photo = photoOfLostPhone();
    owner.stop();
    byte[] archive = backUp();
    host.restore(emptyHost);

    assertThat(host.pleach().restore(new ByteArrayInputStream(archive)).warnings()).isEmpty();
    TestDevice next = join(network.device("next"), created.recoveryInvite());

    assertThat(next.pleach().sync(TIMEOUT).isComplete()).isTrue();
    assertNotes(next, "first", "receipt");
    assertReads(next, photo);
    assertThat(usedBytes(host)).isGreaterThan(PHOTO_BYTES);
    assertThat(dialledBy(next, network)).contains(host.address());
  }

  @Test
  void restore_devicesSurvive_theyRefillTheHost() throws IOException {
    hostAt(database(owner), host);
    byte[] archive = backUp();
    attach(owner, "later");
    network.settle();
    host.restore(emptyHost);
    network.settle();

    host.pleach().restore(new ByteArrayInputStream(archive));
    network.settle();

    assertThat(usedBytes(host)).isGreaterThan(PHOTO_BYTES);
    assertThat(database(owner).syncState().isSaved()).isTrue();
  }

  @Test
  void restore_archiveOfOneDatabase_keepsTheSettingsOfItsUser() throws IOException {
    hostAt(database(owner), host);
    UserSettings blocked = UserSettings.DEFAULT.withBlocked(true);
    host.pleach().hosting().updateSettings("user", any -> blocked);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    host.pleach().database(database(owner).id()).backup(out);
    host.restore(emptyHost);

    host.pleach().restore(new ByteArrayInputStream(out.toByteArray()));

    assertThat(host.pleach().hosting().settings("user")).isEqualTo(blocked);
  }

  @Test
  void restore_lastSectionIsMissing_isRejected() throws IOException {
    photoOfLostPhone();
    byte[] archive = backUp();
    int endMarkerBytes = 1 + 36 + 2 + 41;

    assertThatThrownBy(
            () ->
                host.pleach()
                    .restore(new ByteArrayInputStream(archive, 0, archive.length - endMarkerBytes)))
        .hasMessageContaining("attachments are missing");
  }

  @Test
  void backup_withoutCollections_warns() throws IOException {
    for (Database empty :
        List.of(owner.pleach().publicDatabase("typo"), owner.pleach().privateDatabase("other"))) {
      assertThat(empty.backup(new ByteArrayOutputStream()).warnings())
          .singleElement()
          .asString()
          .contains("no collection");
    }
  }

  @Test
  void restore_archiveWithoutAttachments_warns() throws IOException {
    photoOfLostPhone();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    host.pleach().backup(out, BackupOptions.defaults().withoutAttachments());
    host.restore(emptyHost);

    assertThat(host.pleach().restore(new ByteArrayInputStream(out.toByteArray())).warnings())
        .singleElement()
        .asString()
        .contains("3 chunks of hosted attachments");
  }

  @Test
  void storeCheck_hostedChunkIsCorrupt_reportsTheAttachment() throws IOException {
    photoOfLostPhone();
    Store store = NetworkInspector.disk(host).copy().open();
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            "hosted-chunk",
            new byte[0],
            new byte[0],
            (key, chunk) -> !rows.add(IndexRow.put("hosted-chunk", key, new byte[chunk.length])));
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));

    assertThat(StoreCheck.run(store, blocks -> {}).findings())
        .singleElement()
        .asString()
        .contains("hosted attachment");
  }

  private static List<Integer> sectionStarts(byte[] archive) throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream(archive);
    CarReader reader = CarReader.open(in).orThrow();
    List<Integer> starts = new ArrayList<>();
    while (in.available() > 0) {
      starts.add(archive.length - in.available());
      assertThat(reader.next().orThrow()).isPresent();
    }
    return starts;
  }

  @Test
  void restore_cutBeforeAnySection_isRejected() throws IOException {
    attach(owner, "receipt");
    hostAt(database(owner), host);
    byte[] archive = backUp();
    for (int length : sectionStarts(archive)) {
      assertThatThrownBy(() -> host.pleach().restore(new ByteArrayInputStream(archive, 0, length)))
          .hasMessageContaining("ends early");
    }
  }

  @Test
  void restore_lastChunkIsMissing_attachmentIsNotLocal() throws IOException {
    Attachment video =
        owner
            .pleach()
            .attachments()
            .put(new ByteArrayInputStream(new byte[5 * PHOTO_BYTES]), "video/mp4");
    notes(owner).insertOne(Document.of("video", video));

    restoreWithoutLastChunk(host);

    assertThat(host.pleach().attachments().isLocal(video)).isFalse();
  }

  private void restoreWithoutLastChunk(TestDevice device) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    owner.pleach().backup(out, BackupOptions.defaults());
    List<Integer> starts = sectionStarts(out.toByteArray());
    var cut = new ByteArrayInputStream(out.toByteArray(), 0, starts.get(starts.size() - 2));
    assertThatThrownBy(() -> device.pleach().restore(cut)).hasMessageContaining("ends early");
  }

  @Test
  void sync_downloadCompletesAnInterruptedRestore_uploadsAllChunks() throws IOException {
    Attachment photo = attach(owner, "receipt");
    TestDevice admin = add("admin", Role.ADMIN);
    restoreWithoutLastChunk(admin);
    network.settle();
    admin.pleach().attachments().fetch(photo);
    owner.stop();

    hostAt(database(admin), host);
    admin.pleach().sync(TIMEOUT);

    assertThat(usedBytes(host)).isGreaterThan(PHOTO_BYTES);
  }

  @Test
  void restore_archiveOfHostOnMember_readsTheAttachments() throws IOException {
    Attachment photo = photoOfLostPhone();
    byte[] archive = backUp();
    host.stop();

    owner.pleach().restore(new ByteArrayInputStream(archive));

    assertReads(owner, photo);
  }

  @Test
  void backup_droppedCollection_containsItsAttachments() throws IOException {
    Attachment photo = attach(owner, "receipt");
    database(owner).dropCollectionEverywhere("notes");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    database(owner).backup(out);
    owner.stop();

    host.pleach().restore(new ByteArrayInputStream(out.toByteArray()));

    assertReads(host, photo);
  }
}
