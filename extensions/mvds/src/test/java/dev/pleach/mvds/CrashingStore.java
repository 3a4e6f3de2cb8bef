package dev.pleach.mvds;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.util.function.IntSupplier;

/** A store that can simulate a power failure just before or just after a commit is written. */
final class CrashingStore implements ForwardingStore {
  static final int NO_CRASH = 0;
  static final int CRASHES_BEFORE = 1;
  static final int CRASHES_AFTER = 2;

  private final Store store = InMemStore.create();
  private final IntSupplier crashPlan;

  CrashingStore(IntSupplier crashPlan) {
    this.crashPlan = crashPlan;
  }

  @Override
  public Store inner() {
    return store;
  }

  @Override
  public CommitResult commit(Batch batch) {
    int outcome = crashPlan.getAsInt();
    if (outcome == CRASHES_BEFORE) {
      throw new StoreException("the power is gone");
    }
    CommitResult result = store.commit(batch);
    if (outcome == CRASHES_AFTER) {
      throw new StoreException("the power is gone, and the batch is there");
    }
    return result;
  }
}
