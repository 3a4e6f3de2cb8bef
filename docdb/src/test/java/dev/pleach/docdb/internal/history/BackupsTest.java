package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidArchiveException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.Archives;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backups and exported documents, using two nodes that never connect to each other. */
@Tag("long")
class BackupsTest {
  @TempDir private Path folder;
  private final Node one = Node.isolated();
  private final Node two = Node.isolated();
  private final Pleach pleach = one.pleach();
  private final Pleach other = two.pleach();

  @AfterEach
  void close() {
    one.close();
    two.close();
  }

  private Database create(boolean isPrivate) {
    Database database =
        isPrivate
            ? ApiBridge.createPrivateDatabase(pleach, "Ann")
            : ApiBridge.createDatabase(pleach);
    database.createCollection("todos").insertOne(Document.of("_id", "hedge").with("n", 0));
    return database;
  }

  private Database backUpAndRestore(Database database) throws IOException {
    Path file = folder.resolve("backup.car");
    database.backup(file);
    Database restored = other.restore(file).databases().get(0);
    return restored;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restore_includesAttachmentsAndMergesIntoAnExistingDatabase(boolean isPrivate)
      throws Exception {
    Database database = create(isPrivate);
    Collection todos = database.collection("todos");
    byte[] bytes = new byte[200_000];
    Attachment photo = pleach.attachments().put(new ByteArrayInputStream(bytes), "image/png");
    Attachment unreferenced =
        pleach.attachments().put(new ByteArrayInputStream(bytes), "image/png");
    todos.updateOne(Filter.all(), Update.set("photo", photo));

    Collection otherCollection = backUpAndRestore(database).collection("todos");
    assertThat(other.attachments().open(photo)).hasBinaryContent(bytes);
    assertThat(other.attachments().isLocal(unreferenced)).isFalse();
    otherCollection.updateOne(Filter.all(), Update.inc("n", 1));
    BlockingQueue<ChangeEvent> events = new LinkedBlockingQueue<>();
    otherCollection.watch(events::add);
    todos.updateOne(Filter.all(), Update.inc("n", 2));
    database.createCollection("later").insertOne(Document.of("_id", "x"));

    assertThat(backUpAndRestore(database).collection("later").countDocuments()).isEqualTo(1);
    assertThat(otherCollection.countDocuments(Filter.eq("n", 3))).isEqualTo(1);
    assertThat(events.poll(30, TimeUnit.SECONDS)).isNotNull();
    assertThat(other.restore(folder.resolve("backup.car")).added()).isZero();
    assertThat(folder.toFile().list()).containsExactly("backup.car");
  }

  /**
   * The backup is larger than the amount that is buffered in memory. Each transaction transfers 1
   * from one document to another.
   */
  @Test
  void backup_duringWrites_isAConsistentSnapshot() throws IOException {
    Database database = ApiBridge.createDatabase(pleach);
    Collection accounts = database.createCollection("accounts");
    String padding = "x".repeat(24_000);
    accounts.insertMany(
        IntStream.range(0, 400)
            .mapToObj(i -> Document.of("_id", i).with("n", 0).with("text", padding))
            .toList());
    AtomicBoolean isFinished = new AtomicBoolean();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; !isFinished.get(); i++) {
                int from = i % 399;
                database.runInTransaction(
                    tx -> {
                      tx.collection("accounts")
                          .updateOne(Filter.eq("_id", from), Update.inc("n", -1));
                      tx.collection("accounts")
                          .updateOne(Filter.eq("_id", 399), Update.inc("n", 1));
                    });
              }
            });
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      database.backup(out);
    } finally {
      isFinished.set(true);
      writer.join();
    }
    other.restore(new ByteArrayInputStream(out.toByteArray()));
    List<Document> found = other.database(database.id()).collection("accounts").find().toList();
    assertThat(found).hasSize(400);
    assertThat(
            found.stream()
                .mapToLong(one -> Long.parseLong(Json.write(one.get("n").orElseThrow())))
                .sum())
        .isZero();
  }

  /** A purge writes its record as a new document, whose id the backup may already have passed. */
  @Test
  void backup_duringHistoryPurges_containsAllDocumentsAndACompleteLongHistory() throws IOException {
    Database database = create(true);
    Collection todos = database.collection("todos");
    IntStream.range(0, 700)
        .mapToObj(
            i -> todos.updateOneAsync(Filter.all(), Update.inc("n", 1), UpdateOptions.upsert()))
        .toList()
        .forEach(done -> done.toCompletableFuture().join());
    todos.insertMany(
        IntStream.range(0, 200).mapToObj(i -> Document.of("_id", i, "v", "old")).toList());
    todos.updateMany(Filter.eq("v", "old"), Update.set("v", "new"));
    AtomicBoolean isFinished = new AtomicBoolean();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < 200 && !isFinished.get(); i++) {
                todos.purgeHistory(Filter.eq("_id", i));
              }
            });
    try {
      database.backup(folder.resolve("backup.car"));
    } finally {
      isFinished.set(true);
      writer.join();
    }
    Database restored = other.restore(folder.resolve("backup.car")).databases().get(0);
    assertThat(restored.collection("todos").find().toList()).isEqualTo(todos.find().toList());
  }

  @Test
  void restore_restoresAnEvictedCollectionButNoErasedDocument() throws IOException {
    Database database = create(false);
    database.collection("todos").insertOne(Document.of("_id", "secret"));
    Path file = folder.resolve("all.car");
    pleach.backup(file);
    database.collection("todos").eraseById("secret");
    database.evictCollection("todos");
    pleach.restore(file);
    assertThat(database.createCollection("todos").distinct("_id"))
        .containsExactly(Value.of("hedge"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void importDocument_inAnyOrderOrTwice_converges(boolean isPrivate) throws IOException {
    Database database = create(isPrivate);
    Collection todos = database.collection("todos");
    Collection otherTodos = backUpAndRestore(database).collection("todos");
    byte[] earlierExport = todos.exportDocument("hedge");
    todos.updateOne(Filter.all(), Update.inc("n", 1));
    otherTodos.updateOne(Filter.all(), Update.inc("n", 2));

    byte[] bytes = todos.exportDocument("hedge");
    otherTodos.importDocument(bytes);

    assertThat(otherTodos.importDocument(earlierExport)).isFalse();
    assertThat(otherTodos.importDocument(bytes)).isFalse();
    assertThat(todos.importDocument(otherTodos.exportDocument("hedge"))).isTrue();
    assertThat(todos.find(Filter.eq("n", 3)).toList())
        .hasSize(1)
        .isEqualTo(otherTodos.find().toList());

    todos.updateOne(Filter.all(), Update.set("n", 10));
    todos.purgeHistory(Filter.all());
    todos.updateOne(Filter.all(), Update.inc("n", 4));
    otherTodos.importDocument(todos.exportDocument("hedge"));
    assertThat(otherTodos.find().toList()).isEqualTo(todos.find().toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backup_collectionAndAttachmentAreElsewhere_namesBoth(boolean isOfAllDatabases)
      throws IOException {
    Database database = create(false);
    Collection todos = database.collection("todos");
    Attachment absent = other.attachments().put(new ByteArrayInputStream(new byte[9]), "a/b");
    Attachment local = pleach.attachments().put(new ByteArrayInputStream(new byte[9]), "a/b");
    todos.insertOne(Document.of("_id", "replaced", "photo", absent));
    todos.updateOne(Filter.eq("_id", "replaced"), Update.set("photo", local));
    Path file = folder.resolve("backup.car");
    assertThat((isOfAllDatabases ? pleach.backup(file) : database.backup(file)).warnings())
        .singleElement()
        .asString()
        .contains("earlier or deleted versions of 1 document(s) of 'todos'");
    todos.purgeHistory(Filter.all());
    assertThat((isOfAllDatabases ? pleach.backup(file) : database.backup(file)).warnings())
        .isEmpty();

    todos.insertOne(Document.of("_id", "roof", "photos", List.of(local, absent)));
    database.createCollection("2025");
    database.evictCollection("2025");
    assertThat((isOfAllDatabases ? pleach.backup(file) : database.backup(file)).warnings())
        .satisfiesExactly(
            warning -> assertThat(warning).contains("collections", ": '2025';"),
            warning -> assertThat(warning).contains("attachments", "'todos': \"roof\";"));
    assertThat(
            database
                .backup(new ByteArrayOutputStream(), BackupOptions.defaults().withoutAttachments())
                .warnings())
        .hasSize(1);
  }

  @Test
  void backup_inviteOfEarlierBackupsWasRevoked_hasANewInvite() throws IOException {
    Database database = create(true);
    database.backup(folder.resolve("leaked.car"));
    Members members = database.members();
    members.revoke(members.self().orElseThrow().invites().get(0));

    Path file = folder.resolve("backup.car");
    database.backup(file);
    RestoreResult result = other.restore(file);
    assertThat(result.warnings()).isEmpty();
    assertThat(result.databases().get(0).collection("todos").countDocuments()).isOne();
  }

  @Test
  void restore_archiveWithoutInvite_saysThatTheDeviceIsNoMember() throws IOException {
    Database database = create(true);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new Archives(pleach.replica())
        .write(
            new Archives.Content(
                List.of(database.id()), Map.of(), any -> true, Optional.empty(), true),
            out,
            (at, of) -> {});
    assertThat(other.restore(new ByteArrayInputStream(out.toByteArray())).warnings())
        .singleElement()
        .asString()
        .contains("not a member", "ask a member");
  }

  @Test
  void importDocument_corruptOrFromAnotherCollection_throws() {
    Database database = create(false);
    byte[] bytes = database.collection("todos").exportDocument("hedge");
    for (Collection wrongCollection :
        List.of(
            database.createCollection("notes"),
            ApiBridge.createDatabase(other).createCollection("todos"))) {
      assertThatThrownBy(() -> wrongCollection.importDocument(bytes))
          .isInstanceOf(InvalidArchiveException.class)
          .hasMessageContaining("the collection that exported them");
    }
    Collection otherCollection = other.joinDatabase(database.id()).createCollection("todos");
    for (int at = 0; at < bytes.length; at++) {
      byte[] changed = bytes.clone();
      changed[at] ^= 1;
      for (byte[] corrupt : List.of(changed, Arrays.copyOf(bytes, at))) {
        assertThatThrownBy(() -> otherCollection.importDocument(corrupt))
            .isInstanceOf(InvalidArchiveException.class);
      }
    }
    assertThat(otherCollection.countDocuments()).isZero();
    assertThat(otherCollection.importDocument(bytes)).isTrue();
    assertThatThrownBy(() -> otherCollection.exportDocument("none"))
        .hasMessageContaining("no document");
  }

  @Test
  void backup_leafChunkIsCorrupt_warns() throws IOException {
    InMemStore damaged = InMemStore.create();
    try (Pleach node =
        Pleach.open(PleachOptions.builder(damaged, InMemKeyStore.create()).build())) {
      Database album = node.publicDatabase("album");
      var photo = node.attachments().put(new ByteArrayInputStream(new byte[100_000]), "image/png");
      album.createCollection("photos").insertOne(Document.of("photo", photo));
      List<IndexRow> rows = new ArrayList<>();
      damaged
          .indexes()
          .scan(
              "chunk",
              new byte[0],
              new byte[0],
              (key, chunk) ->
                  chunk.length < 1_000
                      || !rows.add(IndexRow.put("chunk", key, new byte[chunk.length])));
      damaged.commit(new Batch(List.of(), List.of(), rows, List.of()));
      ByteArrayOutputStream out = new ByteArrayOutputStream();

      assertThat(List.of(album.backup(out), node.backup(out, BackupOptions.defaults())))
          .allMatch(result -> result.warnings().toString().contains("lacks attachments"));
    }
  }
}
