package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteModel;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Compares transactions with the same writes outside a transaction, in RocksDB. Times are the
 * processor time of all Java threads.
 */
public final class TransactionFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("TransactionFigures", "Compares writes inside and outside a transaction.")
          .positional(
              "COUNT",
              "10000",
              "the length of a document's history, and the size of a large transaction")
          .option("--rounds N", "200", "the number of timed small transactions")
          .build(TransactionFigures::execute);

  private TransactionFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    int count = arguments.count("COUNT");
    int rounds = arguments.count("--rounds");
    ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(networkExecutor);
    try (ScratchDirectory directory = ScratchDirectory.create();
        Device writer = Device.onNetwork(network, directory.path().resolve("writer"));
        Device reader = Device.onNetwork(network, directory.path().resolve("reader"))) {
      Database database = writer.pleach().createDatabase();
      measureSmall(database, rounds, "warm", 0);
      measureSmall(database, rounds, "young", 0);
      measureSmall(database, rounds, "old", count);
      Database large = writer.pleach().createDatabase();
      large.createCollection("plain");
      large.createCollection("whole");
      Database readerDatabase = reader.pleach().join(large.invite());
      List<Document> documents =
          IntStream.range(0, count).mapToObj(i -> Document.of("_id", i).with("n", i)).toList();
      measureLarge(
          readerDatabase, "plain", count, () -> large.collection("plain").insertMany(documents));
      measureLarge(
          readerDatabase,
          "whole",
          count,
          () -> large.runInTransaction(tx -> tx.collection("whole").insertMany(documents)));
    } finally {
      networkExecutor.shutdown();
    }
  }

  /**
   * Measures an update of a document with a history of the given length, together with an insert of
   * another document.
   */
  private static void measureSmall(Database database, int rounds, String name, int history) {
    Collection accounts = database.createCollection(name);
    accounts.insertOne(Document.of("_id", 0));
    Filter account = Filter.eq("_id", 0);
    WriteModel one = WriteModel.updateOne(account, Update.inc("n", 1));
    accounts.bulkWrite(Collections.nCopies(history, one), BulkWriteOptions.unordered());
    Consumer<Collection> booking =
        collection -> {
          collection.updateOne(account, Update.inc("n", 1));
          collection.insertOne(Document.of("amount", 1));
        };
    long separateNanos = 0;
    long transactionNanos = 0;
    for (int i = 0; i < rounds; i++) {
      separateNanos += nanos(() -> booking.accept(accounts));
      transactionNanos +=
          nanos(() -> database.runInTransaction(tx -> booking.accept(tx.collection(name))));
    }
    System.out.printf(
        Locale.ROOT,
        "%s, %d edits before: two calls %.2f ms, one transaction %.2f ms%n",
        name,
        history,
        separateNanos / 1e6 / rounds,
        transactionNanos / 1e6 / rounds);
  }

  private static void measureLarge(
      Database readerDatabase, String name, int count, Runnable write) {
    Collection readerCollection = readerDatabase.awaitCollection(name, Duration.ofMinutes(1));
    AtomicInteger remaining = new AtomicInteger(count);
    CompletableFuture<Boolean> allVisible = new CompletableFuture<>();
    readerCollection.watch(
        event -> {
          if (remaining.decrementAndGet() == 0) {
            allVisible.complete(true);
          }
        });
    long nanos =
        nanos(
            () -> {
              write.run();
              allVisible.join();
            });
    System.out.printf(
        Locale.ROOT,
        "%s: %d documents written and visible on a peer in %.1f s%n",
        name,
        count,
        nanos / 1e9);
  }

  private static long nanos(Runnable work) {
    long startNanos = CpuClock.processNow();
    work.run();
    return CpuClock.processNow() - startNanos;
  }
}
