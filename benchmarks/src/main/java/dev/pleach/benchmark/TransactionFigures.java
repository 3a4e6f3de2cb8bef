package dev.pleach.benchmark;

import dev.pleach.adapter.inmem.InMemNetwork;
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
 *
 * <pre>
 * java -cp benchmarks/target/benchmarks.jar dev.pleach.benchmark.TransactionFigures [COUNT]
 * </pre>
 */
public final class TransactionFigures {
  private static final int TIMED = 200;

  private TransactionFigures() {}

  /**
   * Runs the measurement. The optional argument is both the length of a document's history and the
   * number of documents in a large transaction (default 10,000).
   */
  public static void main(String[] arguments) {
    int count = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10_000;
    ExecutorService wires = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(wires);
    try (ScratchDirectory directory = ScratchDirectory.create();
        Device writer = Device.in(network, directory.path().resolve("writer"));
        Device reader = Device.in(network, directory.path().resolve("reader"))) {
      Database database = writer.pleach().createDatabase();
      small(database, "warm", 0);
      small(database, "young", 0);
      small(database, "old", count);
      Database large = writer.pleach().createDatabase();
      large.createCollection("plain");
      large.createCollection("whole");
      Database far = reader.pleach().join(large.invite());
      List<Document> documents =
          IntStream.range(0, count).mapToObj(i -> Document.of("_id", i).with("n", i)).toList();
      large(far, "plain", count, () -> large.collection("plain").insertMany(documents));
      large(
          far,
          "whole",
          count,
          () -> large.commit(tx -> tx.collection("whole").insertMany(documents)));
    } finally {
      wires.shutdown();
    }
  }

  /**
   * Measures an update of a document with a history of the given length, together with an insert of
   * another document.
   */
  private static void small(Database database, String name, int history) {
    Collection accounts = database.createCollection(name);
    accounts.insertOne(Document.of("_id", 0));
    Filter account = Filter.eq("_id", 0);
    WriteModel one = WriteModel.updateOne(account, Update.inc("n", 1));
    accounts.bulkWrite(Collections.nCopies(history, one), BulkWriteOptions.unordered());
    Consumer<Collection> booking =
        in -> {
          in.updateOne(account, Update.inc("n", 1));
          in.insertOne(Document.of("amount", 1));
        };
    long apart = 0;
    long together = 0;
    for (int i = 0; i < TIMED; i++) {
      apart += nanos(() -> booking.accept(accounts));
      together += nanos(() -> database.commit(tx -> booking.accept(tx.collection(name))));
    }
    System.out.printf(
        Locale.ROOT,
        "%s, %d edits before: two calls %.2f ms, one transaction %.2f ms%n",
        name,
        history,
        apart / 1e6 / TIMED,
        together / 1e6 / TIMED);
  }

  private static void large(Database far, String name, int count, Runnable write) {
    Collection arriving = far.awaitCollection(name, Duration.ofMinutes(1));
    AtomicInteger left = new AtomicInteger(count);
    CompletableFuture<Boolean> shown = new CompletableFuture<>();
    arriving.watch(
        event -> {
          if (left.decrementAndGet() == 0) {
            shown.complete(true);
          }
        });
    long nanos =
        nanos(
            () -> {
              write.run();
              shown.join();
            });
    System.out.printf(
        Locale.ROOT,
        "%s: %d documents written and visible on a peer in %.1f s%n",
        name,
        count,
        nanos / 1e9);
  }

  private static long nanos(Runnable work) {
    long began = CpuClock.processNow();
    work.run();
    return CpuClock.processNow() - began;
  }
}
