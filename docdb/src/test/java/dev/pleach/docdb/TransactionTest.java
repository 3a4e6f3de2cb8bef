package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests transactions on a single device. */
@Timeout(120)
class TransactionTest {
  private final Node node = Node.isolated();
  private final Database database = node.pleach().createDatabase();
  private final Collection stock = database.createCollection("stock");
  private final Collection orders = database.createCollection("orders");

  @AfterEach
  void close() {
    node.close();
  }

  private static Filter id(Object id) {
    return Filter.eq("_id", id);
  }

  private void placeOrder() {
    database.runInTransaction(
        tx -> {
          Filter enough = Filter.and(Filter.eq("_id", "spade"), Filter.gte("count", 1));
          if (tx.collection("stock").updateOne(enough, Update.inc("count", -1)).matchedCount()
              == 0) {
            throw new IllegalStateException("sold out");
          }
          tx.collection("orders").insertOne(Document.of("item", "spade"));
        });
  }

  @Test
  void transaction_writesInTwoCollections_isAtomic() {
    stock.insertOne(Document.of("_id", "spade").with("count", 1));

    placeOrder();
    assertThatThrownBy(this::placeOrder).hasMessage("sold out");
    assertThatThrownBy(
            () ->
                database.runInTransaction(
                    tx -> {
                      tx.collection("orders").deleteMany(Filter.all());
                      assertThat(orders.countDocuments())
                          .as("count outside the transaction")
                          .isOne();
                      tx.collection("stock").insertOne(Document.of("_id", "spade"));
                    }))
        .isInstanceOf(DuplicateIdException.class);

    Database reopened = node.restart().database(database.id());
    assertThat(reopened.collection("orders").countDocuments()).isOne();
    assertThat(reopened.collection("stock").countDocuments(Filter.eq("count", 0))).isOne();
  }

  /** Uses the same calls, made without a transaction in another collection, as the test oracle. */
  @Property(tries = 60)
  void transaction_randomCalls_matchSameCallsWithoutTransaction(@ForAll long seed) {
    try (Node local = Node.isolated()) {
      Database testDatabase = local.pleach().createDatabase();
      Collection plain = testDatabase.createCollection("plain");
      Collection other = testDatabase.createCollection("other");
      other.createIndex(Index.of(List.of("n")));
      assertThat(runRandomCalls(other, seed + 1)).isEqualTo(runRandomCalls(plain, seed + 1));
      List<Object> expected = runRandomCalls(plain, seed);

      testDatabase.runInTransaction(
          tx -> assertThat(runRandomCalls(tx.collection("other"), seed)).isEqualTo(expected));

      assertThat(other.find().toList()).isEqualTo(plain.find().toList());
    }
  }

  private static List<Object> runRandomCalls(Collection collection, long seed) {
    Random random = new Random(seed);
    List<Object> results = new ArrayList<>();
    for (int i = 0; i < 25; i++) {
      try {
        results.add(runCall(collection, random.nextInt(11), random.nextInt(5), random.nextInt(5)));
      } catch (DuplicateIdException | InvalidQueryException e) {
        results.add(e.getClass());
      }
    }
    return results;
  }

  private static Object runCall(Collection collection, int kind, int id, int n) {
    Document fresh = Document.of("_id", id).with("n", n).with("text", "hedge");
    return switch (kind) {
      case 0 -> collection.insertOne(fresh).insertedId();
      case 1 -> collection.insertMany(List.of(Document.of("_id", 5 + n), fresh)).insertedIds();
      case 2 ->
          collection.updateOne(id(id), Update.inc("n", 1), UpdateOptions.upsert()).modifiedCount();
      case 3 -> collection.updateMany(Filter.lt("n", n), Update.push("list", id)).matchedCount();
      case 4 -> collection.updateMany(Filter.gte("_id", id), Update.inc("text", 1)).matchedCount();
      case 5 ->
          collection.updateOne(id(id), Update.text("text", "hedge", "ledge" + n)).modifiedCount();
      case 6 -> collection.findOneAndDelete(Filter.gte("n", n), Sort.descending("n"));
      case 7 -> collection.replaceOne(id(id), fresh).modifiedCount();
      case 8 ->
          collection
              .find(Filter.gte("n", 1))
              .sort(Sort.descending("n"))
              .skip(n % 2)
              .limit(2)
              .toList();
      case 9 -> collection.countDocuments();
      default -> collection.findById(id);
    };
  }

