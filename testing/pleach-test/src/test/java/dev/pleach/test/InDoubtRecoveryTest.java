package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WatchStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what an application sees after its store has written a batch and then thrown. */
class InDoubtRecoveryTest {
  private static final Index BY_STATE = Index.ascending("state");

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice device = network.device("ann");
  private final Database shop = device.pleach().publicDatabase("shop");
  private final Collection orders = shop.createCollection("orders");
  private final List<Object> events = new ArrayList<>();

  @BeforeEach
  void insertOrder() {
    orders.insertOne(Document.of("_id", 0, "state", "open"));
  }

  @AfterEach
  void close() {
    network.close();
  }

  private void failAfterWriting(Runnable write) {
    network.settle();
    NetworkInspector.failAfterNextWrite(device);
    assertThatThrownBy(write::run).matches(NetworkInspector::isInDoubtCommit);
  }

  private void awaitRecovery() {
    network.pass(Duration.ofMinutes(1));
  }

  @Test
  void update_inDoubt_reachesWatchesAndLiveQueries() {
    List<List<Document>> results = new ArrayList<>();
    orders.watch(events::add);
    orders.find().watch((documents, changes) -> results.add(documents));

    failAfterWriting(() -> orders.updateOne(Filter.eq("_id", 0), Update.set("state", "paid")));
    awaitRecovery();

    assertThat(events).hasSize(1);
    assertThat(results).last().isEqualTo(List.of(Document.of("_id", 0, "state", "paid")));
  }

  @Test
  void watch_startedWhileAnInsertIsInDoubt_reportsEachDocumentOnce() {
    failAfterWriting(() -> orders.insertOne(Document.of("_id", 1)));

    orders.watch(Filter.all(), WatchStart.EXISTING, events::add);
    awaitRecovery();

    assertThat(events).hasSize(2);
  }

  @Test
  void collectionFromPeer_inDoubt_isSynced() {
    Database other = network.device("bob").pleach().join(shop.invite());
    network.settle();
    NetworkInspector.failAfterNextWrite(device);
    Collection stock = other.createCollection("stock");
    awaitRecovery();

    var write = stock.insertOne(Document.of("_id", 1));

    assertThat(NetworkInspector.cancelFailureAfterWrite(device)).isFalse();
    assertThat(other.awaitPeers(write, 1, Duration.ofMinutes(1))).isTrue();
  }

  @Test
  void createIndex_inDoubt_becomesReady() {
    failAfterWriting(() -> orders.createIndex(BY_STATE));
    orders.updateOne(Filter.eq("_id", 0), Update.set("state", "paid"));
    awaitRecovery();

    assertThat(orders.indexes()).singleElement().matches(IndexStatus::isReady);
    assertThat(orders.countDocuments(Filter.eq("state", "paid"))).isEqualTo(1);
  }

  @Test
  void dropIndex_inDoubt_deletesAllRows() {
    List<Integer> states = IntStream.range(0, 50).boxed().toList();
    int count = 30; // Deleting the rows of these documents needs several batches.
    IntStream.rangeClosed(1, count)
        .forEach(id -> orders.insertOne(Document.of("_id", id, "state", states)));
    orders.createIndex(BY_STATE);
    List<Object> deleted = new ArrayList<>();
    NetworkInspector.onCommit(
        network,
        (disk, batch) ->
            batch.indexRows().stream().filter(row -> row.value().isEmpty()).forEach(deleted::add));

    failAfterWriting(() -> orders.dropIndex(BY_STATE));
    awaitRecovery();

    assertThat(deleted.size()).isGreaterThan(count * states.size());
  }
}
