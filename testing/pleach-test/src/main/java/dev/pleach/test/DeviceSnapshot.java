package dev.pleach.test;

import dev.pleach.dag.SigningKey;
import dev.pleach.simulator.SimulatedDisk;

/** An immutable copy of a device's store and keys for {@link TestDevice#restore}. */
public final class DeviceSnapshot {
  private final TestDevice device;
  private final SimulatedDisk disk;
  private final SigningKey authorKey;

  DeviceSnapshot(TestDevice device, SimulatedDisk disk, SigningKey authorKey) {
    this.device = device;
    this.disk = disk.copy();
    this.authorKey = authorKey;
  }

  TestDevice device() {
    return device;
  }

  SimulatedDisk copyDisk() {
    return disk.copy();
  }

  SigningKey authorKey() {
    return authorKey;
  }
}
