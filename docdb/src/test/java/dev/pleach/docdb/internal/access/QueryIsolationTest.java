package dev.pleach.docdb.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.replica.DocumentEdit;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the isolation of queries from concurrent transactions. The tests commit a transaction
 * before each page that a query reads, as a busy peer would.
 */
class QueryIsolationTest {
  /** The number of documents, which is large enough that a query reads more than one page. */
  private static final int COUNT = 100;

  private final Node node = Node.isolated();
  private final Database database = ApiBridge.createDatabase(node.pleach());
  private final Collection accounts = database.createCollection("accounts");
  private final AtomicLong commits = new AtomicLong();

  @BeforeEach
  void commitDuringEveryQuery() {
    accounts.insertMany(
        IntStream.range(0, COUNT).mapToObj(i -> Document.of("_id", id(i), "balance", 0)).toList());
    database.createCollection("owners").insertOne(Document.of("_id", id(0)));
    Thread caller = Thread.currentThread();
    node.beforeEachScan(
        () -> {
          if (Thread.currentThread().equals(caller)) {
            transfer();
          }
        });
  }

  @AfterEach
  void close() {
    node.beforeEachScan(() -> {});
    node.close();
  }

  private static String id(int index) {
    return "account-" + (1_000 + index);
  }

  /** Commits a transfer directly on the replica, like a transaction of a peer. */
  private void transfer() {
    long amount = commits.incrementAndGet();
    var transaction = node.pleach().replica().transaction();
    var blocks =
        transaction
            .edit(List.of(setBalance(0, -amount), setBalance(COUNT - 1, amount)))
            .thenCompose(results -> transaction.commit(() -> true))
            .toCompletableFuture()
            .join();
    assertThat(blocks).isPresent();
  }

  private DocumentEdit setBalance(int index, long balance) {
    return new DocumentEdit(
        database.scope("accounts").document(id(index)),
        (editor, current) -> editor.set(Path.of("balance"), Value.of(balance)));
  }

  private static long sum(Stream<Value> balances) {
    return balances.mapToLong(balance -> ((Value.Int) balance).int64()).sum();
  }

  private static long total(List<Document> documents) {
    return sum(documents.stream().map(document -> document.fields().get("balance")));
  }

  @Test
  void stream_isConsistent() {
    assertThat(total(accounts.find().stream().toList())).isZero();
  }

  @Test
  void toList_isConsistent() {
    assertThat(total(accounts.find().toList())).isZero();
    assertThat(commits).hasValueGreaterThan(1);
  }

  @Test
  void distinct_isConsistent() {
    assertThat(sum(accounts.distinct("balance").stream())).isZero();
  }

  @Test
  void first_seesTheLastCommitBeforeTheCall() {
    transfer();
    Document lowestBalance = accounts.find().sort(Sort.ascending("balance")).first().orElseThrow();

    assertThat(total(List.of(lowestBalance))).isEqualTo(-1);
  }

  @Test
  void aggregationWithLookup_isConsistent() {
    List<Document> joined =
        accounts.aggregate(Stage.lookup("owners", "_id", "_id", "owner")).toList();

    assertThat(joined).hasSize(COUNT);
    assertThat(total(joined)).isZero();
  }
}
