package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.adapter.jdbc.JdbcStore;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.port.Store;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Queries each durable store while another thread moves money, and thereby the keys of an index.
 */
@Tag("integration")
@Tag("extended")
class ConcurrentQueriesTest {
  private static final int ACCOUNTS = 12;
  private static final int TRANSFERS = 80;

  /** Matches every account, in two ranges of the index. All balances are even. */
  private static final Filter ALL = Filter.ne("balance", 1);

  @TempDir private Path folder;

  @Test
  void sqlite_transfersBesideQueries_showEachAccountOnce() {
    check(SqliteStore.open(folder.resolve("bank.db")));
  }

  @Test
  void rocksDb_transfersBesideQueries_showEachAccountOnce() {
    check(RocksStores.open(RocksStoreOptions.of(folder)));
  }

  @Test
  void postgres_transfersBesideQueries_showEachAccountOnce() throws IOException {
    try (EmbeddedPostgres server = server()) {
      check(JdbcStore.open(server.getJdbcUrl("postgres", "postgres"), "bank"));
    }
  }

  private static EmbeddedPostgres server() {
    try {
      return EmbeddedPostgres.builder().setServerConfig("fsync", "on").start();
    } catch (IOException | RuntimeException e) {
      return abort("PostgreSQL cannot be started on this machine: " + e);
    }
  }

  private static void check(Store store) {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (store;
        Pleach pleach =
            Pleach.open(
                PleachOptions.builder(store, InMemKeyStore.create(SystemPorts.entropy()))
                    .build())) {
      Database bank = pleach.publicDatabase("bank");
      Collection accounts = bank.createCollection("accounts");
      for (int id = 0; id < ACCOUNTS; id++) {
        accounts.insertOne(
            Document.of("_id", id, "balance", 0, "notes", new byte[id == 0 ? 70_000 : id * 200]));
      }
      accounts.createIndex(Index.ascending("balance"));

      CompletableFuture<Void> transfers = CompletableFuture.runAsync(() -> transfer(bank), threads);
      CompletableFuture<Void> fees =
          CompletableFuture.runAsync(
              () ->
                  IntStream.range(0, 10)
                      .forEach(i -> accounts.updateMany(ALL, Update.inc("fee", 1))),
              threads);
      Find sorted = accounts.find(ALL).sort(Sort.descending("balance"));
      do {
        assertBalanced(sorted.stream().toList());
        assertBalanced(sorted.toList());
        assertThat(accounts.countDocuments(ALL)).isEqualTo(ACCOUNTS);
      } while (!transfers.isDone());

      CompletableFuture.allOf(transfers, fees).join();
      assertThat(accounts.countDocuments(Filter.eq("fee", 10))).isEqualTo(ACCOUNTS);
    } finally {
      threads.shutdownNow();
    }
  }

  private static void transfer(Database bank) {
    Random random = new Random(1);
    for (int i = 0; i < TRANSFERS; i++) {
      int amount = 2 * random.nextInt(1_000);
      Filter from = Filter.eq("_id", random.nextInt(ACCOUNTS));
      Filter to = Filter.eq("_id", random.nextInt(ACCOUNTS));
      bank.runInTransaction(
          transaction -> {
            transaction.collection("accounts").updateOne(from, Update.inc("balance", -amount));
            transaction.collection("accounts").updateOne(to, Update.inc("balance", amount));
          });
    }
  }

  private static void assertBalanced(List<Document> accounts) {
    List<Long> balances = accounts.stream().map(one -> one.int64("balance").orElseThrow()).toList();
    assertThat(accounts.stream().map(Document::id)).hasSize(ACCOUNTS).doesNotHaveDuplicates();
    assertThat(balances).isSortedAccordingTo(Comparator.reverseOrder());
    assertThat(balances.stream().mapToLong(Long::longValue).sum()).isZero();
  }
}
