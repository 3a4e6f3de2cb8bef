package dev.pleach.benchmark;

import dev.pleach.adapter.inmem.InMemNetwork;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Measures the processor time of the whole process for individual operations at one data size. An
 * operation is repeated until a clock with a resolution of 10 ms can measure it. The lowest of
 * three such results is used, because other work can only add time. Not thread-safe.
 */
final class GrowthMeter {
  private static final long ENOUGH_NANOS = 150_000_000;
  private static final int ROUNDS = 3;

  private final Path folder;
  private final Predicate<String> isWanted;
  private final InMemNetwork network = InMemNetwork.create();
  private final Map<String, Figure> figures = new LinkedHashMap<>();
  private int numbered;
  private long aside;

  /**
   * Creates a meter without results.
   *
   * @param folder an empty folder for the devices
   * @param isWanted selects the operations to measure by name
   */
  GrowthMeter(Path folder, Predicate<String> isWanted) {
    this.folder = folder;
    this.isWanted = isWanted;
  }

  /** The factor by which an operation may slow down when there is ten times as much data. */
  enum Growth {
    /** The operation does not depend on the size. */
    NONE(2),
    /** The operation processes all the data. */
    WITH_SIZE(15);

    final double factorMax;

    Growth(double factorMax) {
      this.factorMax = factorMax;
    }
  }

  /**
   * The result for one operation.
   *
   * @param nanos the processor time
   */
  record Figure(Growth growth, double nanos) {}

  /** A user operation to measure. */
  interface Operation {
    void run() throws Exception;
  }

  /** A user operation on a device. */
  interface Use {
    void of(Device device) throws Exception;
  }

  /** Returns the results by operation name, in the order of measurement. */
  Map<String, Figure> figures() {
    return figures;
  }

  /** Returns a number that has not been returned before. */
  int next() {
    return numbered++;
  }

  /** Returns the path of a folder that does not exist yet. */
  Path newFolder() {
    return folder.resolve("folder" + next());
  }

  /** Starts a device on the network that all devices of this meter share. */
  Device newDevice() {
    return Device.in(network, newFolder());
  }

  /** Measures an operation that can be repeated. */
  void measure(String name, Growth growth, Operation operation) throws Exception {
    if (!isWanted.test(name)) {
      return;
    }
    double lowest = Double.MAX_VALUE;
    long all = 0;
    for (int round = 0; round < ROUNDS && all < ROUNDS * ENOUGH_NANOS; round++) {
      long nanos = 0;
      int count = 0;
      while (nanos < ENOUGH_NANOS) {
        nanos += time(operation);
        count++;
      }
      lowest = Math.min(lowest, (double) nanos / count);
      all += nanos;
    }
    figures.put(name, new Figure(growth, lowest));
  }

  /** Runs an operation once, even if it is not selected, and records its time if it is selected. */
  void measureOnce(String name, Growth growth, Operation operation) throws Exception {
    long nanos = time(operation);
    if (isWanted.test(name)) {
      figures.put(name, new Figure(growth, nanos));
    }
  }

  /** Measures an operation on a new device, excluding the startup and shutdown of the device. */
  void measureNew(String name, Growth growth, Supplier<Device> start, Use use) throws Exception {
    measure(name, growth, () -> useNew(start, use));
  }

  /** Runs an operation on a new device. The startup and shutdown of the device are not timed. */
  void useNew(Supplier<Device> start, Use use) throws Exception {
    long began = CpuClock.processNow();
    Device device = start.get();
    aside += CpuClock.processNow() - began;
    use.of(device);
    aside(device::close);
  }

  private long time(Operation operation) throws Exception {
    aside = 0;
    long began = CpuClock.processNow();
    operation.run();
    return CpuClock.processNow() - began - aside;
  }

  /** Runs a part of an operation without timing it. */
  void aside(Operation part) throws Exception {
    long began = CpuClock.processNow();
    part.run();
    aside += CpuClock.processNow() - began;
  }
}