  @Test
  void readModifyWrite_concurrentThreads_losesNoUpdate() {
    stock.insertOne(Document.of("_id", 1).with("n", 0));

    IntStream.range(0, 60)
        .parallel()
        .forEach(
            i -> {
              if (i % 2 == 0) {
                stock.updateOne(id(1), Update.inc("n", 1));
              } else {
                database.runInTransaction(TransactionTest::readAndAddOne);
              }
            });

    assertThat(stock.findById(1)).contains(Document.of("_id", 1).with("n", 60));
  }

  private static void readAndAddOne(Transaction tx) {
    Collection local = tx.collection("stock");
    long n = ((Value.Int) local.findById(1).orElseThrow().fields().get("n")).big().longValue();
    local.updateOne(id(1), Update.set("n", n + 1));
  }

  @Test
  @Tag("long")
  void queries_neverSeePartialTransaction() throws InterruptedException {
    stock.insertMany(IntStream.range(0, 600).mapToObj(i -> Document.of("_id", i, "n", 0)).toList());
    AtomicBoolean shouldStop = new AtomicBoolean();
    Thread writer =
        new Thread(
            () -> {
              while (!shouldStop.get()) {
                database.runInTransaction(
                    tx -> {
                      tx.collection("stock").updateOne(id(0), Update.inc("n", 1));
                      tx.collection("stock").updateOne(id(599), Update.inc("n", -1));
                    });
              }
            });
    writer.start();

    try {
      for (int i = 0; i < 30; i++) {
        assertThat(
                stock.find().toList().stream().mapToLong(one -> one.int64("n").orElseThrow()).sum())
            .isZero();
        Aggregation sum = stock.aggregate(Stage.group("none", Accumulator.sum("n", "n")));
        assertThat(sum.first().orElseThrow().int64("n")).hasValue(0);
      }
    } finally {
      shouldStop.set(true);
      writer.join();
    }
  }

  @Test
  void awaitPeers_resultOfWriteInsideTransaction_returnsFalse() {
    List<WriteResult> results = new ArrayList<>();
    database.runInTransaction(tx -> results.add(tx.collection("stock").insertOne(Document.EMPTY)));

    assertThat(database.awaitPeers(results.get(0), 1, Duration.ZERO)).isFalse();
  }

  private void updateOutsideTransaction(Update update) {
    stock.updateOneAsync(id(1), update, UpdateOptions.defaults()).toCompletableFuture().join();
  }

  /**
   * Returns how often a transaction function runs if the document changes once, after the function
   * has run and before the commit.
   */
  private int countRuns(Consumer<Collection> function, Update concurrentUpdate) {
    stock.replaceOne(id(1), Document.of("n", 0), UpdateOptions.upsert());
    AtomicInteger runs = new AtomicInteger();
    database.runInTransaction(
        tx -> {
          function.accept(tx.collection("stock"));
          if (runs.incrementAndGet() == 1) {
            updateOutsideTransaction(concurrentUpdate);
          }
        });
    return runs.get();
  }

  @Test
  void transaction_dataItReadHasChanged_isRetried() {
    Update addTen = Update.inc("n", 10);
    Update one = Update.inc("n", 1);

    assertThat(countRuns(local -> local.updateOne(id(1), one), addTen)).isOne();
    assertThat(stock.findById(1)).contains(Document.of("_id", 1).with("n", 11));
    assertThat(countRuns(local -> local.findById(1), addTen)).isEqualTo(2);
    assertThat(countRuns(local -> local.find().toList(), addTen)).isEqualTo(2);
    assertThat(countRuns(local -> local.findOneAndUpdate(id(1), one), addTen)).isEqualTo(2);
    assertThat(countRuns(local -> local.updateOne(Filter.eq("n", 0), one), addTen)).isEqualTo(2);
    assertThat(countRuns(local -> local.updateOne(id(1), Update.set("n", 0)), addTen)).isEqualTo(2);
    assertThat(stock.findById(1)).contains(Document.of("_id", 1).with("n", 0));
  }

  @Test
  void transaction_conflictsOnEveryAttempt_throwsAndWritesNothing() {
    stock.insertOne(Document.of("_id", 1).with("n", 0));

    assertThatThrownBy(
            () ->
                database.runInTransaction(
                    tx -> {
                      tx.collection("orders")
                          .insertOne(tx.collection("stock").findById(1).orElseThrow());
                      updateOutsideTransaction(Update.inc("n", 1));
                    }))
        .isInstanceOf(TransactionConflictException.class);

    assertThat(orders.countDocuments()).isZero();
  }

