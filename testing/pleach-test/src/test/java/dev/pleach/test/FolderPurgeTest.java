package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.replica.StorageSync;
import dev.pleach.test.model.FolderReader;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests purges that reach a device or a folder by different routes. */
@Tag("long")
class FolderPurgeTest extends MemberFixture {
  private static final String FOLDER = "folder:shared";
  private static final Filter NOTE = Filter.eq("_id", "note");

  @BeforeEach
  void createNote() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    notes(owner).insertOne(Document.of("_id", "note", "pin", "old", "text", "old"));
  }

  private static void overwriteAndPurge(TestDevice device, String field) {
    notes(device).updateOne(NOTE, Update.set(field, "by " + device.name()));
    notes(device).purgeHistory(NOTE);
  }

  private void syncOnce(TestDevice device) {
    StorageSync sync = device.pleach().syncThrough(FOLDER);
    network.settle();
    sync.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_removedDeviceReadsALaterPurge_keepsItsPurgedDocument(boolean isFirstPurgeRevoked) {
    TestDevice admin = add("admin", Role.ADMIN);
    if (isFirstPurgeRevoked) {
      network.disconnectAll();
    }
    overwriteAndPurge(admin, "pin");
    network.settle();
    network.disconnectAll();
    members(owner).revoke("admin");
    overwriteAndPurge(owner, "text");
    syncOnce(owner);

    syncOnce(admin);

    assertThat(notes(admin).findById("note"))
        .contains(Document.of("_id", "note", "pin", "by admin", "text", "old"));
  }

  @Test
  void sync_deviceHasReceivedOnlyStubs_removesTheOriginalsFromTheFolder() {
    syncOnce(owner);
    overwriteAndPurge(owner, "pin");
    TestDevice late = add("late", Role.WRITE);
    network.disconnectAll();
    assertThat(firstCommitsInFolder()).isNotEmpty().noneMatch(Block::isStub);

    syncOnce(late);

    assertThat(firstCommitsInFolder()).isNotEmpty().allMatch(Block::isStub);
  }

  private List<Block> firstCommitsInFolder() {
    return FolderReader.blocksOf(
            NetworkInspector.files(network, FOLDER), database(owner).scope("notes"))
        .stream()
        .filter(block -> block.document().equals(notes(owner).documentId("note")))
        .filter(block -> block.seq() == 1)
        .toList();
  }
}
