package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.StoreMeter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Measures individual operations at one data size. The time is the processor time of all Java
 * threads, so the JIT compiler and the garbage collector do not count. The result is the lowest of
 * three rounds, because cold code and other work can only add time. Not thread-safe.
 */
final class GrowthMeter {
  private static final long ROUND_NANOS_MIN = 50_000_000;
  private static final int ROUNDS = 3;

  private final Path folder;
  private final Predicate<String> isWanted;
  private final LongSupplier clock;
  private final InMemNetwork network = InMemNetwork.create();
  private final Map<String, Figure> figures = new LinkedHashMap<>();
  private final StoreMeter stores = new StoreMeter();
  private int nextNumber;
  private long untimedNanos;

  /**
   * Creates a meter without results.
   *
   * @param folder an empty folder for the devices
   * @param isWanted selects the operations to measure by name
   */
  GrowthMeter(Path folder, Predicate<String> isWanted) {
    this(folder, isWanted, CpuClock::threadsNow);
  }

  /** Creates a meter with a clock that returns the used processor time in nanoseconds. */
  GrowthMeter(Path folder, Predicate<String> isWanted, LongSupplier clock) {
    this.clock = clock;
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
   * @param reads the reads of the store, if they are compared instead of the time
   */
  record Figure(Growth growth, double nanos, OptionalLong reads) {
    Figure(Growth growth, double nanos) {
      this(growth, nanos, OptionalLong.empty());
    }

    /** Returns the cost whose growth is limited. */
    double cost() {
      return reads.isPresent() ? (double) reads.getAsLong() : nanos;
    }
  }

  /** A user operation to measure. */
  interface Operation {
    void run() throws Exception;
  }

  /** A user operation on a device. */
  interface DeviceOperation {
    void runOn(Device device) throws Exception;
  }

  /** Returns the results by operation name, in the order of measurement. */
  Map<String, Figure> figures() {
    return figures;
  }

  /** Returns a number that has not been returned before. */
  int next() {
    return nextNumber++;
  }

  /** Returns the path of a folder that does not exist yet. */
  Path newFolder() {
    return folder.resolve("folder" + next());
  }

  /** Starts a device on the network that all devices of this meter share. */
  Device newDevice() {
    return newDevice(true);
  }

  /** Starts such a device with or without the discovery of peers. */
  Device newDevice(boolean findsPeers) {
    return Device.onNetwork(
        network,
        newFolder(),
        path -> stores.wrap(Device.rocksDb(path)),
        options -> options.findsPeers(findsPeers));
  }

  /** Measures an operation that can be repeated. */
  void measure(String name, Growth growth, Operation operation) throws Exception {
    if (!isWanted.test(name)) {
      return;
    }
    double lowest = Double.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      long nanos = 0;
      long count = 0;
      while (nanos < ROUND_NANOS_MIN) {
        // Reading the clock takes longer than a short operation, so the batches grow.
        long batchSize = 1 + count / 2;
        nanos += time(operation, batchSize);
        count += batchSize;
      }
      lowest = Math.min(lowest, (double) nanos / count);
    }
    figures.put(name, new Figure(growth, lowest));
  }

  /**
   * Measures an operation that can be repeated, and whose reads are compared instead of its time.
   *
   * @param preparation runs before each repetition, and is neither timed nor counted
   */
  void measureReads(String name, Growth growth, Operation preparation, Operation operation)
      throws Exception {
    LongSummaryStatistics reads = new LongSummaryStatistics();
    measure(
        name,
        growth,
        () -> {
          untimed(preparation);
          long before = stores.reads();
          operation.run();
          reads.accept(stores.reads() - before);
        });
    figures.computeIfPresent(
        name, (_, timed) -> new Figure(growth, timed.nanos(), OptionalLong.of(reads.getMin())));
  }

  /** Runs an operation once, even if it is not selected, and records its time if it is selected. */
  void measureOnce(String name, Growth growth, Operation operation) throws Exception {
    long nanos = time(operation, 1);
    if (isWanted.test(name)) {
      figures.put(name, new Figure(growth, nanos));
    }
  }

  /** Measures an operation on a new device, excluding the startup and shutdown of the device. */
  void measureOnNewDevice(
      String name, Growth growth, Supplier<Device> start, DeviceOperation deviceOperation)
      throws Exception {
    measure(name, growth, () -> runOnNewDevice(start, deviceOperation));
  }

  /** Runs an operation on a new device. The startup and shutdown of the device are not timed. */
  void runOnNewDevice(Supplier<Device> start, DeviceOperation deviceOperation) throws Exception {
    long startNanos = clock.getAsLong();
    Device device = start.get();
    untimedNanos += clock.getAsLong() - startNanos;
    deviceOperation.runOn(device);
    untimed(device::close);
  }

  private long time(Operation operation, long repetitions) throws Exception {
    untimedNanos = 0;
    long startNanos = clock.getAsLong();
    for (long i = 0; i < repetitions; i++) {
      operation.run();
    }
    return clock.getAsLong() - startNanos - untimedNanos;
  }

  /** Runs a part of an operation without timing it. */
  void untimed(Operation part) throws Exception {
    long startNanos = clock.getAsLong();
    part.run();
    untimedNanos += clock.getAsLong() - startNanos;
  }
}
