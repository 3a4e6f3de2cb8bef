package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.port.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the events that end or override a snapshot. A dropped index stands for the memory limit.
 */
@Tag("long")
class ExpiredSnapshotTest {
  private static final Index BY_RANK = Index.ascending("rank");
  private static final Index BY_KIND = Index.ascending("kind");

  private final Node node = Node.isolated();
  private final Collection items = node.pleach().publicDatabase("shop").createCollection("items");
  private final Find byRank = items.find().sort(Sort.ascending("rank"));

  /** The ids have two types, and both indexes list the ids in ascending order. */
  private final List<Value> ids =
      IntStream.range(0, 300)
          .<Value>mapToObj(i -> i < 200 ? Value.of(i) : Value.of("id" + i))
          .toList();

  @BeforeEach
  void fill() {
    items.insertMany(
        ids.stream()
            .map(id -> Document.of("_id", id, "kind", 1, "rank", ids.indexOf(id)))
            .toList());
    items.createIndex(BY_RANK);
    items.createIndex(BY_KIND);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void stream_returnedDocumentsMoveAhead_returnsEachOnce() {
    assertThat(
            idsOf(
                byRank.stream(),
                () -> {
                  items.updateMany(Filter.lt("_id", 5), Update.inc("rank", 150));
                  items.dropIndex(BY_RANK);
                }))
        .isEqualTo(ids);
  }

  @Test
  void stream_inIdOrderWithLimit_continuesAfterTheLastId() {
    Find find = items.find(Filter.eq("kind", 1)).limit(250);
    assertThat(find.explain().index()).contains(BY_KIND);

    assertThat(
            idsOf(
                find.stream(),
                () -> {
                  items.insertOne(Document.of("_id", -1, "kind", 1));
                  items.dropIndex(BY_KIND);
                }))
        .isEqualTo(ids.subList(0, 250));
  }

  @Test
  void stream_unreadDocumentMovesBehind_returnsTheDocumentLate() {
    List<Value> expected = new ArrayList<>(ids.subList(0, 299));
    List<Value> found =
        idsOf(
            byRank.stream(),
            () -> {
              items.updateOne(Filter.eq("rank", 299), Update.set("rank", -1));
              items.dropIndex(BY_RANK);
            });

    assertThat(found).containsExactlyInAnyOrderElementsOf(ids);
    found.remove(ids.get(299));
    assertThat(found).as("order of the unchanged documents").isEqualTo(expected);
  }

  @Test
  void stream_afterRestartWithLargeDocument_keepsItsSnapshot() {
    items.updateOne(Filter.eq("rank", 299), Update.set("padding", new byte[70_000]));
    Collection reopened = node.restart().pleach().publicDatabase("shop").collection("items");

    Stream<Document> stream = reopened.find(Filter.gte("_id", "")).stream();
    CompletableFuture.runAsync(() -> reopened.deleteOne(Filter.eq("_id", "id299"))).join();

    assertThat(idsOf(stream, () -> {})).isEqualTo(ids.subList(200, 300));
  }

  @Test
  void toList_indexIsDroppedBetweenPages_returnsAll() {
    assertThat(byRank.explain().index()).contains(BY_RANK);
    Thread caller = Thread.currentThread();
    AtomicInteger scans = new AtomicInteger();
    node.beforeEachScan(
        () -> {
          if (Thread.currentThread().equals(caller) && scans.incrementAndGet() == 2) {
            items.dropIndex(BY_RANK);
          }
        });

    assertThat(idsOf(byRank.toList().stream(), () -> {})).isEqualTo(ids);
    assertThat(scans).hasValueGreaterThan(2);
  }

  @Test
  void stream_inDescendingIdOrder_ignoresANewerId() {
    Find find = items.find(Filter.eq("kind", 1)).sort(Sort.descending("_id"));
    List<Value> found =
        idsOf(
            find.stream(),
            () -> {
              items.insertOne(Document.of("_id", "z", "kind", 1));
              items.dropIndex(BY_KIND);
            });

    Collections.reverse(found);
    assertThat(found).isEqualTo(ids);
  }

  @Test
  void stream_documentIsErased_omitsTheDocument() {
    assertThat(
            idsOf(
                byRank.stream(),
                () -> CompletableFuture.runAsync(() -> items.eraseById("id299")).join()))
        .isEqualTo(ids.subList(0, 299));
  }

  @Test
  void stream_consumerWrites_returnsTheLatestStates() {
    Stream<Document> stream = byRank.stream();
    items.updateOne(Filter.eq("rank", 299), Update.set("kind", 2));

    assertThat(stream.toList()).isEqualTo(byRank.toList());
  }

  @Test
  void stream_consumerDeletesALaterResult_stillReachesItsLimit() {
    assertThat(idsOf(byRank.limit(20).stream(), () -> items.deleteOne(Filter.eq("_id", 15))))
        .hasSize(20)
        .endsWith(Value.of(20));
  }

  @Test
  void stream_inATransaction_returnsItsLaterWrites() {
    node.pleach()
        .publicDatabase("shop")
        .runInTransaction(
            transaction -> {
              Collection within = transaction.collection("items");
              Stream<Document> stream = within.find().stream();
              within.updateOne(Filter.eq("_id", 5), Update.set("kind", 2));

              assertThat(stream.toList()).isEqualTo(within.find().toList());
            });
  }

  @Test
  void stream_transactionDeletesALaterResult_stillReachesItsLimit() {
    node.pleach()
        .publicDatabase("shop")
        .runInTransaction(
            transaction -> {
              Collection within = transaction.collection("items");
              within.updateOne(Filter.eq("_id", 5), Update.set("kind", 2));

              assertThat(
                      idsOf(
                          within.find().limit(20).stream(),
                          () -> within.deleteMany(Filter.in("_id", 15, 16, 17))))
                  .hasSize(20)
                  .endsWith(Value.of(22));
            });
  }

  @Test
  void toList_afterAFailedWriteOfALargeDocument_returnsTheStoredStates() {
    items.updateOne(Filter.eq("_id", 0), Update.set("padding", new byte[70_000]));
    node.beforeEachCommit(
        batch -> {
          throw new StoreException("the disk is full");
        });
    assertThatThrownBy(() -> items.updateOne(Filter.eq("_id", 0), Update.set("rank", 999)))
        .isInstanceOf(StoreException.class);

    assertThat(idsOf(byRank.toList().stream(), () -> {})).isEqualTo(ids);
    node.beforeEachCommit(batch -> {});
  }

  private static List<Value> idsOf(Stream<Document> documents, Runnable afterTenth) {
    List<Value> found = new ArrayList<>();
    documents.forEach(
        document -> {
          found.add(document.id().orElseThrow());
          if (found.size() == 10) {
            afterTenth.run();
          }
        });
    return found;
  }
}