  @Test
  void transaction_operationThatCannotBeRolledBack_throws() {
    List<Collection> escapedCollections = new ArrayList<>();
    database.runInTransaction(
        tx -> {
          escapedCollections.add(tx.collection("stock"));
          assertThatThrownBy(() -> stock.insertOne(Document.EMPTY))
              .hasMessageContaining("transaction.collection");
          assertThatThrownBy(() -> database.runInTransaction(inner -> {}))
              .hasMessageContaining("do not start another");
          assertThatThrownBy(() -> escapedCollections.get(0).eraseById(1))
              .hasMessageContaining("erasing");
        });

    assertThatThrownBy(() -> escapedCollections.get(0).insertOne(Document.EMPTY))
        .hasMessageContaining("ended");
    assertThat(stock.countDocuments()).isZero();
  }

  @Test
  void schema_isEnforcedInsideTransaction() {
    stock.setSchema(Document.parse("{\"required\": [\"count\"]}"));

    assertThatThrownBy(
            () -> database.runInTransaction(tx -> tx.collection("stock").insertOne(Document.EMPTY)))
        .isInstanceOf(InvalidDocumentException.class);
    database.runInTransaction(tx -> tx.collection("stock").insertOne(Document.of("count", 1)));

    assertThat(stock.countDocuments()).isOne();
  }

  @Test
  void atomicBulkWrite_appliesAllWritesOrNone() {
    WriteModel insert = WriteModel.insertOne(Document.of("_id", 1));
    WriteModel update = WriteModel.updateOne(id(1), Update.inc("n", 1));

    assertThatThrownBy(
            () -> stock.bulkWrite(List.of(insert, update, insert), BulkWriteOptions.atomic()))
        .isInstanceOfSatisfying(
            BulkWriteException.class,
            e -> {
              assertThat(e.failures()).containsOnlyKeys(2);
              assertThat(e.result().insertedCount()).isZero();
            });
    assertThat(stock.countDocuments()).isZero();
    BulkWriteResult result = stock.bulkWrite(List.of(insert, update), BulkWriteOptions.atomic());

    assertThat(result.commits())
        .isEqualTo(stock.history(1).stream().map(Revision::commit).toList());
    assertThat(stock.findById(1)).contains(Document.of("_id", 1).with("n", 1));
  }

  @Test
  void bulkWriteAsync_nullWrite_failsStageWithoutThrowing() {
    List<WriteModel> writes = Collections.singletonList(null);

    assertThat(stock.bulkWriteAsync(writes, BulkWriteOptions.atomic())).isCompletedExceptionally();
  }

  @Test
  void transaction_unmodifiedDocumentNoLongerMatches_isRetried() {
    Consumer<Collection> guard = local -> local.updateOne(Filter.eq("n", 0), Update.set("n", 0));

    assertThat(countRuns(guard, Update.inc("n", 1))).isEqualTo(2);
    assertThat(countRuns(guard, Update.inc("other", 1))).isOne();
  }

  @Test
  void transaction_countedDocumentNoLongerMatches_isRetried() {
    Filter isZero = Filter.eq("n", 0);
    Update one = Update.inc("n", 1);

    assertThat(countRuns(local -> local.countDocuments(isZero), one)).isEqualTo(2);
    assertThat(countRuns(local -> local.find(isZero).limit(1).count(), one)).isEqualTo(2);
    assertThat(countRuns(Collection::countDocuments, one)).isOne();
  }

  private void insertOutsideTransaction() {
    stock.insertOneAsync(Document.of("_id", 1)).toCompletableFuture().join();
  }

  @Test
  void transaction_upsertedIdIsInsertedConcurrently_isRetried() {
    List<Boolean> hasInserted = new ArrayList<>();
    database.runInTransaction(
        tx -> {
          UpdateResult result =
              tx.collection("stock").updateOne(id(1), Update.inc("n", 1), UpdateOptions.upsert());
          hasInserted.add(result.upsertedId().isPresent());
          if (hasInserted.size() == 1) {
            insertOutsideTransaction();
          }
        });

    assertThat(hasInserted).containsExactly(true, false);
  }

  @Test
  void transaction_absentIdIsTakenBeforeInsert_isRetried() {
    database.runInTransaction(
        tx -> {
          if (tx.collection("stock").findById(1).isEmpty()) {
            insertOutsideTransaction();
            tx.collection("stock").insertOne(Document.of("_id", 1, "n", 1));
          }
        });

    assertThat(stock.findById(1)).contains(Document.of("_id", 1));
  }

  @Test
  void findById_decimalId_seesWritesOfTransaction() {
    database.runInTransaction(
        tx -> {
          tx.collection("stock").insertOne(Document.of("_id", 1));
          assertThat(tx.collection("stock").findById(BigDecimal.ONE)).isPresent();
        });
  }

