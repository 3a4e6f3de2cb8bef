package dev.pleach.docdb.internal.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WatchStart;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.StoredMarks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the documents that are visible on a peer that has received only part of a transaction. */
@Timeout(120)
@Tag("long")
class TransactionPeersTest {
  /** The number of documents, which is more than a peer receives in one batch. */
  private static final int COUNT = 400;

  private final InMemNetwork network = InMemNetwork.create();
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);
  private Database aliceDatabase;

  @AfterEach
  void close() {
    alice.close();
    bob.close();
  }

  private Collection bobCollection(String name) {
    return bob.database(aliceDatabase.id()).collection(name);
  }

  private void commitWhileDisconnected(boolean isPrivate) {
    aliceDatabase =
        isPrivate
            ? ApiBridge.createPrivateDatabase(alice.pleach(), "alice")
            : ApiBridge.createDatabase(alice.pleach());
    aliceDatabase
        .createCollection("old")
        .insertMany(IntStream.range(0, COUNT).mapToObj(i -> Document.of("_id", i)).toList());
    aliceDatabase.createCollection("new").insertOne(Document.of("_id", "moved").with("count", 0));
    Database joined =
        bob.pleach()
            .join(
                isPrivate
                    ? aliceDatabase.members().invite(InviteTerms.of(Role.WRITE))
                    : aliceDatabase.invite());
    Duration timeout = Duration.ofMinutes(1);
    await().until(() -> joined.awaitCollection("old", timeout).countDocuments() == COUNT);
    await().until(() -> joined.awaitCollection("new", timeout).countDocuments() == 1);
    network.cut(alice.peerId(), bob.peerId());
    aliceDatabase.runInTransaction(
        tx -> {
          tx.collection("old").deleteMany(Filter.all());
          for (int i = 0; i < COUNT; i++) {
            tx.collection("new").insertOne(Document.of("_id", i));
          }
          tx.collection("new").updateOne(Filter.eq("_id", "moved"), Update.inc("count", 1));
          tx.collection("new").updateOne(Filter.eq("_id", "moved"), Update.inc("count", 1));
        });
  }

  /**
   * Delivers part of the transaction. Bob's store fails after the first batch, as in a power
   * failure, and Bob restarts without a network connection.
   */
  private void deliverPartOfTransaction() {
    CompletableFuture<Boolean> firstBatchStored = new CompletableFuture<>();
    bob.beforeEachCommit(
        batch -> {
          if (firstBatchStored.isDone()) {
            throw new StoreException("simulated power failure");
          }
          long documents = StoredMarks.changedDocuments(batch);
          if (documents > 0 && documents < 2 * COUNT) {
            firstBatchStored.complete(true);
          }
        });
    reconnect();
    firstBatchStored.join();
    network.cut(alice.peerId(), bob.peerId());
    assertThat(documentCountsAtBob()).containsExactly((long) COUNT, 1L);
    bob.pleach().close();
    bob.beforeEachCommit(batch -> {});
    bob.restart();
    assertThat(countDocumentsAwaitingTransaction()).isPositive();
  }

  private void reconnect() {
    network.mend(alice.peerId(), bob.peerId());
    bob.pleach().replica().connect(alice.pleach().replica().listenAddresses().get(0));
  }

  private List<Long> documentCountsAtBob() {
    return List.of(bobCollection("old").countDocuments(), bobCollection("new").countDocuments());
  }

  private int countDocumentsAwaitingTransaction() {
    AtomicInteger count = new AtomicInteger();
    bob.store().states().forEach("held/", (name, value) -> count.incrementAndGet());
    return count.get();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partialTransaction_isInvisibleUntilComplete(boolean isPrivate) {
    commitWhileDisconnected(isPrivate);
    deliverPartOfTransaction();
    bobCollection("new").createIndex(Index.of(List.of("count")));
    assertThat(documentCountsAtBob()).containsExactly((long) COUNT, 1L);
    assertThat(bobCollection("new").countDocuments(Filter.eq("count", Value.NULL))).isZero();
    Eventually.RecordingListener deleted = new Eventually.RecordingListener();
    Eventually.RecordingListener added = new Eventually.RecordingListener();
    CompletableFuture<List<Long>> atFirstEvent = new CompletableFuture<>();
    for (String name : List.of("old", "new")) {
      bobCollection(name).watch(event -> atFirstEvent.complete(documentCountsAtBob()));
    }
    bobCollection("old").watch(deleted);
    bobCollection("new").watch(Filter.eq("count", 2), WatchStart.NOW, added);

    reconnect();

    assertThat(atFirstEvent.join()).containsExactly(0L, COUNT + 1L);
    assertThat(Stream.generate(deleted::next).limit(COUNT).map(ChangeEvent::id))
        .doesNotHaveDuplicates();
    assertThat(added.next().id()).isEqualTo(Value.of("moved"));
    assertThat(bobCollection("new").countDocuments(Filter.eq("count", Value.NULL)))
        .isEqualTo(COUNT);
    assertThat(countDocumentsAwaitingTransaction()).isZero();
  }

  @Test
  void partialTransaction_neverCompleted_becomesVisibleAfterOneDay() {
    commitWhileDisconnected(false);
    deliverPartOfTransaction();

    bob.restartWithClockAheadBy(Duration.ofHours(23));
    assertThat(documentCountsAtBob()).containsExactly((long) COUNT, 1L);
    bob.restartWithClockAheadBy(Duration.ofHours(25));

    assertThat(documentCountsAtBob()).isNotEqualTo(List.of((long) COUNT, 1L));
    assertThat(countDocumentsAwaitingTransaction()).isZero();
  }

  @Test
  @Tag("long")
  void partialTransaction_documentsWrittenLocally_mergeWithTheTransaction() {
    commitWhileDisconnected(false);
    deliverPartOfTransaction();

    bobCollection("old").updateMany(Filter.all(), Update.set("seen", true));
    for (int i = 0; i < COUNT; i++) {
      bobCollection("new")
          .updateOne(Filter.eq("_id", i), Update.set("seen", true), UpdateOptions.upsert());
    }
    reconnect();

    Eventually.contains(bobCollection("new"), Document.of("_id", "moved").with("count", 2));
    for (String name : List.of("old", "new")) {
      await()
          .until(
              () ->
                  aliceDatabase
                      .collection(name)
                      .find()
                      .toList()
                      .equals(bobCollection(name).find().toList()));
    }
    assertThat(bobCollection("new").countDocuments(Filter.eq("seen", true))).isEqualTo(COUNT);
  }

  @Test
  void transaction_deviceSyncsOneCollection_doesNotWaitForOtherCollection() {
    commitWhileDisconnected(false);
    bob.database(aliceDatabase.id()).evictCollection("old");

    reconnect();

    await().until(() -> bobCollection("new").countDocuments() == COUNT + 1);
  }

  @Test
  @Tag("long")
  void transaction_someDocumentsErased_doesNotWaitForErasedDocuments() {
    commitWhileDisconnected(false);
    aliceDatabase.collection("new").eraseByIds(List.of(0, COUNT / 2));

    reconnect();

    await().until(() -> bobCollection("new").countDocuments() == COUNT - 1);
    await().until(() -> bobCollection("old").countDocuments() == 0);
  }
}
