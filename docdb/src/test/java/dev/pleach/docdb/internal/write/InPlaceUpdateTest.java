package dev.pleach.docdb.internal.write;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.WatchStart;
import dev.pleach.docdb.internal.mapping.ObjectSnapshot;
import java.lang.ref.WeakReference;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@code updateOne} compares with the state in which an object was read or saved. */
class InPlaceUpdateTest {
  static class Task {
    @Nullable String id;
    int rank;
    List<String> tags = new ArrayList<>();
  }

  record Tagged(String id, List<String> tags) {}

  private final Node node = Node.isolated();
  private final Database database = ApiBridge.createDatabase(node.pleach());
  private final TypedCollection<Task> tasks =
      database.createCollection("tasks").as(Mapping.of(Task.class));

  InPlaceUpdateTest() {
    tasks.documents().insertOne(json("{'_id':'a','rank':0,'tags':['x']}"));
  }

  @AfterEach
  void close() {
    node.close();
  }

  private Task read() {
    return tasks.findById("a").orElseThrow();
  }

  @Test
  void updateOne_sameObjectSavedTwice_writesEachChangeOnce() {
    Task task = read();
    tasks.updateOne(Filter.all(), Update.set("rank", 7));
    task.tags.add("y");
    tasks.updateOne(task, task);
    task.tags.add("z");
    tasks.updateOne(task, task);
    assertThat(tasks.updateOne(task, task).modifiedCount()).isZero();
    assertThat(read().tags).containsExactly("x", "y", "z");
    assertThat(read().rank).isEqualTo(7);
  }

  @Test
  void updateOne_sharedList_writesEachAdditionOnce() {
    TypedCollection<Tagged> all = database.collection("tasks", Tagged.class);
    Tagged seen = all.findById("a").orElseThrow();
    Tagged changed = new Tagged("a", seen.tags());
    changed.tags().add("y");
    all.updateOne(Filter.all(), Update.push("tags", "other"));
    all.updateOne(seen, changed);
    changed.tags().add("z");
    all.updateOne(seen, changed);
    all.updateOne(changed, changed);
    assertThat(read().tags).containsExactlyInAnyOrder("x", "y", "z", "other");
  }

  @Test
  void updateOne_programCopiesTheChangesIntoTheOriginal_repeatsNothing() {
    Task seen = read();
    Task edited = read();
    for (String tag : List.of("y", "z")) {
      edited.tags.add(tag);
      tasks.updateOne(seen, edited);
      seen.tags = new ArrayList<>(edited.tags);
    }
    assertThat(read().tags).containsExactly("x", "y", "z");
  }

  @Test
  void updateOne_objectOfALiveQueryOrAnEvent_isWritten() {
    CompletableFuture<Task> listed = new CompletableFuture<>();
    CompletableFuture<Task> reported = new CompletableFuture<>();
    try (var _ = tasks.find().watch(all -> listed.complete(all.get(0)));
        var _ =
            tasks.watch(
                Filter.all(),
                WatchStart.NOW,
                event -> reported.complete(event.after().orElseThrow()))) {
      listed.join().rank = 1;
      tasks.updateOne(listed.join(), listed.join());
      reported.join().tags.add("y");
      tasks.updateOne(reported.join(), reported.join());
    }
    assertThat(read().rank).isEqualTo(1);
    assertThat(read().tags).containsExactly("x", "y");
  }

  @Test
  void updateOneAsync_unfinishedSaves_writeEachChangeOnce_alsoAfterARejectedSave() {
    tasks.documents().setSchema(json("{'properties':{'rank':{'minimum':0}}}"));
    Task task = read();
    List<CompletableFuture<UpdateResult>> saves = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      task.tags.add("tag" + i);
      task.rank = i % 3 == 1 ? -1 : i;
      saves.add(tasks.updateOneAsync(task, task).toCompletableFuture());
    }
    assertThat(saves.stream().filter(save -> save.handle((_, e) -> e != null).join())).hasSize(10);
    assertThat(read().tags).isEqualTo(task.tags);
    assertThat(read().rank).isEqualTo(29);
  }

  @Test
  void updateOne_afterAFailedTransaction_writesTheChangeAgain() {
    Task task = read();
    task.tags.add("y");
    assertThatThrownBy(
            () ->
                database.runInTransaction(
                    tx -> {
                      tx.collection("tasks", Task.class).updateOne(task, task);
                      throw new IllegalStateException("cancelled");
                    }))
        .hasMessage("cancelled");
    database.runInTransaction(tx -> tx.collection("tasks", Task.class).updateOne(task, task));
    tasks.updateOne(task, task);
    assertThat(read().tags).containsExactly("x", "y");
  }

  @Test
  void updateOne_afterAnInsertOrAReplacement_comparesWithTheSaveToThatCollection() {
    Task task = read();
    task.tags.add("y");
    database.createCollection("archive").as(tasks.mapping()).insertOne(task);
    tasks.updateOne(task, task);
    task.tags.add("z");
    tasks.replaceOne(task);
    tasks.updateOne(task, task);
    assertThat(read().tags).containsExactly("x", "y", "z");

    Task added = new Task();
    added.id = Document.of("id", tasks.insertOne(added).insertedId()).text("id").orElseThrow();
    added.rank = 3;
    tasks.updateOne(added, added);
    assertThat(tasks.findById(added.id).orElseThrow().rank).isEqualTo(3);
  }

  @Test
  void updateOne_unknownObjectOrChangedId_isRefused() {
    Task built = new Task();
    built.id = "a";
    assertThatThrownBy(() -> tasks.updateOne(built, built))
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContaining("call replaceOne");
    Task task = read();
    task.id = "b";
    assertThatThrownBy(() -> tasks.updateOne(task, task))
        .hasMessageContaining("an _id cannot be changed");
  }

  @Test
  void toObject_deeplyImmutableRecord_hasNoSnapshot() {
    record Place(String name) {}
    record Visit(String id, Instant at, Optional<Place> place, List<String> tags) {
      Visit {
        tags = List.copyOf(tags);
      }
    }
    Mapping<Visit> mapping = Mapping.of(Visit.class);
    Visit visit = new Visit("a", Instant.EPOCH, Optional.of(new Place("Rome")), List.of("x"));
    assertThat(ObjectSnapshot.newestOf(mapping.toObject(mapping.toDocument(visit)))).isEmpty();
  }

  @Test
  @Tag("long")
  void snapshot_objectIsCollected_releasesItsDocument() {
    WeakReference<Document> document = readAndDrop();
    await()
        .until(
            () -> {
              System.gc();
              Task _ = read();
              return document.get() == null;
            });
  }

  private WeakReference<Document> readAndDrop() {
    Document document = json("{'_id':'b'}");
    Task _ = tasks.mapping().toObject(document);
    return new WeakReference<>(document);
  }
}
