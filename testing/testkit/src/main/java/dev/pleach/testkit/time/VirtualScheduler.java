package dev.pleach.testkit.time;

import dev.pleach.dag.InternalApi;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Runs tasks on the thread of a test, in virtual time that the test advances. The exception of a
 * task propagates to the test. Workers and blocking waits have the defaults of {@link Scheduler},
 * unless a subclass overrides the defaults. Not thread-safe.
 *
 * @hidden
 */
@InternalApi
public abstract class VirtualScheduler implements Scheduler, Ticker, WallClock {
  private static final long START_MILLIS = 1_800_000_000_000L;
  private static final int TASKS_MAX = 5_000_000;

  /** The order of the tasks that are due at the same time. A scheduler may use either order. */
  public enum Order {
    /** A task without a delay is ready immediately, and runs before any timer. */
    READY_TASKS_FIRST,
    /** A task without a delay is a timer, and runs after the timers that are already due. */
    SUBMISSION
  }

  private record Timer(long atNanos, long number, Runnable task) {}

  private final Order order;
  private final Queue<Runnable> ready = new ArrayDeque<>();
  private final Queue<Timer> timers =
      new PriorityQueue<>(
          Comparator.comparingLong(Timer::atNanos).thenComparingLong(Timer::number));
  private long now;
  private long timerCount;

  /** Creates a scheduler at time 0 with no tasks. */
  protected VirtualScheduler(Order order) {
    this.order = order;
  }

  /** Returns a scheduler with the order {@link Order#SUBMISSION}. */
  public static VirtualScheduler create() {
    return new VirtualScheduler(Order.SUBMISSION) {};
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public long millis() {
    return START_MILLIS + now / 1_000_000;
  }

  @Override
  public void run(Runnable task) {
    if (order == Order.READY_TASKS_FIRST) {
      ready.add(task);
    } else {
      Cancellation _ = runAfter(Duration.ZERO, task);
    }
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    Timer timer = new Timer(now + delay.toNanos(), timerCount++, task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  /** Runs the ready tasks until no task is ready. No timer runs. */
  public void runUntilIdle() {
    runTasks(TASKS_MAX);
    if (!ready.isEmpty()) {
      throw new AssertionError("the task queue never becomes empty");
    }
  }

  /** Runs at most the given number of ready tasks. */
  public void runTasks(int count) {
    for (int i = 0; i < count && !ready.isEmpty(); i++) {
      ready.remove().run();
    }
  }

  /** Advances the clocks, and runs the tasks that become due. */
  public void advance(Duration duration) {
    long end = now + duration.toNanos();
    boolean _ = runUntil(() -> false, duration);
    now = Math.max(now, end);
  }

  /**
   * Runs tasks until a condition is true, and advances the clocks to the last of those tasks.
   * Returns false if the condition is false and no further task is due within the timeout.
   */
  public boolean runUntil(BooleanSupplier condition, Duration timeout) {
    long start = now;
    int timersAtInstant = 0;
    runUntilIdle();
    while (!condition.getAsBoolean()) {
      Timer next = timers.peek();
      if (next == null || Duration.ofNanos(next.atNanos() - start).compareTo(timeout) > 0) {
        return false;
      }
      timersAtInstant = next.atNanos() > now ? 0 : timersAtInstant + 1;
      if (timersAtInstant > TASKS_MAX) {
        throw new AssertionError("virtual time does not advance");
      }
      now = Math.max(now, next.atNanos());
      timers.remove().task().run();
      runUntilIdle();
    }
    return true;
  }

  /**
   * Advances the clocks without running tasks, to simulate the time that the current task takes.
   */
  public void simulateWork(Duration duration) {
    now += duration.toNanos();
  }

  /** Returns true if no task is ready and no timer is pending. */
  public boolean isIdle() {
    return ready.isEmpty() && timers.isEmpty();
  }

  /** Returns the remaining delays of the pending timers, in ascending order. */
  public List<Duration> pendingDelays() {
    return timers.stream().map(timer -> Duration.ofNanos(timer.atNanos() - now)).sorted().toList();
  }
}
