package dev.pleach.benchmark.cost;

import static com.google.common.base.Verify.verify;

import com.sun.management.ThreadMXBean;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.simulator.NetworkConditions;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedClock;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedProcess;
import dev.pleach.simulator.Timeline;
import dev.pleach.simulator.Traffic;
import dev.pleach.test.BroadcastFixture;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Runs devices on the calling thread in virtual time, with a fixed seed, and counts their timers
 * and traffic. Not thread-safe.
 */
final class MeteredNetwork {
  /** A period that exceeds the delay of all background work that follows a write. */
  static final Duration SETTLING_TIME = Duration.ofMinutes(1);

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final SeededRandom random = SeededRandom.of(1);
  private final Timeline timeline = new Timeline();
  private final SimulatedNetwork network =
      new SimulatedNetwork(
          timeline, random.split("network"), NetworkConditions.ideal(Duration.ofMillis(20)));
  private final BroadcastFixture broadcasts = new BroadcastFixture(timeline, network);
  private final List<Throwable> failures = new ArrayList<>();
  private final Set<Long> secondsWithFrames = new HashSet<>();
  private long timers;
  private long frames;
  private long bytes;

  /** The activity of all devices in a period. A broadcast counts as a frame. */
  record Activity(long timers, long frames, long bytes, long secondsWithFrames) {}

  MeteredNetwork() {
    network.tap((nanos, from, to, frame) -> countFrame(frame));
  }

  /** Starts a device with an empty store. */
  MeteredDevice newDevice(String name) {
    return newDevice(name, options -> options);
  }

  MeteredDevice newDevice(String name, UnaryOperator<PleachOptions.Builder> options) {
    return new MeteredDevice(this, random.split(name), options);
  }

  SimulatedProcess newProcess(PeerId peer) {
    return new SimulatedProcess(network, peer, failures::add);
  }

  /** Returns the bytes that all devices and the test have allocated. */
  static long allocatedBytes() {
    return THREADS.getCurrentThreadAllocatedBytes();
  }

  /**
   * Opens Pleach with the scheduler, the clocks and the transport of a process.
   *
   * @param allocation receives the bytes that the tasks of the process allocate
   */
  Pleach open(SimulatedProcess process, PleachOptions.Builder options, LongAdder allocation) {
    return Pleach.open(
        options
            .scheduler(new CountingScheduler(process.scheduler(), allocation))
            .clocks(timeline, new SimulatedClock(timeline, Duration.ZERO))
            .transport(broadcasts.transport(process, this::countFrame))
            .build());
  }

  /** Runs the pending background work. */
  void settle() {
    pass(SETTLING_TIME);
  }

  /** Advances the time, and throws if any background task has failed. */
  Activity pass(Duration duration) {
    timers = 0;
    frames = 0;
    bytes = 0;
    secondsWithFrames.clear();
    timeline.runFor(duration);
    if (!failures.isEmpty()) {
      throw new AssertionError("a background task failed", failures.get(0));
    }
    return new Activity(timers, frames, bytes, secondsWithFrames.size());
  }

  /** Advances the time until a stage completes, and throws if the stage fails. */
  void await(CompletionStage<?> stage) {
    CompletableFuture<?> future = stage.toCompletableFuture();
    verify(timeline.runUntil(future::isDone, SETTLING_TIME), "the call has not completed");
    future.join();
  }

  private void countFrame(byte[] frame) {
    frames++;
    bytes += Traffic.bytesOf(frame.length);
    secondsWithFrames.add(timeline.elapsed().toSeconds());
  }

  private final class CountingScheduler implements ForwardingScheduler {
    private final Scheduler inner;
    private final LongAdder allocation;

    CountingScheduler(Scheduler inner, LongAdder allocation) {
      this.allocation = allocation;
      this.inner = inner;
    }

    @Override
    public Scheduler inner() {
      return inner;
    }

    @Override
    public Scheduler.Cancellation runAfter(Duration delay, Runnable task) {
      return inner.runAfter(
          delay,
          () -> {
            timers += delay.isZero() ? 0 : 1;
            runMetered(task);
          });
    }

    @Override
    public void run(Runnable task) {
      inner.run(() -> runMetered(task));
    }

    private void runMetered(Runnable task) {
      long before = allocatedBytes();
      task.run();
      allocation.add(allocatedBytes() - before);
    }

    @Override
    public Scheduler newWorker(String name, Consumer<Throwable> onFailure) {
      return new CountingScheduler(inner.newWorker(name, onFailure), allocation);
    }
  }
}
