package dev.pleach.benchmark.support;

import dev.pleach.adapter.inmem.SerialScheduler;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Runs a replica for a benchmark. The replica has its own engine thread, is a member of one scope,
 * and usually has no peers.
 */
public final class BenchmarkReplica implements AutoCloseable {
  public static final ScopeSecret SECRET = DatabaseId.of(new byte[32]).scopeSecret("benchmarks");
  private static final int MAP_ROOT = 1;

  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "lane"));
  private final SerialScheduler scheduler = SerialScheduler.over(executor);
  private final List<Transport> transports;
  private final Replica replica;

  /** Opens a replica. Without transports, the replica has no peers. */
  public BenchmarkReplica(Store store, KeyStore keys, Transport... transports) {
    this(store, keys, Ticker.system(), scheduler -> scheduler, transports);
  }

  /**
   * Opens a replica with a frozen clock. The replica packs its documents completely when it is
   * closed and never before, so the stored bytes do not depend on the speed of the machine.
   */
  public static BenchmarkReplica withFrozenClock(Store store, KeyStore keys) {
    return new BenchmarkReplica(store, keys, () -> 0, WithoutTimers::new);
  }

  /** A scheduler that never runs delayed tasks. */
  private record WithoutTimers(Scheduler inner) implements Scheduler {
    @Override
    public void run(Runnable task) {
      inner.run(task);
    }

    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      return delay.isZero() ? inner.runAfter(delay, task) : () -> {};
    }
  }

  private BenchmarkReplica(
      Store store,
      KeyStore keys,
      Ticker ticker,
      UnaryOperator<Scheduler> wrapScheduler,
      Transport... transports) {
    this.transports = List.of(transports);
    replica =
        Replica.open(
            new ReplicaPorts(
                store,
                keys,
                wrapScheduler.apply(scheduler),
                ticker,
                WallClock.system(),
                Entropy.system(),
                this.transports),
            ReplicaOptions.defaults());
    await(replica.join(ScopeMembership.open(SECRET)));
  }

  /** Returns the name of a document whose root is a map. */
  public static DocumentName document(String id) {
    return new DocumentName(
        ScopeMembership.open(SECRET).scopeId(),
        MAP_ROOT,
        Digest.sha256(id.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the replica. */
  public Replica replica() {
    return replica;
  }

  /** Waits for the stage to complete and returns its result. */
  public static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** Closes the replica, its transports and its engine thread. The store stays open. */
  @Override
  public void close() {
    replica.close();
    transports.forEach(Transport::close);
    scheduler.close();
    var _ = executor.shutdownNow(); // Pending timers would delay the shutdown.
    try {
      // Otherwise the thread could end during the next measurement, and its time would be lost.
      executor.awaitTermination(1, TimeUnit.MINUTES);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
