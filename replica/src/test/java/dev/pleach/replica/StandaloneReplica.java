package dev.pleach.replica;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.crdt.Path;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Runs a replica without peers on a {@link ManualScheduler}. The replica has joined the default
 * test scope.
 */
public final class StandaloneReplica {
  public static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  public static final ScopeId ID = SCOPE.scopeId();

  private final Store store;
  private final KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
  private ManualScheduler scheduler = new ManualScheduler();
  private Replica replica;

  public StandaloneReplica(Store store) {
    this.store = store;
    this.replica = open();
    await(replica.join(SCOPE));
  }

  private Replica open() {
    return Replica.open(
        new ReplicaPorts(
            store,
            keys,
            scheduler,
            scheduler,
            SystemPorts.wallClock(),
            SystemPorts.entropy(),
            List.of()),
        ReplicaOptions.defaults());
  }

  public Replica replica() {
    return replica;
  }

  public ManualScheduler scheduler() {
    return scheduler;
  }

  /**
   * Simulates a crash and a restart. Nothing is closed, and the pending tasks of the old replica
   * never run.
   */
  public void crash() {
    scheduler = new ManualScheduler();
    replica = open();
    scheduler.runUntilIdle();
  }

  public <T> T await(CompletionStage<T> stage) {
    return scheduler.await(stage);
  }

  public void set(String document, String field, String value) {
    await(
        replica.edit(
            Histories.name(document),
            (editor, now) -> editor.set(Path.of(field), Value.of(value))));
  }

  public void unset(String document, String field) {
    await(replica.edit(Histories.name(document), (editor, now) -> editor.unset(Path.of(field))));
  }
}
