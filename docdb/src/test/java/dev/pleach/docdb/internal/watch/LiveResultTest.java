package dev.pleach.docdb.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.RecordingResultListener;
import dev.pleach.docdb.ResultChange;
import dev.pleach.docdb.ResultListener;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests when a watched query calls its listener, and when the query must run again to refill its
 * result.
 */
@Timeout(120)
class LiveResultTest {
  private final Node node = Node.isolated();
  private final Database database = ApiBridge.createDatabase(node.pleach());
  private final Collection defects = database.createCollection("defects");
  private final RecordingResultListener screen = new RecordingResultListener();

  @AfterEach
  void close() {
    node.close();
  }

  private void insert(int count) {
    defects.insertMany(
        IntStream.range(0, count).mapToObj(i -> Document.of("_id", i, "cost", i)).toList());
  }

  private static List<String> describeChanges(RecordingResultListener.Call call) {
    return call.changes().stream()
        .map(one -> one.kind() + " " + one.from() + " " + one.to())
        .toList();
  }

  @Test
  void watch_emptyResult_reportsEmptyListThenEachChange() {
    Find dearest = defects.find().sort(Sort.descending("cost")).limit(20);
    Watch watch = dearest.watch((documents, changes) -> screen.changed(documents, changes));
    assertThat(screen.nextCall().documents()).isEmpty();
    insert(3);
    assertThat(describeChanges(screen.nextCall()))
        .containsExactly("INSERTED -1 0", "INSERTED -1 1", "INSERTED -1 2");
    defects.updateOne(Filter.eq("_id", 2), Update.set("cost", -1));
    assertThat(describeChanges(screen.nextCall())).containsExactly("MOVED 0 2", "UPDATED 2 2");
    defects.deleteOne(Filter.eq("_id", 0));
    assertThat(describeChanges(screen.nextCall())).containsExactly("REMOVED 1 -1");
    watch.close();
  }

  @Test
  void watch_transaction_isReportedInOneCall() {
    insert(50);
    defects.find().watch(screen);
    screen.nextCall();
    database.runInTransaction(
        tx -> {
          for (int i = 0; i < 50; i++) {
            tx.collection("defects").updateOne(Filter.eq("_id", i), Update.inc("cost", 1));
          }
          assertThatThrownBy(() -> tx.collection("defects").find().watch(screen))
              .isInstanceOf(IllegalStateException.class);
        });
    assertThat(screen.nextCall().changes()).hasSize(50);
  }

  @Test
  void watch_listenerBlocksThenThrows_receivesCommitsInOneCall() {
    CompletableFuture<Boolean> listenerReleased = new CompletableFuture<>();
    defects
        .find()
        .watch(
            (documents, changes) -> {
              screen.changed(documents, changes);
              listenerReleased.join();
              if (documents.isEmpty()) {
                throw new IllegalStateException("simulated listener failure");
              }
            });
    screen.nextCall();
    IntStream.range(0, 20).forEach(i -> defects.insertOne(Document.of("_id", i)));
    listenerReleased.complete(true);
    assertThat(screen.nextCall().documents()).hasSize(20);
  }

  @Test
  void window_documentsRemoved_needsRefillOnlyAfterSpareRowsAreUsed() {
    insert(100);
    ResultWindow window = new ResultWindow(any -> true, Sort.BY_ID, 0, 5, document -> document);
    List<Document> found = defects.find().limit(window.capacity()).toList();
    window.fill(found, false, Map.of());
    for (int i = 0; i <= 32; i++) {
      assertThat(window.needsRefill()).isFalse();
      window.apply(Map.of(found.get(i).id().orElseThrow(), Optional.empty()));
    }
    assertThat(window.needsRefill()).isTrue();
  }

  @Test
  void watch_moreRemovalsThanSpareRows_refillsResult() {
    insert(100);
    Find first = defects.find().limit(5);
    first.watch(screen);
    screen.nextCall();
    defects.deleteMany(Filter.lt("cost", 80));
    assertThat(screen.nextCall().documents()).hasSize(5).isEqualTo(first.toList());
  }

  @Test
  void watch_closed_isNotCalled() {
    List<Document> received = new CopyOnWriteArrayList<>();
    defects.find().watch((documents, changes) -> received.addAll(documents)).close();
    defects.find().watch(screen);
    insert(1);
    screen.awaitResult(defects.find().toList());
    assertThat(received).isEmpty();
  }

  @Test
  void watch_collectionErased_reportsEmptyResultThenFailure() {
    defects.insertOne(Document.of("_id", 1));
    BlockingQueue<Object> callbacks = new LinkedBlockingQueue<>();
    defects
        .find()
        .watch(
            new ResultListener() {
              @Override
              public void changed(List<Document> documents, List<ResultChange> changes) {
                callbacks.add(documents.size());
              }

              @Override
              public void failed(RuntimeException failure) {
                callbacks.add(failure.getClass());
              }
            });
    assertThat(next(callbacks)).isEqualTo(1);

    database.eraseCollection("defects");

    assertThat(List.of(next(callbacks), next(callbacks)))
        .containsExactly(0, UnknownCollectionException.class);
  }

  private static Object next(BlockingQueue<Object> callbacks) {
    try {
      return callbacks.poll(1, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void watch_listenerThrowsError_deliversLaterResults() throws InterruptedException {
    try (Node own = Node.isolated()) {
      Collection items = ApiBridge.createDatabase(own.pleach()).createCollection("items");
      BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
      items
          .find()
          .watch(
              (documents, changes) -> {
                sizes.add(documents.size());
                if (documents.isEmpty()) {
                  throw new AssertionError("the listener fails on purpose");
                }
              });
      assertThat(sizes.take()).isZero();

      items.insertOne(Document.EMPTY);

      assertThat(sizes.poll(20, TimeUnit.SECONDS)).isOne();
    }
  }
}
