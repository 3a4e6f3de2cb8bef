package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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
class BackupsTest {
  @TempDir private Path folder;
  private final Node one = Node.alone();
  private final Node two = Node.alone();
  private final Pleach pleach = one.pleach();
  private final Pleach other = two.pleach();

  @AfterEach
  void close() {
    one.close();
    two.close();
  }

  private Database create(boolean isClosed) {
    Database database = isClosed ? pleach.createClosedDatabase("Ann") : pleach.createDatabase();
    database.createCollection("todos").insertOne(Document.of("_id", "hedge").with("n", 0));
    return database;
  }

  private Database restored(Database database) throws IOException {
    Path file = folder.resolve("backup.car");
    database.backup(file);
    Database restored = other.restore(file).databases().get(0);
    return restored;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backup_bringsAttachments_andMergesIntoWhatIsOpen(boolean isClosed) throws Exception {
    Database database = create(isClosed);
    Collection todos = database.collection("todos");
    byte[] bytes = new byte[200_000];
    Attachment photo = pleach.attachments().put(new ByteArrayInputStream(bytes), "image/png");
    Attachment foreign = pleach.attachments().put(new ByteArrayInputStream(bytes), "image/png");
    todos.updateOne(Filter.all(), Update.set("photo", photo));

    Collection theirs = restored(database).collection("todos");
    assertThat(other.attachments().open(photo)).hasBinaryContent(bytes);
    assertThat(other.attachments().isHere(foreign)).isFalse();
    theirs.updateOne(Filter.all(), Update.inc("n", 1));
    BlockingQueue<ChangeEvent> seen = new LinkedBlockingQueue<>();
    theirs.watch(seen::add);
    todos.updateOne(Filter.all(), Update.inc("n", 2));
    database.createCollection("later").insertOne(Document.of("_id", "x"));

    assertThat(restored(database).collection("later").countDocuments()).isEqualTo(1);
    assertThat(theirs.countDocuments(Filter.eq("n", 3))).isEqualTo(1);
    assertThat(seen.poll(30, TimeUnit.SECONDS)).isNotNull();
    assertThat(other.restore(folder.resolve("backup.car")).added()).isZero();
    assertThat(folder.toFile().list()).containsExactly("backup.car");
  }

  /**
   * The backup is larger than the amount that is buffered in memory. Each transaction transfers 1
   * from one document to another.
   */
  @Test
  @Tag("long")
  void backup_whileSomebodyWrites_isOfOneMoment() throws IOException {
    Database database = pleach.createDatabase();
    Collection accounts = database.createCollection("accounts");
    String filling = "x".repeat(24_000);
    accounts.insertMany(
        IntStream.range(0, 400)
            .mapToObj(i -> Document.of("_id", i).with("n", 0).with("text", filling))
            .toList());
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; !isOver.get(); i++) {
                int from = i % 399;
                database.commit(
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
      isOver.set(true);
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

  /**
   * Purging the history gives a document a new id, which the scan of the backup may already have
   * passed.
   */
  @Test
  void backup_whileHistoriesAreForgotten_missesNoDocument_andHasALongOneWhole() throws IOException {
    Database database = create(true);
    Collection todos = database.collection("todos");
    IntStream.range(0, 700)
        .mapToObj(
            i -> todos.updateOneAsync(Filter.all(), Update.inc("n", 1), UpdateOptions.upsert()))
        .toList()
        .forEach(done -> done.toCompletableFuture().join());
    todos.insertMany(IntStream.range(0, 200).mapToObj(i -> Document.of("_id", i)).toList());
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < 200 && !isOver.get(); i++) {
                todos.forgetHistory(Filter.eq("_id", i));
              }
            });
    try {
      database.backup(folder.resolve("backup.car"));
    } finally {
      isOver.set(true);
      writer.join();
    }
    Database restored = other.restore(folder.resolve("backup.car")).databases().get(0);
    assertThat(restored.collection("todos").find().toList()).isEqualTo(todos.find().toList());
  }

  @Test
  void restoring_bringsADroppedCollection_andNothingThatWasErased() throws IOException {
    Database database = create(false);
    database.collection("todos").insertOne(Document.of("_id", "secret"));
    Path file = folder.resolve("all.car");
    pleach.backup(file);
    database.collection("todos").eraseById("secret");
    database.dropCollection("todos");
    pleach.restore(file);
    assertThat(database.createCollection("todos").distinct("_id"))
        .containsExactly(Value.of("hedge"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void savedDocuments_mergeInAnyOrder_andTwice(boolean isClosed) throws IOException {
    Database database = create(isClosed);
    Collection todos = database.collection("todos");
    Collection theirTodos = restored(database).collection("todos");
    byte[] early = todos.save("hedge");
    todos.updateOne(Filter.all(), Update.inc("n", 1));
    theirTodos.updateOne(Filter.all(), Update.inc("n", 2));

    byte[] bytes = todos.save("hedge");
    theirTodos.merge(bytes);

    assertThat(theirTodos.merge(early)).isFalse();
    assertThat(theirTodos.merge(bytes)).isFalse();
    assertThat(todos.merge(theirTodos.save("hedge"))).isTrue();
    assertThat(todos.find(Filter.eq("n", 3)).toList())
        .hasSize(1)
        .isEqualTo(theirTodos.find().toList());

    todos.forgetHistory(Filter.all());
    todos.updateOne(Filter.all(), Update.inc("n", 4));
    theirTodos.merge(todos.save("hedge"));
    assertThat(theirTodos.find().toList()).isEqualTo(todos.find().toList());
  }

  @Test
  void bytesThatAreForeignOrDamaged_areRefused() {
    Database database = create(false);
    byte[] bytes = database.collection("todos").save("hedge");
    for (Collection wrong :
        List.of(
            database.createCollection("notes"), other.createDatabase().createCollection("todos"))) {
      assertThatThrownBy(() -> wrong.merge(bytes))
          .isInstanceOf(InvalidArchiveException.class)
          .hasMessageContaining("the collection that exported them");
    }
    Collection theirs = other.joinDatabase(database.id()).createCollection("todos");
    for (int at = 0; at < bytes.length; at++) {
      byte[] changed = bytes.clone();
      changed[at] ^= 1;
      for (byte[] damaged : List.of(changed, Arrays.copyOf(bytes, at))) {
        assertThatThrownBy(() -> theirs.merge(damaged)).isInstanceOf(InvalidArchiveException.class);
      }
    }
    assertThat(theirs.countDocuments()).isZero();
    assertThat(theirs.merge(bytes)).isTrue();
    assertThatThrownBy(() -> theirs.save("none")).hasMessageContaining("no document");
  }
}
