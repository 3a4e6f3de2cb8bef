package dev.pleach.replica;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;

/** Runs replicas on a {@link VirtualScheduler}, and creates their ports. */
public final class ManualScheduler extends VirtualScheduler {
  public ManualScheduler() {
    super(Order.READY_TASKS_FIRST);
    simulateWork(Duration.ofNanos(1)); // so that no time equals the initial value of a field
  }

  /** Returns the ports for a replica that runs on this scheduler. */
  public ReplicaPorts ports(Store store, KeyStore keys, Random random, Transport transport) {
    return new ReplicaPorts(
        store, keys, this, this, SystemPorts.wallClock(), random::nextBytes, List.of(transport));
  }

  public <T> T await(CompletionStage<T> stage) {
    runUntilIdle();
    return stage.toCompletableFuture().join();
  }

  /**
   * Returns the ports for an empty replica on this scheduler, with randomness derived from a seed.
   */
  public ReplicaPorts ports(KeyStore keys, long seed, Transport transport) {
    return new ReplicaPorts(
        InMemStore.create(),
        keys,
        this,
        this,
        SystemPorts.wallClock(),
        new Random(seed)::nextBytes,
        List.of(transport));
  }
}
