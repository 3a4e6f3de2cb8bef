package dev.pleach.replica;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.Archives;
import dev.pleach.replica.internal.ImportReport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Opens a replica on a store, with its own thread and without timers, to use its archives. */
public final class StoreArchives implements AutoCloseable {
  private final ExecutorService executor = Executors.newSingleThreadExecutor();
  private final Replica replica;

  public StoreArchives(Store store) {
    this(store, InMemKeyStore.of(Histories.key(900), Histories.key(0)));
  }

  public StoreArchives(Store store, KeyStore keys) {
    Scheduler scheduler =
        new Scheduler() {
          @Override
          public void run(Runnable task) {
            executor.execute(task);
          }

          @Override
          public Cancellation runAfter(Duration delay, Runnable task) {
            return () -> {};
          }
        };
    ReplicaPorts ports =
        new ReplicaPorts(
            store, keys, scheduler, () -> 0, () -> 0, new Random(1)::nextBytes, List.of());
    replica = Replica.open(ports, ReplicaOptions.defaults());
  }

  /** Selects all documents and chunks, and lists the given databases. */
  public static Archives.Content everything(DatabaseId... databases) {
    return new Archives.Content(List.of(databases), Map.of(), _ -> true, Optional.empty(), true);
  }

  public static byte[] export(Store store, DatabaseId... databases) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (var opened = new StoreArchives(store)) {
      var _ = opened.archives().write(everything(databases), out, (_, _) -> {});
    }
    return out.toByteArray();
  }

  public static Decoded<ImportReport> importInto(Store store, byte[] archive) throws IOException {
    try (var opened = new StoreArchives(store)) {
      return opened.take(archive);
    }
  }

  public Archives archives() {
    return new Archives(replica);
  }

  public Decoded<ImportReport> take(byte[] archive) throws IOException {
    return archives().take(new ByteArrayInputStream(archive), (_, _) -> {});
  }

  @Override
  public void close() {
    try {
      replica.close();
    } finally {
      executor.shutdownNow();
    }
  }
}
