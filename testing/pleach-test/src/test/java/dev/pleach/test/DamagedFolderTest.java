package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.replica.StorageSync;
import dev.pleach.replica.SyncResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests devices that sync only through a folder whose files are late, lost or corrupt. */
@Tag("long")
class DamagedFolderTest {
  private static final String ADDRESS = "folder:shared";

  private final TestNetwork network = TestNetwork.of(1);
  private final Random random = new Random(1);
  private final SharedFolder folder = new SharedFolder(ADDRESS);
  private final RemoteStorage files = folder.open(() -> true, () -> {});
  private boolean isPluggedIn = true;
  private int writesUntilUnplugged = Integer.MAX_VALUE;
  private final TestDevice ann = device("ann");
  private final Invite invite = ApiBridge.createDatabase(ann.pleach()).invite();

  @BeforeEach
  void createCollection() {
    database(ann).createCollection("notes");
    sync(ann);
  }

  @AfterEach
  void close() {
    network.close();
  }

  private TestDevice device(String name) {
    TestDevice device =
        network.device(
            name,
            options -> options.storages(any -> folder.open(() -> isPluggedIn, this::countWrite)));
    network.disconnectAll();
    device.pleach().syncThrough(ADDRESS);
    return device;
  }

  private void countWrite() {
    isPluggedIn = --writesUntilUnplugged != 0;
  }

  private static void restart(TestDevice device) {
    device.restart();
    device.pleach().syncThrough(ADDRESS);
  }

  private TestDevice join(String name) {
    TestDevice device = device(name);
    device.pleach().join(invite);
    sync(device);
    return device;
  }

  private static Database database(TestDevice device) {
    return device.pleach().databases().get(0);
  }

  private static Collection notes(TestDevice device) {
    return database(device).collection("notes");
  }

  private static SyncResult.Outcome sync(TestDevice device) {
    return device.pleach().sync(Duration.ofSeconds(10)).outcome();
  }

  /** Uploads a new document, and returns the content object that contains the document. */
  private byte[] upload(TestDevice device) {
    List<byte[]> before = folder.files();
    byte[] noise = new byte[4_000];
    random.nextBytes(noise);
    notes(device).insertOne(Document.of("noise", noise));
    sync(device);
    return folder.files().stream()
        .filter(
            file ->
                file.length > noise.length
                    && before.stream().noneMatch(old -> Arrays.equals(old, file)))
        .findFirst()
        .orElseThrow();
  }

  private String onlyRecord() {
    return files.names().list(database(ann).scope("notes").secret().storageFolder()).firstKey();
  }

  private byte[] read(String record) {
    return files.names().read(record).orElseThrow().bytes();
  }

  private void write(String record, byte[] bytes) {
    assertThat(
            files
                .names()
                .write(record, bytes, files.names().read(record).map(NameSystem.Named::version)))
        .isPresent();
  }

  private void assertNewDeviceCompletes(int documents) {
    TestDevice device = join("new");
    assertThat(sync(device)).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertThat(notes(device).countDocuments()).isEqualTo(documents);
  }

  private Attachment uploadAttachment() throws IOException {
    Attachment photo =
        ann.pleach().attachments().put(new ByteArrayInputStream(new byte[50_000]), "image/png");
    notes(ann).insertOne(Document.of("photo", photo));
    sync(ann);
    return photo;
  }

  /** Uploads a document with an attachment, and deletes the attachment from the folder. */
  private Attachment uploadAndLoseAttachment() throws IOException {
    Attachment photo = uploadAttachment();
    folder.files().stream()
        .filter(file -> file.length > 10_000)
        .forEach(file -> files.contents().drop(Digest.sha256(file)));
    return photo;
  }

  @Test
  void evictCollection_anotherDeviceHasErasedAnAttachment_doesNotUploadTheAttachment()
      throws IOException {
    database(ann).createCollection("drafts").insertOne(Document.of("_id", 1));
    Attachment photo = uploadAttachment();
    TestDevice bob = join("bob");
    assertThat(bob.pleach().attachments().open(photo)).hasBinaryContent(new byte[50_000]);
    sync(bob);
    ann.pleach().attachments().erase(photo);

    database(bob).evictCollection("drafts");
    sync(bob);

    assertThat(folder.files().stream().map(file -> file.length))
        .allMatch(length -> length < photo.length());
  }

  @Test
  void sync_logIsRepaired_uploadsLostAttachmentsInTheSameSync() throws IOException {
    byte[] content = upload(ann);
    Attachment photo = uploadAndLoseAttachment();
    files.contents().drop(Digest.sha256(content));
    ann.restart();
    StorageSync storage = ann.pleach().syncThrough(ADDRESS);
    network.pass(Duration.ofMillis(50));

    assertThat(storage.status().unwritten()).isZero();
    assertThat(folder.files().stream().map(file -> file.length))
        .anyMatch(length -> length >= photo.length());
  }

  @Test
  void evictCollection_ownFileIsLost_uploadsAgainBeforeDeleting() {
    files.contents().drop(Digest.sha256(upload(ann)));

    database(ann).evictCollection("notes");
    network.pass(Duration.ofSeconds(1));

    assertThat(ann.pleach().pendingRemovals()).isEmpty();
    assertNewDeviceCompletes(1);
  }

  @Test
  void evictCollection_fileOfAnotherDeviceIsLost_uploadsAgainBeforeDeleting() {
    byte[] content = upload(ann);
    ann.stop();
    TestDevice bob = join("bob");
    files.contents().drop(Digest.sha256(content));

    database(bob).evictCollection("notes");
    network.pass(Duration.ofSeconds(1));

    assertThat(bob.pleach().pendingRemovals()).isEmpty();
    assertThat(notes(join("new")).countDocuments()).isOne();
  }

