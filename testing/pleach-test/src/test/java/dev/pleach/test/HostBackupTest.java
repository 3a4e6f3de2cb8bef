package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Database;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.StoreCheck;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the archive of a host contains everything that the host has confirmed. */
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
        List.of(owner.pleach().database("typo"), owner.pleach().privateDatabase("other"))) {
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
}
