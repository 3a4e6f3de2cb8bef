package dev.pleach.benchmark.subscription;

import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedClock;
import dev.pleach.simulator.SimulatedKeys;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedProcess;
import dev.pleach.simulator.Timeline;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs Pleach in a simulated network, and measures the CPU time of Pleach's tasks. The store is an
 * SQLite file, so the documents are not in the heap. Not thread-safe.
 */
final class SimulatedDevice implements AutoCloseable {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Timeline timeline;
  private final SimulatedNetwork network;
  private final SeededRandom random;
  private final SimulatedKeys keys;
  private final SizeTrackingStore store;
  private final boolean tracksSize;

  /** The timeline refers to tasks only by key, so that old timers retain no stopped engine. */
  private final Map<Object, Runnable> tasks = new HashMap<>();

  private @Nullable Running running;

  private long cpuNanos;
  private boolean isInTask;
  private WeakReference<Store> engineStore = new WeakReference<>(null);

  private record Running(SimulatedProcess process, Pleach pleach) {}

  /** Keeps the store open when the engine closes. Only the engine refers to an instance. */
  private record EngineStore(Store inner) implements ForwardingStore {
    @Override
    public void close() {}
  }

  /**
   * Starts a device with a new store.
   *
   * @param tracksSize whether {@link #store} tracks the size, which slows down the simulation
   */
  SimulatedDevice(
      Timeline timeline,
      SimulatedNetwork network,
      SeededRandom random,
      Path file,
      boolean tracksSize) {
    this.timeline = timeline;
    this.network = network;
    this.random = random;
    this.tracksSize = tracksSize;
    this.keys = SimulatedKeys.draw(random);
    this.store = new SizeTrackingStore(SqliteStore.open(file), this::runUnmetered);
    start();
  }

  void start() {
    SimulatedProcess process = new SimulatedProcess(network, peer(), SimulatedDevice::fail);
    Store opened = new EngineStore(tracksSize ? store : store.inner());
    engineStore = new WeakReference<>(opened);
    PleachOptions options =
        PleachOptions.builder(opened, keys)
            .entropy(random)
            .scheduler(new MeteredScheduler(process.scheduler()))
            .clocks(timeline, new SimulatedClock(timeline, Duration.ZERO))
            .transport(process.transport())
            .build();
    running = new Running(process, Pleach.open(options));
  }

  private static void fail(Throwable failure) {
    throw new IllegalStateException("a background task failed", failure);
  }

  void stop() {
    if (running != null) {
      running.pleach().close();
      running.process().kill();
      running = null;
      tasks.clear();
    }
  }

  /** Throws unless a garbage collection has freed the engine since {@link #stop}. */
  void requireFreed() {
    if (engineStore.get() != null) {
      throw new CheckFailedException("a stopped device is still in the heap");
    }
  }

  Pleach pleach() {
    return Objects.requireNonNull(running).pleach();
  }

  PeerId peer() {
    return keys.peer();
  }

  SizeTrackingStore store() {
    return store;
  }

  /** Returns the CPU time of all tasks so far, including the store but not the transport. */
  long cpuNanos() {
    return cpuNanos;
  }

  void dial(SimulatedDevice other) {
    Stages.ignore(
        Objects.requireNonNull(running)
            .process()
            .transport()
            .dial(SimulatedNetwork.addressOf(other.peer())));
  }

  private void runMetered(Object key) {
    Runnable task = tasks.remove(key);
    if (task != null) {
      isInTask = true;
      cpuNanos -= THREADS.getCurrentThreadCpuTime();
      task.run();
      cpuNanos += THREADS.getCurrentThreadCpuTime();
      isInTask = false;
    }
  }

  private void runUnmetered(Runnable work) {
    long start = THREADS.getCurrentThreadCpuTime();
    work.run();
    cpuNanos -= isInTask ? THREADS.getCurrentThreadCpuTime() - start : 0;
  }

  @Override
  public void close() {
    stop();
    store.close();
  }

  private final class MeteredScheduler implements ForwardingScheduler {
    private final Scheduler inner;

    MeteredScheduler(Scheduler inner) {
      this.inner = inner;
    }

    @Override
    public Scheduler inner() {
      return inner;
    }

    @Override
    public void run(Runnable task) {
      var _ = runAfter(Duration.ZERO, task);
    }

    @Override
    public Scheduler.Cancellation runAfter(Duration delay, Runnable task) {
      Object key = new Object();
      tasks.put(key, task);
      Scheduler.Cancellation timer = inner.runAfter(delay, () -> runMetered(key));
      return () -> {
        tasks.remove(key);
        timer.cancel();
      };
    }

    @Override
    public Scheduler newWorker(String name, Consumer<Throwable> onFailure) {
      return new MeteredScheduler(inner.newWorker(name, onFailure));
    }
  }
}