  @Test
  void sync_contentIsLate_isPartialUntilTheContentArrives() {
    TestDevice bob = join("bob");
    byte[] content = upload(ann);
    ann.stop();
    files.contents().drop(Digest.sha256(content));

    assertThat(sync(bob)).isEqualTo(SyncResult.Outcome.PARTIAL);
    files.contents().put(content);
    assertThat(sync(bob)).isEqualTo(SyncResult.Outcome.COMPLETE);
  }

  @Test
  void sync_recordIsRolledBack_isPartialUntilTheWriterHasSynced() {
    String record = onlyRecord();
    byte[] older = read(record);
    TestDevice carol = join("carol");
    upload(ann);
    upload(join("bob"));
    write(record, older);

    assertThat(sync(carol)).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(sync(ann)).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertThat(sync(carol)).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertNewDeviceCompletes(2);
  }

  @Test
  void join_writerHasFoundItsRecordCorrupt_completes() {
    upload(ann);
    write(onlyRecord(), new byte[100]);

    assertThat(sync(ann)).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertNewDeviceCompletes(1);
  }

  @Test
  void sync_earlierReleaseHasReplacedAnUnreadableLog_completes() {
    upload(ann);
    String record = onlyRecord();
    write(record, new byte[100]);
    sync(ann);
    files.names().delete(record + "-copy"); // Earlier releases write no copy.

    ann.restart();
    ann.pleach().syncThrough(ADDRESS);

    assertThat(sync(ann)).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertNewDeviceCompletes(1);
  }

  @Test
  void sync_fileIsLostAfterItWasRead_isCompleteAndWritesTheDataAgain() {
    byte[] content = upload(ann);
    ann.stop();
    TestDevice bob = join("bob");
    bob.stop();
    files.contents().drop(Digest.sha256(content));
    TestDevice carol = join("carol");
    sync(carol);

    for (int start = 0; start < 2; start++) {
      restart(bob);
      assertThat(sync(bob)).isEqualTo(SyncResult.Outcome.COMPLETE);
    }
    sync(carol);
    assertThat(notes(carol).countDocuments()).isOne();
  }

  @Test
  void sync_fileIsLostAfterItWasReadAndEvicted_isPartial() {
    byte[] content = upload(ann);
    ann.stop();
    TestDevice bob = join("bob");
    database(bob).evictCollection("notes");
    sync(bob);
    files.contents().drop(Digest.sha256(content));
    database(bob).createCollection("notes");

    assertThat(sync(bob)).isEqualTo(SyncResult.Outcome.PARTIAL);
  }

  @Test
  void sync_ownRecordAndContentAreLost_isComplete() {
    files.contents().drop(Digest.sha256(upload(ann)));
    write(onlyRecord(), new byte[100]);

    assertThat(sync(ann)).isEqualTo(SyncResult.Outcome.COMPLETE);
  }

  @Test
  void sync_anotherReaderHasRepairedARollback_completes() {
    String record = onlyRecord();
    byte[] older = read(record);
    upload(ann);
    ann.stop();
    TestDevice bob = join("bob");
    TestDevice carol = join("carol");
    upload(carol);
    carol.stop();
    write(record, older);
    sync(bob);
    restart(carol);
    sync(carol);

    assertThat(sync(bob)).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertNewDeviceCompletes(2);
  }

  @Test
  void erase_driveIsUnpluggedBeforeTheNewRecord_leavesNoRecordWithoutContent() {
    upload(ann);
    notes(ann).insertOne(Document.of("_id", 1));
    notes(ann).insertOne(Document.of("_id", 2));
    sync(ann);
    writesUntilUnplugged = 2;
    notes(ann).erase(Filter.eq("_id", 1));
    sync(ann);
    notes(ann).erase(Filter.eq("_id", 2));
    sync(ann);
    isPluggedIn = true;

    assertThat(sync(ann)).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertNewDeviceCompletes(1);
  }

  @Test
  void join_foreignFileIsNextToARecord_completes() {
    upload(ann);
    write(onlyRecord() + "-metadata", new byte[100]);

    assertNewDeviceCompletes(1);
  }

  @Test
  void join_conflictCopyReferencesDeletedContent_completes() {
    String record = onlyRecord();
    files.contents().drop(Digest.sha256(upload(ann)));
    byte[] older = read(record);
    upload(ann);
    ann.restart();
    ann.pleach().syncThrough(ADDRESS);
    sync(ann);
    write(record + "-laptop", older);

    assertNewDeviceCompletes(2);
  }

  @Test
  void join_onlyLogIsMarkedAndHasACopy_staysIncomplete() {
    String record = onlyRecord();
    ann.stop();
    write(record.replace("/", "-incomplete/").replace("-needs-a-newer-pleach", ""), new byte[] {1});
    write(record + "-laptop", read(record));

    assertThat(database(join("bob")).syncState().isComplete()).isFalse();
  }

  @Test
  void status_restartWithoutTheDrive_countsEarlierWrites() {
    isPluggedIn = false;
    notes(ann).insertOne(Document.of("_id", 1));
    notes(ann).insertOne(Document.of("_id", 2));
    ann.restart();
    StorageSync storage = ann.pleach().syncThrough(ADDRESS);
    sync(ann);

    assertThat(storage.status().unwritten()).isEqualTo(2);
    isPluggedIn = true;
    sync(ann);
    assertThat(storage.status().unwritten()).isZero();
  }
}
