package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests transactions on a single device. */
@Timeout(120)
class TransactionTest {
  private final Node node = Node.alone();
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

  private void order() {
    database.commit(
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
  void writesInTwoCollections_areAllThereOrNone() {
    stock.insertOne(Document.of("_id", "spade").with("count", 1));

    order();
    assertThatThrownBy(this::order).hasMessage("sold out");
    assertThatThrownBy(
            () ->
                database.commit(
                    tx -> {
                      tx.collection("orders").deleteMany(Filter.all());
                      assertThat(orders.countDocuments())
                          .as("count outside the transaction")
                          .isOne();
                      tx.collection("stock").insertOne(Document.of("_id", "spade"));
                    }))
        .isInstanceOf(DuplicateIdException.class);

    Database again = node.restart().database(database.id());
    assertThat(again.collection("orders").countDocuments()).isOne();
    assertThat(again.collection("stock").countDocuments(Filter.eq("count", 0))).isOne();
  }

  /** Uses the same calls, made without a transaction in another collection, as the test oracle. */
  @Property(tries = 60)
  void calls_seeAndLeaveWhatTheyWouldOneByOne(@ForAll long seed) {
    try (Node own = Node.alone()) {
      Database both = own.pleach().createDatabase();
      Collection plain = both.createCollection("plain");
      Collection other = both.createCollection("other");
      other.createIndex(Index.of(List.of("n")));
      assertThat(calls(other, seed + 1)).isEqualTo(calls(plain, seed + 1));
      List<Object> expected = calls(plain, seed);

      both.commit(tx -> assertThat(calls(tx.collection("other"), seed)).isEqualTo(expected));

      assertThat(other.find().toList()).isEqualTo(plain.find().toList());
    }
  }

  private static List<Object> calls(Collection on, long seed) {
    Random random = new Random(seed);
    List<Object> answers = new ArrayList<>();
    for (int i = 0; i < 25; i++) {
      try {
        answers.add(call(on, random.nextInt(11), random.nextInt(5), random.nextInt(5)));
      } catch (DuplicateIdException | InvalidQueryException e) {
        answers.add(e.getClass());
      }
    }
    return answers;
  }

  private static Object call(Collection on, int kind, int id, int n) {
    Document fresh = Document.of("_id", id).with("n", n).with("text", "hedge");
    return switch (kind) {
      case 0 -> on.insertOne(fresh).insertedId();
      case 1 -> on.insertMany(List.of(Document.of("_id", 5 + n), fresh)).insertedIds();
      case 2 -> on.updateOne(id(id), Update.inc("n", 1), UpdateOptions.upsert()).modifiedCount();
      case 3 -> on.updateMany(Filter.lt("n", n), Update.push("list", id)).matchedCount();
      case 4 -> on.updateMany(Filter.gte("_id", id), Update.inc("text", 1)).matchedCount();
      case 5 -> on.updateOne(id(id), Update.text("text", "hedge", "ledge" + n)).modifiedCount();
      case 6 -> on.findOneAndDelete(Filter.gte("n", n), Sort.descending("n"));
      case 7 -> on.replaceOne(id(id), fresh).modifiedCount();
      case 8 ->
          on.find(Filter.gte("n", 1)).sort(Sort.descending("n")).skip(n % 2).limit(2).toList();
      case 9 -> on.countDocuments();
      default -> on.findById(id);
    };
  }

  @Test
  void readingAndWriting_losesNoWriteOfOtherThreads() {
    stock.insertOne(Document.of("_id", 1).with("n", 0));

    IntStream.range(0, 60)
        .parallel()
        .forEach(
            i -> {
              if (i % 2 == 0) {
                stock.updateOne(id(1), Update.inc("n", 1));
              } else {
                database.commit(TransactionTest::readAndAddOne);
              }
            });

    assertThat(stock.findById(1)).contains(Document.of("_id", 1).with("n", 60));
  }

  private static void readAndAddOne(Transaction tx) {
    Collection own = tx.collection("stock");
    long n = ((Value.Int) own.findById(1).orElseThrow().fields().get("n")).big().longValue();
    own.updateOne(id(1), Update.set("n", n + 1));
  }

  @Test
  void queries_seeNoTransactionInPart() throws InterruptedException {
    stock.insertMany(IntStream.range(0, 600).mapToObj(i -> Document.of("_id", i, "n", 0)).toList());
    AtomicBoolean isOver = new AtomicBoolean();
    Thread writer =
        new Thread(
            () -> {
              while (!isOver.get()) {
                database.commit(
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
      isOver.set(true);
      writer.join();
    }
  }

  @Test
  void resultOfACallWithin_isNeverSaidToBeSafe() {
    List<WriteResult> results = new ArrayList<>();
    database.commit(tx -> results.add(tx.collection("stock").insertOne(Document.EMPTY)));

    assertThat(database.awaitPeers(results.get(0), 1, Duration.ZERO)).isFalse();
  }

  private void beside(Update update) {
    stock.updateOneAsync(id(1), update, UpdateOptions.defaults()).toCompletableFuture().join();
  }

  /**
   * Returns how often a transaction function runs if the document changes once, after the function
   * has run and before the commit.
   */
  private int runs(Consumer<Collection> function, Update meanwhile) {
    stock.replaceOne(id(1), Document.of("n", 0), UpdateOptions.upsert());
    AtomicInteger runs = new AtomicInteger();
    database.commit(
        tx -> {
          function.accept(tx.collection("stock"));
          if (runs.incrementAndGet() == 1) {
            beside(meanwhile);
          }
        });
    return runs.get();
  }

  @Test
  void function_runsAgainIfWhatItReliedOnHasChanged() {
    Update more = Update.inc("n", 10);
    Update one = Update.inc("n", 1);

    assertThat(runs(own -> own.updateOne(id(1), one), more)).isOne();
    assertThat(stock.findById(1)).contains(Document.of("_id", 1).with("n", 11));
    assertThat(runs(own -> own.findById(1), more)).isEqualTo(2);
    assertThat(runs(own -> own.find().toList(), more)).isEqualTo(2);
    assertThat(runs(own -> own.findOneAndUpdate(id(1), one), more)).isEqualTo(2);
    assertThat(runs(own -> own.updateOne(Filter.eq("n", 0), one), more)).isEqualTo(2);
    assertThat(runs(own -> own.updateOne(id(1), Update.set("n", 0)), more)).isEqualTo(2);
    assertThat(stock.findById(1)).contains(Document.of("_id", 1).with("n", 0));
  }

  @Test
  void functionThatAlwaysLoses_endsAndWritesNothing() {
    stock.insertOne(Document.of("_id", 1).with("n", 0));

    assertThatThrownBy(
            () ->
                database.commit(
                    tx -> {
                      tx.collection("orders")
                          .insertOne(tx.collection("stock").findById(1).orElseThrow());
                      beside(Update.inc("n", 1));
                    }))
        .isInstanceOf(TransactionConflictException.class);

    assertThat(orders.countDocuments()).isZero();
  }

  @Test
  void whatCouldNotBeTakenBack_isRefused() {
    List<Collection> kept = new ArrayList<>();
    database.commit(
        tx -> {
          kept.add(tx.collection("stock"));
          assertThatThrownBy(() -> stock.insertOne(Document.EMPTY))
              .hasMessageContaining("transaction.collection");
          assertThatThrownBy(() -> database.commit(inner -> {}))
              .hasMessageContaining("do not start another");
          assertThatThrownBy(() -> kept.get(0).eraseById(1)).hasMessageContaining("erasing");
        });

    assertThatThrownBy(() -> kept.get(0).insertOne(Document.EMPTY)).hasMessageContaining("ended");
    assertThat(stock.countDocuments()).isZero();
  }

  @Test
  void schema_holdsWithin() {
    stock.setSchema(Document.parse("{\"required\": [\"count\"]}"));

    assertThatThrownBy(
            () -> database.commit(tx -> tx.collection("stock").insertOne(Document.EMPTY)))
        .isInstanceOf(InvalidDocumentException.class);
    database.commit(tx -> tx.collection("stock").insertOne(Document.of("count", 1)));

    assertThat(stock.countDocuments()).isOne();
  }

  @Test
  void atomicBulkWrite_makesAllOrNone() {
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
    BulkWriteResult done = stock.bulkWrite(List.of(insert, update), BulkWriteOptions.atomic());

    assertThat(done.commits()).isEqualTo(stock.history(1).stream().map(Revision::commit).toList());
    assertThat(stock.findById(1)).contains(Document.of("_id", 1).with("n", 1));
  }

  @Test
  void bulkWriteAsync_ofANull_failsItsStageAndThrowsNothing() {
    List<WriteModel> writes = Collections.singletonList(null);

    assertThat(stock.bulkWriteAsync(writes, BulkWriteOptions.atomic())).isCompletedExceptionally();
  }
}
