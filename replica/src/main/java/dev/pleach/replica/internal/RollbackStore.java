package dev.pleach.replica.internal;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Restores the former state records after a failed commit, which may have reached the store. A
 * component that changes its settings in memory only after the commit therefore finds the same
 * settings at the next start. That component must write its records only through this store, and
 * only on the scheduler's thread. Reads can return the failed records until the rollback succeeds.
 */
public final class RollbackStore implements ForwardingStore {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final Store inner;
  private final Scheduler scheduler;

  /** The former value of each record that is in doubt, by name. */
  private final Map<String, StateRecord> toRestore = new TreeMap<>();

  private boolean isRollbackScheduled;

  /** Wraps a store for one component. */
  public RollbackStore(Store inner, Scheduler scheduler) {
    this.inner = inner;
    this.scheduler = scheduler;
  }

  @Override
  public Store inner() {
    return inner;
  }

  @Override
  public CommitResult commit(Batch batch) {
    Map<String, StateRecord> former = new TreeMap<>(toRestore);
    batch.states().forEach(record -> former.computeIfAbsent(record.name(), this::read));
    try {
      return commitWithRollback(batch);
    } catch (StoreException e) {
      toRestore.putAll(former);
      if (!isRollbackScheduled) {
        isRollbackScheduled = true;
        scheduler.run(this::rollBack);
      }
      throw e;
    }
  }

  private StateRecord read(String name) {
    return inner
        .states()
        .get(name)
        .map(value -> StateRecord.put(name, value))
        .orElse(StateRecord.delete(name));
  }

  /** The batch comes last, so that its records replace the former values. */
  private CommitResult commitWithRollback(Batch batch) {
    Batch rollback = Batch.ofStates(new ArrayList<>(toRestore.values()));
    CommitResult result = inner.commit(Batch.of(List.of(rollback, batch)));
    if (result instanceof CommitResult.Committed) {
      toRestore.clear();
    }
    return result;
  }

  private void rollBack() {
    try {
      if (!toRestore.isEmpty()) {
        var _ = commitWithRollback(Batch.ofStates(List.of()));
      }
      isRollbackScheduled = false;
    } catch (StoreException _) {
      var _ = scheduler.runAfter(RETRY_DELAY, this::rollBack);
    }
  }
}
