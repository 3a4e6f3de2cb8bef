package dev.pleach.test;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import java.util.function.BooleanSupplier;

/** Refuses writes while the disk is full, as the SQLite store does. */
final class DeviceStore implements ForwardingStore {
  private final Store inner;
  private final BooleanSupplier isDiskFull;

  DeviceStore(Store inner, BooleanSupplier isDiskFull) {
    this.inner = inner;
    this.isDiskFull = isDiskFull;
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

    return inner.commit(batch);
  }
}
