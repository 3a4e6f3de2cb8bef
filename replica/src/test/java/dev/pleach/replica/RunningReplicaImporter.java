package dev.pleach.replica;

import dev.pleach.dag.codec.Decoded;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Imports an archive through a running replica, which is opened on a given store with a dedicated
 * thread.
 */
public final class RunningReplicaImporter implements Scheduler {
  private final ExecutorService executor = Executors.newSingleThreadExecutor();

  private RunningReplicaImporter() {}

  public static Decoded<StoreImport.Report> run(Store store, KeyStore keys, byte[] archive)
      throws IOException {
    RunningReplicaImporter scheduler = new RunningReplicaImporter();
    ReplicaPorts ports =
        new ReplicaPorts(
            store, keys, scheduler, () -> 0, () -> 0, new Random(1)::nextBytes, List.of());
    try (Replica replica = Replica.open(ports, ReplicaOptions.defaults())) {
      return new Archives(replica).take(new ByteArrayInputStream(archive), (done, all) -> {});
    } finally {
      scheduler.executor.shutdownNow();
    }
  }

  @Override
  public void run(Runnable task) {
    executor.execute(task);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return () -> {};
  }
}
