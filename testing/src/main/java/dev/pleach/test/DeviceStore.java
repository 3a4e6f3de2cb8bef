package dev.pleach.test;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import java.util.function.BooleanSupplier;

/**
 * Refuses writes while the disk is full. After one refusal the store refuses all writes until it is
 * opened again, as the contract of {@link Store} requires.
 */
final class DeviceStore implements ForwardingStore {
  private final Store inner;
  private final BooleanSupplier isDiskFull;
  private boolean hasFailed;

  DeviceStore(Store inner, BooleanSupplier isDiskFull) {
    this.inner = inner;
    this.isDiskFull = isDiskFull;
  }

  @Override
  public Store inner() {
    return inner;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  @Override
  public CommitResult commit(Batch batch) {
    if (isDiskFull.getAsBoolean()) {
      hasFailed = true;
      throw new DiskFullException("the simulated disk is full; call TestDevice.freeDisk");
    }
    if (hasFailed) {
      throw new DiskFullException(
          "the store is read-only because its disk was full; call TestDevice.restart");
    }
    return inner.commit(batch);
  }
}
