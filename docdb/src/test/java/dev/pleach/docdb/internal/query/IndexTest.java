package dev.pleach.docdb.internal.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FastForwardScheduler;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests creating, using, updating and dropping the indexes of a collection. */
@Tag("long")
class IndexTest {
  private static final List<String> CITIES = List.of("Graz", "Linz", "Wien");

  private Node node;
  private Collection people;

  @BeforeEach
  void open() {
    node = Node.isolated();
    people = ApiBridge.createDatabase(node.pleach()).createCollection("people");
    List<Document> all = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      all.add(Document.of("_id", i).with("city", CITIES.get(i % 3)).with("age", i / 3));
    }
    people.insertMany(all);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void reopen() {
    Database database = node.pleach().databases().get(0);
    node.restart();
    people = node.database(database.id()).collection("people");
  }

  @Test
  void explain_describesTheQueryPlan() {
    people.createIndex(Index.ascending("city").then("age"));
    Find find = people.find(Filter.eq("city", "Wien")).sort(Sort.descending("age")).limit(10);
    System.out.println(find.explain()); // reads part of the index on city, age, in order
    assertThat(find.explain()).hasToString("reads part of the index on city, age, in order");
    assertThat(find.toList())
        .extracting(found -> found.int64("age").orElseThrow())
        .startsWith(99L, 98L)
        .hasSize(10);
    assertThat(people.find().explain()).hasToString("reads all of the documents, in order");
  }

  @Test
  void createIndex_readsBlocksOnlyForDocumentsTooLargeForARow() {
    people.insertOne(
        Document.of("_id", "long").with("city", "Wien").with("cv", "x".repeat(70_000)));
    reopen();
    int before = node.blockReadCount();

    people.createIndex(Index.ascending("city"));

    assertThat(node.blockReadCount() - before).isLessThan(30);
    assertThat(people.find(Filter.eq("city", "Wien")).toList()).hasSize(101);
  }

  @Test
  void createIndex_survivesARestartUntilTheIndexIsDropped() {
    Index byAge = Index.ascending("age");
    people.createIndex(byAge);
    people.createIndex(byAge);
    people.insertOne(Document.of("_id", "last").with("age", 300));
    reopen();
    people.createIndex(byAge); // waits until the index is ready again
    assertThat(people.indexes()).extracting(IndexStatus::index).containsExactly(byAge);
    assertThat(people.indexes()).allMatch(IndexStatus::isReady);
    Find oldest = people.find(Filter.gte("age", 99)).sort(Sort.descending("age"));
    assertThat(oldest.explain().index()).contains(byAge);
    assertThat(oldest.toList()).hasSize(4);
    assertThat(people.dropIndex(byAge)).isTrue();
    assertThat(people.dropIndex(byAge)).isFalse();
    assertThat(oldest.explain().index()).isEmpty();
    assertThat(oldest.toList()).hasSize(4);
    reopen();
    assertThat(people.indexes()).isEmpty();
  }

  private static int countViewRows(Store store) {
    AtomicInteger rows = new AtomicInteger();
    store
        .indexes()
        .scan("view", new byte[0], new byte[0], (key, value) -> rows.incrementAndGet() > 0);
    return rows.get();
  }

  /** Copies each commit to a snapshot until the snapshot has more view rows than a limit. */
  private record SnapshottingStore(Store inner, Store snapshot, int rowsMax)
      implements ForwardingStore {
    @Override
    public CommitResult commit(Batch batch) {
      if (countViewRows(snapshot) <= rowsMax) {
        var unused = snapshot.commit(batch);
      }
      return inner.commit(batch);
    }
  }

  /**
   * The build may or may not finish before the database is closed. The snapshot ends at about half
   * of the index or earlier, so the snapshot always contains an unfinished build.
   */
  @Test
  void unfinishedIndexBuild_resumesAfterARestartWithoutAnyQuery() {
    int documents = 3_000;
    KeyStore keys = InMemKeyStore.create();
    SnapshottingStore store =
        new SnapshottingStore(InMemStore.create(), InMemStore.create(), documents + documents / 2);
    try (FastForwardScheduler scheduler = new FastForwardScheduler();
        Pleach before =
            Pleach.open(PleachOptions.builder(store, keys).scheduler(scheduler).build())) {
      Collection many = ApiBridge.createDatabase(before).createCollection("many");
      many.insertMany(
          IntStream.range(0, documents).mapToObj(i -> Document.of("_id", i, "n", i)).toList());
      // This call runs on the engine thread, so the index definition is queued before the build can
      // make progress.
      var unused =
          CompletableFuture.supplyAsync(
                  () -> many.createIndexAsync(Index.ascending("n")), scheduler::run)
              .join();
    }
    assertThat(countViewRows(store.snapshot())).isLessThan(2 * documents);

    for (Store reopened : List.of(store.snapshot(), store.inner())) {
      try (Pleach after = Pleach.open(PleachOptions.builder(reopened, keys).build())) {
        await("the index is complete").until(() -> countViewRows(reopened) >= 2 * documents);
      }
    }
  }

  @Test
  void index_reflectsUpdatesAndDeletes() {
    people.createIndex(Index.ascending("age"));
    people.updateOne(Filter.eq("_id", 7), Update.set("age", 1_000));
    people.deleteOne(Filter.eq("_id", 8));
    people.updateOne(Filter.eq("_id", 9), Update.unset("age"));
    assertThat(people.find(Filter.eq("age", 2)).toList()).extracting(Document::id).hasSize(1);
    assertThat(people.find(Filter.eq("age", 1_000)).toList()).hasSize(1);
    assertThat(people.find(Filter.eq("age", Document.of("a", 1))).toList()).isEmpty();
    assertThat(people.countDocuments(Filter.exists("age", false))).isEqualTo(1);
  }

  @Test
  void evictCollection_deletesItsIndexes() {
    people.createIndex(Index.ascending("age"));
    Database database = node.pleach().databases().get(0);
    database.evictCollection("people", UnsentChanges.DISCARD);
    Collection recreated = database.createCollection("people");
    assertThat(recreated.indexes()).isEmpty();
    recreated.createIndex(Index.ascending("age"));
    assertThat(recreated.find(Filter.gte("age", 0)).count()).isZero();
  }

  @Test
  void indexDefinition_invalidFields_throws() {
    assertThatThrownBy(() -> Index.ascending("_id")).hasMessageContaining("leave it out");
    assertThatThrownBy(() -> Index.ascending("a").then("a")).hasMessageContaining("once");
    assertThatThrownBy(() -> Index.of(List.of())).hasMessageContaining("city");
    assertThatThrownBy(() -> Index.ascending("$a")).isInstanceOf(InvalidQueryException.class);
  }
}