  @Test
  void transaction_handledWriteFails_commitsOtherWrites() {
    Document taken = Document.of("_id", 1);
    stock.insertOne(taken);

    database.runInTransaction(
        tx -> {
          Collection local = tx.collection("stock");
          WriteModel insert = WriteModel.insertOne(taken);
          assertThatThrownBy(() -> local.insertOne(taken)).isInstanceOf(DuplicateIdException.class);
          assertThatThrownBy(() -> local.bulkWrite(List.of(insert, insert)))
              .isInstanceOf(BulkWriteException.class);
          tx.collection("orders").insertOne(Document.EMPTY);
        });

    assertThat(orders.countDocuments()).isOne();
  }

  @Test
  void transaction_countIsOutdatedInEveryRun_commits() {
    insertOutsideTransaction();

    database.runInTransaction(
        tx -> {
          long count = tx.collection("stock").countDocuments();
          tx.collection("orders").insertOne(Document.of("count", count));
          stock.deleteManyAsync(Filter.all()).toCompletableFuture().join();
          stock.insertOneAsync(Document.EMPTY).toCompletableFuture().join();
        });

    assertThat(orders.countDocuments()).isOne();
  }

  @Test
  void transaction_countIsOutdatedAfterManyOtherConflicts_isRetried() {
    stock.insertOne(Document.of("_id", 1, "n", 0));
    List<Long> counts = new ArrayList<>();

    database.runInTransaction(
        tx -> {
          counts.add(tx.collection("stock").countDocuments(Filter.lt("n", 15)));
          if (counts.size() < 15) {
            assertThat(tx.collection("stock").findById(1)).isPresent();
          }
          updateOutsideTransaction(Update.inc("n", 1));
        });

    assertThat(counts).endsWith(1L, 0L);
  }

  @Test
  void transaction_unmatchedDocumentIsInserted_isNotRetried() {
    WriteModel unmatched = WriteModel.deleteOne(Filter.and(id(1), Filter.eq("n", 7)));
    AtomicInteger runs = new AtomicInteger();

    database.runInTransaction(
        tx -> {
          tx.collection("stock").bulkWrite(List.of(unmatched, WriteModel.deleteOne(id(2))));
          if (runs.incrementAndGet() == 1) {
            insertOutsideTransaction();
          }
        });

    assertThat(runs).hasValue(1);
  }

  @Test
  void transaction_absentIdIsTakenBeforeBulkOrAsyncInsert_isRetried() {
    Document own = Document.of("_id", 1, "n", 1);
    List<Consumer<Collection>> inserts =
        List.of(
            local -> local.bulkWrite(List.of(WriteModel.insertOne(own))),
            local -> local.insertOneAsync(own).toCompletableFuture().join());
    for (Consumer<Collection> insert : inserts) {
      database.runInTransaction(
          tx -> {
            if (tx.collection("stock").findById(1).isEmpty()) {
              insertOutsideTransaction();
              insert.accept(tx.collection("stock"));
            }
          });

      assertThat(stock.findByIdAndDelete(1)).contains(Document.of("_id", 1));
    }
  }

  @Test
  void transaction_unmodifiedMatchIsDeletedInEveryRun_commits() {
    List<Consumer<Collection>> writes =
        List.of(
            local -> local.updateMany(Filter.all(), Update.unset("absent")),
            local -> local.updateOne(Filter.all(), Update.unset("absent")));
    insertOutsideTransaction();

    for (Consumer<Collection> write : writes) {
      database.runInTransaction(
          tx -> {
            write.accept(tx.collection("stock"));
            tx.collection("orders").insertOne(Document.EMPTY);
            stock.deleteManyAsync(Filter.all()).toCompletableFuture().join();
            stock.insertOneAsync(Document.EMPTY).toCompletableFuture().join();
          });
    }

    assertThat(orders.countDocuments()).isEqualTo(2);
  }

  @Test
  void transaction_unmodifiedMatchIsOutdatedAfterManyWriteConflicts_isRetried() {
    stock.insertOne(Document.of("_id", 1, "n", 0));
    List<Long> matched = new ArrayList<>();

    database.runInTransaction(
        tx -> {
          Collection local = tx.collection("stock");
          if (matched.size() < 14) {
            local.updateOne(Filter.eq("n", matched.size()), Update.inc("other", 1));
          }
          matched.add(local.updateMany(Filter.lt("n", 15), Update.unset("absent")).matchedCount());
          updateOutsideTransaction(Update.inc("n", 1));
        });

    assertThat(matched).endsWith(1L, 0L);
  }
}
