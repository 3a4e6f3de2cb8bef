package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which failed writes prevent the commit of a transaction. */
@SuppressWarnings("FutureReturnValueIgnored") // The tests ignore results on purpose.
class TransactionFailedWriteTest {
  private static final Document TAKEN = Document.of("_id", 1);

  private final Node node = Node.isolated();
  private final Database database = node.pleach().createDatabase();
  private final Collection stock = database.createCollection("stock");
  private final Collection orders = database.createCollection("orders");

  record Item(int id) {}

  @BeforeEach
  void fill() {
    stock.insertOne(TAKEN);
  }

  @AfterEach
  void close() {
    node.close();
  }

  /** The blocking insert waits for the earlier writes, so all writes end inside the function. */
  private void runBeforeOrder(Consumer<Collection> writes) {
    database.runInTransaction(
        tx -> {
          writes.accept(tx.collection("stock"));
          tx.collection("orders").insertOne(Document.EMPTY);
        });
  }

  private static void catchDuplicate(Collection local) {
    assertThatThrownBy(() -> local.insertOne(TAKEN)).isInstanceOf(DuplicateIdException.class);
  }

  @Test
  void transaction_failureIsIgnored_throwsTheFailureAndWritesNothing() {
    List<Consumer<Collection>> functions =
        List.of(
            local -> local.insertOneAsync(TAKEN),
            local -> local.insertManyAsync(List.of(Document.EMPTY, TAKEN)),
            local -> local.as(Mapping.of(Item.class)).insertOneAsync(new Item(1)),
            local -> local.insertOneAsync(TAKEN).thenAccept(result -> {}).thenRun(() -> {}),
            local -> {
              local.insertOneAsync(TAKEN);
              catchDuplicate(local);
            },
            local -> {
              catchDuplicate(local);
              local.insertOneAsync(TAKEN);
            },
            local -> {
              var successful = local.insertOneAsync(Document.EMPTY);
              local.insertOneAsync(TAKEN);
              successful.toCompletableFuture().join();
            });

    for (Consumer<Collection> function : functions) {
      assertThatThrownBy(() -> runBeforeOrder(function)).isInstanceOf(DuplicateIdException.class);
    }

    assertThat(orders.countDocuments()).isZero();
    assertThat(stock.find().toList()).containsExactly(TAKEN);
  }

  @Test
  void transaction_failedUpdateOrBulkWriteIsIgnored_writesNothing() {
    Update invalid = Update.inc("name", 1);
    stock.updateOne(Filter.all(), Update.set("name", "spade"));
    List<WriteModel> writes = List.of(WriteModel.insertOne(TAKEN));

    assertThatThrownBy(() -> runBeforeOrder(local -> local.updateManyAsync(Filter.all(), invalid)))
        .isInstanceOf(InvalidQueryException.class);
    assertThatThrownBy(
            () ->
                runBeforeOrder(local -> local.bulkWriteAsync(writes, BulkWriteOptions.defaults())))
        .isInstanceOf(BulkWriteException.class);

    assertThat(orders.countDocuments()).isZero();
  }

  @Test
  void transaction_asyncFailureIsHandledOrPassedOn_throwsTheFailureAndWritesNothing() {
    List<Consumer<Collection>> functions =
        List.of(
            local -> local.insertOneAsync(TAKEN).handle((result, failure) -> true),
            local -> local.insertOneAsync(TAKEN).thenApply(result -> 1).exceptionally(failure -> 0),
            local -> assertThatThrownBy(local.insertOneAsync(TAKEN).toCompletableFuture()::join),
            local -> local.insertOneAsync(TAKEN).toCompletableFuture(),
            local -> local.insertOneAsync(TAKEN).toCompletableFuture().cancel(false),
            local -> new CompletableFuture<>().thenCombine(local.insertOneAsync(TAKEN), List::of),
            local -> CompletableFuture.completedFuture(TAKEN).thenCompose(local::insertOneAsync));

    for (Consumer<Collection> function : functions) {
      assertThatThrownBy(() -> runBeforeOrder(function)).isInstanceOf(DuplicateIdException.class);
    }

    assertThat(orders.countDocuments()).isZero();
  }

  @Test
  void transaction_blockingFailureIsCaught_commitsOtherWrites() {
    List<Consumer<Collection>> functions =
        List.of(
            local -> local.insertOne(TAKEN),
            local -> local.insertMany(List.of(TAKEN)),
            local -> local.as(Mapping.of(Item.class)).insertOne(new Item(1)),
            local -> local.updateMany(Filter.all(), Update.push("name", 1)),
            local -> local.findByIdAndUpdate(1, Update.push("name", 1), Returned.AFTER));
    stock.updateOne(Filter.all(), Update.set("name", "spade"));

    for (Consumer<Collection> function : functions) {
      runBeforeOrder(local -> assertThatThrownBy(() -> function.accept(local)));
    }

    assertThat(orders.countDocuments()).isEqualTo(functions.size());
  }

  @Test
  void transaction_failureOfABlockingBulkWriteIsCaught_commitsItsOtherWrites() {
    Document other = Document.of("_id", 2);
    List<WriteModel> writes = List.of(WriteModel.insertOne(TAKEN), WriteModel.insertOne(other));

    runBeforeOrder(
        local ->
            assertThatThrownBy(() -> local.bulkWrite(writes, BulkWriteOptions.unordered()))
                .isInstanceOf(BulkWriteException.class));

    assertThat(stock.find().toList()).containsExactly(TAKEN, other);
    assertThat(orders.countDocuments()).isOne();
  }
}
