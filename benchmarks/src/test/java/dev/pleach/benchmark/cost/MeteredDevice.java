package dev.pleach.benchmark.cost;

import static com.google.common.base.Verify.verify;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.benchmark.support.StoreMeter;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Store;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedKeys;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;

/** A device of a {@link MeteredNetwork}, whose store survives a restart. Not thread-safe. */
final class MeteredDevice {
  static final String COLLECTION = "items";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Store store = InMemStore.create();
  private final StoreMeter meter = new StoreMeter();
  private final LongAdder allocatedBytes = new LongAdder();
  private final MeteredNetwork network;
  private final SeededRandom random;
  private final SimulatedKeys keys;
  private final UnaryOperator<PleachOptions.Builder> options;
  private SimulatedProcess process;
  private Pleach pleach;

  /** The work of an operation. The allocation includes the other devices of the network. */
  record Work(long reads, long writtenRows, long allocatedBytes) {}

  MeteredDevice(
      MeteredNetwork network, SeededRandom random, UnaryOperator<PleachOptions.Builder> options) {
    this.options = options;
    this.network = network;
    this.random = random;
    this.keys = SimulatedKeys.draw(random);
    start();
  }

  void start() {
    process = network.newProcess(keys.peer());
    pleach =
        network.open(
            process,
            options.apply(PleachOptions.builder(meter.wrap(store), keys).entropy(random)),
            allocatedBytes);
  }

  void close() {
    pleach.close();
    process.kill();
  }

  void kill() {
    process.kill();
  }

  Pleach pleach() {
    return pleach;
  }

  String address() {
    return SimulatedNetwork.addressOf(keys.peer()).toString();
  }

  /** Creates a private database with one empty collection. */
  Database createDatabase() {
    Database database = ApiBridge.createPrivateDatabase(pleach, "owner");
    database.createCollection(COLLECTION);
    return database;
  }

  /** Returns the collection of the first database. */
  Collection collection() {
    return pleach.databases().get(0).collection(COLLECTION);
  }

  /** Joins a database of another device, and waits for the documents of its collection. */
  void join(Database database) {
    var _ = join(database, InviteTerms.of(Role.WRITE));
  }

  Database join(Database database, InviteTerms terms) {
    Database joined = pleach.join(database.members().invite(terms));
    joined.awaitCollection(COLLECTION, TIMEOUT);
    verify(joined.awaitInitialSync(COLLECTION, TIMEOUT), "the first sync has not completed");
    return joined;
  }

  /** Measures an operation and the background work that follows, but no earlier work. */
  Work measure(Runnable operation) {
    network.settle();
    return measure(List.of(this), operation, MeteredNetwork.SETTLING_TIME);
  }

  /** Adds up the work of several devices of one network, for an operation and a period after it. */
  static Work measure(List<MeteredDevice> devices, Runnable operation, Duration period) {
    Work before = totalOf(devices);
    operation.run();
    devices.get(0).network.pass(period);
    Work after = totalOf(devices);
    return new Work(
        after.reads() - before.reads(),
        after.writtenRows() - before.writtenRows(),
        after.allocatedBytes() - before.allocatedBytes());
  }

  /**
   * Measures an operation and a period after it, with only the allocation of this device's tasks.
   */
  Work measureOwn(Runnable operation, Duration period) {
    long before = allocatedBytes.sum();
    Work all = measure(List.of(this), operation, period);
    return new Work(all.reads(), all.writtenRows(), allocatedBytes.sum() - before);
  }

  private static Work totalOf(List<MeteredDevice> devices) {
    return new Work(
        devices.stream().mapToLong(device -> device.meter.reads()).sum(),
        devices.stream().mapToLong(device -> device.meter.writtenRows()).sum(),
        MeteredNetwork.allocatedBytes());
  }

  /** Returns the size of every table after the pending background work. */
  Map<String, Long> bytesByTable() {
    network.settle();
    return meter.bytesByTable(store);
  }
}
