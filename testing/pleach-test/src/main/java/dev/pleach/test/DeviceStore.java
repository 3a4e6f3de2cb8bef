package dev.pleach.test;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Refuses writes while the disk is full, as the SQLite store does, and can fail after a write. */
final class DeviceStore implements ForwardingStore {
  private final Store inner;
  private final BooleanSupplier isDiskFull;

  /** Receives each written batch, and may throw. */
  private final Consumer<Batch> afterWrite;

  DeviceStore(Store inner, BooleanSupplier isDiskFull, Consumer<Batch> afterWrite) {
    this.inner = inner;
    this.isDiskFull = isDiskFull;
    this.afterWrite = afterWrite;
  }

  @Override
  public Store inner() {
    return inner;
  }

  @Override
  public CommitResult commit(Batch batch) {
    if (isDiskFull.getAsBoolean()) {
      throw new DiskFullException("the simulated disk is full; call TestDevice.freeDisk");
    }
    CommitResult result = inner.commit(batch);
    if (!(result instanceof CommitResult.HeadsMoved)) {
      afterWrite.accept(batch);
    }
    return result;
  }
}
