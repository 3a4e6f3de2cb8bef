package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.Update;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.Retention;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that data from earlier releases opens completely.
 *
 * <p>In the folders of format 1, two nodes share the document "week". One node continued from a
 * backup, and format 1 then hid the document on both nodes. The archive is the export of one of
 * these nodes. The folder of format 2 contains a document of 201 blocks, each in its own record.
 * The folders of formats 3 and 4 contain a packed text: 120,000 characters that were pasted twice,
 * and 100 edits.
 *
 * <p>The folder "generations" has format 4, and contains a public and a private database with
 * history generations. Each database has the notes "never", "once" and "twice", which are named
 * after the number of their purges, and the note "edited", which was edited after its purge.
 *
 * <p>The folder of format 5 has the same databases and notes, but the purges have left stubs. The
 * stubs of "once" are in a pack. The second purge of "twice" has superseded the first record. Each
 * purged note had a field "former", and the collections have a retention of 100 years.
 *
 * <p>The folder of format 6 is the converted folder of format 5. Each database also has a
 * collection "people" of small documents with an index. Two devices have edited "both"
 * concurrently, and the view keys of "tagged" are too long for its header.
 *
 * <p>The folder of format 7 adds a collection "diaries" to each database. Its document "long" has a
 * checkpoint and pack summaries.
 *
 * <p>The folder of format 8 is the upgraded folder of format 7. Each database also has a collection
 * "upgraded" with one document.
 */
@Tag("long")
class OldFormatsTest {
  @TempDir private Path folder;

  @BeforeEach
  void unpack() throws IOException {
    unpack("/golden/format-1.zip");
    unpack("/golden/format-2.zip");
    unpack("/golden/format-3.zip");
    unpack("/golden/format-4.zip");
    unpack("/golden/format-5.zip");
    unpack("/golden/format-6.zip");
    unpack("/golden/format-7.zip");
    unpack("/golden/format-8.zip");
    unpack("/golden/generations.zip");
  }

