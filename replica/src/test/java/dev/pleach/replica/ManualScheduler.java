package dev.pleach.replica;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CompletionStage;

/**
 * A scheduler and virtual clock that a test advances manually. All tasks run on the test's thread
 * in a deterministic order.
 */
public final class ManualScheduler implements Scheduler, Ticker {
  private static final int TASKS_MAX = 5_000_000;

  private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(
          Comparator.comparingLong((Timer timer) -> timer.atNanos)
              .thenComparingLong(timer -> timer.number));
  private long now = 1;
  private long timerCount;

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public void run(Runnable task) {
    ready.add(task);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    Timer timer = new Timer(now + delay.toNanos(), timerCount++, task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  /** Returns the ports for a replica that runs on this scheduler. */
  public ReplicaPorts ports(Store store, KeyStore keys, Random random, Transport transport) {
    return new ReplicaPorts(
        store, keys, this, this, SystemPorts.wallClock(), random::nextBytes, List.of(transport));
  }

  /** Runs the ready tasks until no task is ready. */
  public void runUntilIdle() {
    for (int i = 0; !ready.isEmpty(); i++) {
      if (i > TASKS_MAX) {
        throw new AssertionError("the task queue never becomes empty");
      }
      ready.remove().run();
    }
  }

  /** Runs at most the given number of ready tasks. */
  public void runTasks(int tasks) {
    for (int i = 0; i < tasks && !ready.isEmpty(); i++) {
      ready.remove().run();
    }
  }

  /** Advances the clock, and runs the tasks that become due in their order. */
  public void advance(Duration time) {
    long until = now + time.toNanos();
    runUntilIdle();
    while (!timers.isEmpty() && timers.peek().atNanos <= until) {
      Timer timer = timers.remove();
      now = Math.max(now, timer.atNanos);
      timer.task.run();
      runUntilIdle();
    }
    now = Math.max(now, until);
  }

  /** Advances the clock without running tasks, to simulate the time that the current task takes. */
  public void simulateWork(Duration time) {
    now += time.toNanos();
  }

  public <T> T await(CompletionStage<T> stage) {
    runUntilIdle();
    return stage.toCompletableFuture().join();
  }

  private static final class Timer {
    private final long atNanos;
    private final long number;
    private final Runnable task;

    Timer(long atNanos, long number, Runnable task) {
      this.atNanos = atNanos;
      this.number = number;
      this.task = task;
    }
  }

  /**
   * Returns the ports for an empty replica on this scheduler, with randomness derived from a seed.
   */
  public ReplicaPorts ports(KeyStore keys, long seed, Transport transport) {
    return new ReplicaPorts(
        InMemStore.create(),
        keys,
        this,
        this,
        SystemPorts.wallClock(),
        new Random(seed)::nextBytes,
        List.of(transport));
  }
}