  private void unpack(String name) throws IOException {
    InputStream packed = Objects.requireNonNull(OldFormatsTest.class.getResourceAsStream(name));
    try (ZipInputStream zip = new ZipInputStream(packed)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          continue;
        }
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
        if (FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
          Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
          Files.setPosixFilePermissions(
              file.getParent(), PosixFilePermissions.fromString("rwx------"));
        }
      }
    }
  }

  private void assertWeek(String data, String... days) {
    assertWeek(DataDirectory.of(folder.resolve(data)), days);
  }

  private static void assertWeek(DataDirectory directory, String... days) {
    try (Store store = directory.openStore();
        Pleach pleach = Pleach.open(PleachOptions.builder(store, directory.keys()).build())) {
      Collection todos = pleach.databases().get(0).collection("todos");
      Document week = Document.of("_id", "week");
      for (String day : days) {
        week = week.with(day, true);
      }
      assertThat(todos.find(Filter.eq("_id", "week")).toList()).containsExactly(week);
      assertThat(todos.find(Filter.all()).toList()).hasSize(2);
    }
  }

  private void assertVerifies(String data) {
    CommandRun run = CommandRun.of("verify", "--data", folder.resolve(data).toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
  }

  private void importArchive(String data, Path archive) {
    CommandRun run =
        CommandRun.of(
            "import", "--data", folder.resolve(data).toString(), "-i", archive.toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
  }

  @Test
  void format1_hiddenDocument_isVisibleAfterStartAndCompleteAfterMerge() {
    assertVerifies("alice");
    for (int start = 0; start < 2; start++) {
      assertWeek("alice", "monday", "wednesday");
      assertWeek("bob", "monday", "tuesday");
    }
    Path archive = folder.resolve("bob.car");
    CommandRun run =
        CommandRun.of(
            "export", "--data", folder.resolve("bob").toString(), "-o", archive.toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
    importArchive("alice", archive);
    assertWeek("alice", "monday", "tuesday", "wednesday");
    assertVerifies("alice");
    assertVerifies("bob");
  }

  @Test
  void format1_verifyAndExport_leaveTheFormatUnchanged() {
    Path archive = folder.resolve("alice.car");
    Path data = folder.resolve("alice");

    assertVerifies("alice");
    CommandRun run = CommandRun.of("export", "--data", data.toString(), "-o", archive.toString());

    assertThat(run.exitCode()).as(run.messages()).isZero();
    try (Store store = DataDirectory.of(data).openStore()) {
      store.states().forEach("scope/format ", (name, _) -> fail("the store has " + name));
    }
    importArchive("new", archive);
    assertWeek("new", "monday", "wednesday");
  }

  /** The store is encrypted before the upgrade, which therefore reads hidden names and keys. */
  @Test
  void format1_encryptedStore_isUpgraded() {
    byte[] password = "a long password".getBytes(StandardCharsets.UTF_8);

    assertWeek(
        DataDirectory.of(folder.resolve("alice")).withPassword(password), "monday", "wednesday");
  }

  @Test
  void format1_archive_importsHiddenBlocks() {
    importArchive("new", folder.resolve("archive.car"));
    assertWeek("new", "monday", "wednesday");
    assertVerifies("new");
  }

  @Test
  void format2_longDocument_isUnchangedAndPackedAfterFirstRead() {
    Document diary = Document.of("_id", "diary").with("last", "entry 199");
    for (int start = 0; start < 3; start++) {
      DataDirectory directory = DataDirectory.of(folder.resolve("dave"));
      try (Store store = directory.openStore();
          Pleach pleach = Pleach.open(PleachOptions.builder(store, directory.keys()).build())) {
        AtomicInteger records = new AtomicInteger();
        store.blocks().forEach(stored -> records.incrementAndGet());
        assertThat(records.get() > 200).as("records at start %d", start).isEqualTo(start == 0);
        Collection todos = pleach.databases().get(0).collection("todos");
        assertThat(todos.find(Filter.eq("_id", "diary")).toList()).containsExactly(diary);
        assertThat(todos.history("diary")).hasSizeGreaterThan(200);
      }
      assertVerifies("dave");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"format-3", "format-4"})
  void formats3And4_packedText_isUnchangedAndEditable(String data) {
    Random random = new Random(1);
    StringBuilder pasted = new StringBuilder();
    for (int i = 0; i < 120_000; i++) {
      pasted.append((char) ('a' + random.nextInt(26)));
    }
    assertVerifies(data);
    for (int start = 1; start <= 2; start++) {
      DataDirectory directory = DataDirectory.of(folder.resolve(data));
      try (Store store = directory.openStore();
          Pleach pleach = Pleach.open(PleachOptions.builder(store, directory.keys()).build())) {
        Collection notes = pleach.databases().get(0).collection("notes");
        notes.updateOne(Filter.eq("_id", "book"), Update.editText("text", 0, 0, "!"));
        assertThat(notes.findById("book").orElseThrow().text("text"))
            .contains("!".repeat(start) + ".".repeat(100) + pasted + pasted);
      }
      assertVerifies(data);
    }
  }

  @Test
  void format5_purgedDocuments_keepTheirStubsAndRetention() {
    DataDirectory directory = DataDirectory.of(folder.resolve("format-5"));
    try (Store store = directory.openStore();
        Pleach pleach = open(store, directory.keys(), InMemNetwork.create())) {
      assertThat(pleach.databases()).hasSize(2);
      for (Database database : pleach.databases()) {
        Collection notes = database.collection("notes");
        assertNotes(notes, 0);
        assertThat(notes.retention())
            .contains(Retention.of(Duration.ofDays(36_500)).excludingSmallValues());
        assertThat(notes.history("never")).noneMatch(Revision::isPurged);
        assertThat(notes.history("once")).filteredOn(Revision::isPurged).hasSizeGreaterThan(64);
        assertThat(notes.history("twice")).anyMatch(Revision::isPurged);
      }
      assertThat(pleach.purgeWarnings()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"generations", "format-5", "format-6", "format-8"})
  void purgedDocuments_areCompleteAndEditableAndSyncToNewDevice(String data) {
    assertVerifies(data);
    for (int start = 0; start < 2; start++) {
      InMemNetwork network = InMemNetwork.create();
      DataDirectory directory = DataDirectory.of(folder.resolve(data));
      try (Store store = directory.openStore();
          Pleach pleach = open(store, directory.keys(), network)) {
        assertThat(pleach.databases())
            .extracting(Database::isPrivate)
            .containsExactlyInAnyOrder(false, true);
        for (Database database : pleach.databases()) {
          Collection notes = database.collection("notes");
          assertNotes(notes, start);
          notes.updateMany(
              Filter.all(),
              Update.combine(Update.inc("count", 1), Update.editText("text", 0, 0, "!")));
          assertNotes(notes, start + 1);
          assertNewDeviceReceivesNotes(pleach, database, network, start + 1);
        }
      }
      assertVerifies(data);
    }
  }

  @Test
  void format6_smallDocuments_areCompleteAndTheirIndexIsUpdated() {
    DataDirectory directory = DataDirectory.of(folder.resolve("format-6"));
    try (Store store = directory.openStore();
        Pleach pleach = open(store, directory.keys(), InMemNetwork.create())) {
      assertThat(pleach.databases()).hasSize(2);
      for (Database database : pleach.databases()) {
        Collection people = database.collection("people");
        assertThat(people.history("both")).hasSize(4);
        assertThat(people.find(Filter.eq("tags", "tag0")).toList()).hasSize(3);
        people.updateMany(Filter.all(), Update.unset("tags"));
        assertThat(people.find(Filter.eq("tags", "tag0")).toList()).isEmpty();
        assertThat(people.find().toList())
            .containsExactly(
                Document.of("_id", "both").with("count", 111),
                Document.of("_id", "plain").with("count", 0),
                Document.of("_id", "tagged").with("count", 0));
      }
    }
    assertVerifies("format-6");
  }

  @ParameterizedTest
  @ValueSource(strings = {"format-7", "format-8"})
  void checkpointedDocuments_areCompleteAndEditable(String data) {
    assertVerifies(data);
    DataDirectory directory = DataDirectory.of(folder.resolve(data));
    try (Store store = directory.openStore();
        Pleach pleach = open(store, directory.keys(), InMemNetwork.create())) {
      assertThat(pleach.databases()).hasSize(2);
      for (Database database : pleach.databases()) {
        int edits = database.isPrivate() ? 300 : 1_100;
        Collection diaries = database.collection("diaries");
        diaries.updateOne(
            Filter.eq("_id", "long"),
            Update.combine(Update.inc("count", 1), Update.editText("text", 0, 0, "!")));
        assertThat(diaries.findById("long"))
            .contains(
                Document.of("_id", "long", "count", edits + 1, "text", "!" + ".".repeat(edits)));
        assertThat(diaries.history("long")).hasSize(edits + 2);
        assertThat(database.syncState().isComplete()).isTrue();
      }
    }
    assertVerifies(data);
  }

  @Test
  void format8_documentWrittenAfterTheUpgrade_isUnchanged() {
    DataDirectory directory = DataDirectory.of(folder.resolve("format-8"));
    try (Store store = directory.openStore();
        Pleach pleach = open(store, directory.keys(), InMemNetwork.create())) {
      assertThat(pleach.databases())
          .hasSize(2)
          .allSatisfy(
              database ->
                  assertThat(database.collection("upgraded").find().toList())
                      .containsExactly(Document.of("_id", "new", "format", 8)));
    }
  }

  /** The stores are open together, because each conversion starts after a delay. */
  @Test
  void earlierFormats_conversion_keepsAllDocuments() throws IOException {
    List<String> folders =
        List.of("alice", "dave", "format-3", "format-4", "generations", "format-5");
    try (Closer closer = Closer.create()) {
      Map<Store, Pleach> opened = new LinkedHashMap<>();
      Map<Store, ReplicaRoots> roots = new HashMap<>();
      for (String data : folders) {
        DataDirectory directory = DataDirectory.of(folder.resolve(data));
        Store store = directory.openStore();
        closer.register(store::close);
        Pleach pleach = open(store, directory.keys(), InMemNetwork.create());
        closer.register(pleach::close);
        opened.put(store, pleach);
        if (data.equals("format-5")) {
          // A copied folder adds its new author key to the member log before its first write.
          // Without
          // this write, a round of the retention would add the key at a random time.
          pleach
              .databases()
              .forEach(one -> one.collection("notes").insertOne(Document.of("_id", "new")));
        }
        roots.put(store, pleach.replica().roots().toCompletableFuture().join());
      }
      for (Store store : opened.keySet()) {
        await("the store is converted")
            .until(() -> store.states().get("upgrade/small-documents").isEmpty());
        opened.get(store).close();
        try (Pleach again =
            open(
                store,
                InMemKeyStore.create(new SecureRandom()::nextBytes),
                InMemNetwork.create())) {
          assertThat(again.replica().roots().toCompletableFuture().join().stateRoot())
              .isEqualTo(roots.get(store).stateRoot());
        }
      }
    }
    folders.forEach(this::assertVerifies);
  }

  private static Pleach open(Store store, KeyStore keys, InMemNetwork network) {
    return Pleach.open(
        PleachOptions.builder(store, keys)
            .offline()
            .findsPeers(false)
            .transport(network.transport(keys.peerKey()))
            .build());
  }

  private static void assertNewDeviceReceivesNotes(
      Pleach source, Database database, InMemNetwork network, int edits) {
    Invite invite = new Invite(database.id(), source.replica().listenAddresses());
    if (database.isPrivate()) {
      invite =
          invite.withSecret(
              database.members().invite(InviteTerms.of(Role.WRITE)).secret().orElseThrow());
    }
    try (Pleach device =
        open(InMemStore.create(), InMemKeyStore.create(new SecureRandom()::nextBytes), network)) {
      Collection notes = device.join(invite, "new").awaitCollection("notes", Duration.ofMinutes(1));
      await("the new device has the notes").untilAsserted(() -> assertNotes(notes, edits));
    }
  }

  private static void assertNotes(Collection notes, int edits) {
    List<Document> expected = new ArrayList<>();
    Map.of("never", 1, "once", 1, "twice", 2, "edited", 3)
        .forEach(
            (id, count) ->
                expected.add(
                    Document.of("_id", id)
                        .with("title", id)
                        .with("count", count + edits)
                        .with("text", "!".repeat(edits) + "hedge")));
    assertThat(notes.find(Filter.all()).toList()).containsExactlyInAnyOrderElementsOf(expected);
  }
}
