package dev.pleach.browser.page;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;

/**
 * Runs all tasks of a web worker on its only thread. All work that runs on separate threads on a
 * JVM shares one queue here. The queue is processed for a few milliseconds at a time, so that
 * message and socket events are handled in between.
 *
 * <p>A call that blocks for a result runs the queued tasks in the meantime ({@link #runNext}). That
 * completes any work which needs no external response, so most blocking calls work as on a JVM.
 */
public final class EventLoop implements Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(EventLoop.class);
  private static final long TIME_SLICE_NANOS_MAX = 8_000_000;

  /**
   * The longest timer delay that a blocked caller waits for. Long-running work pauses after each
   * step for as long as the step took.
   */
  private static final long PAUSE_NANOS_MAX = 2_000_000_000;

  private static final Deque<Runnable> TASKS = new ArrayDeque<>();
  private static final List<Timer> TIMERS = new ArrayList<>();
  private static boolean isTimeSliceScheduled;
  private static boolean areTimersEnabled = true;

  /** A callback that JavaScript invokes. */
  @JSFunctor
  interface Callback extends JSObject {
    void call();
  }

  /**
   * Invokes the callback after the pending events. A timer is not used, because browsers throttle
   * timers.
   */
  @JSBody(
      params = "callback",
      script =
          "if (typeof setImmediate === 'function') { setImmediate(callback); return; }"
              + "var next = globalThis.__pleachNextTurn;"
              + "if (!next) {"
              + "  var channel = new MessageChannel(), waiting = [];"
              + "  channel.port1.onmessage = function() { waiting.shift()(); };"
              + "  next = globalThis.__pleachNextTurn = function(one) {"
              + "    waiting.push(one); channel.port2.postMessage(0);"
              + "  };"
              + "}"
              + "next(callback);")
  private static native void afterEvents(Callback callback);

  @JSBody(
      params = {"callback", "millis"},
      script = "return setTimeout(callback, millis);")
  private static native JSObject setTimeout(Callback callback, int millis);

  @JSBody(params = "timer", script = "clearTimeout(timer);")
  private static native void clearTimeout(JSObject timer);

  /** Queues a task behind the earlier tasks. The task never runs inside this call. */
  public static void execute(Runnable task) {
    TASKS.add(task);
    if (!isTimeSliceScheduled) {
      isTimeSliceScheduled = true;
      afterEvents(EventLoop::runTimeSlice);
    }
  }

  private static final class Timer implements Cancellation {
    private final long due;
    private final Runnable task;
    private final JSObject handle;

    Timer(long millis, Runnable task) {
      this.due = System.nanoTime() + millis * 1_000_000;
      this.task = task;
      this.handle = setTimeout(this::fire, (int) Math.min(Integer.MAX_VALUE, millis));
      TIMERS.add(this);
    }

    private void fire() {
      TIMERS.remove(this);
      execute(task);
    }

    @Override
    public void cancel() {
      TIMERS.remove(this);
      clearTimeout(handle);
    }
  }

  /** Runs a task after a delay. */
  public static Cancellation schedule(long millis, Runnable task) {
    return areTimersEnabled ? new Timer(Math.max(0, millis), task) : () -> {};
  }

  /**
   * Cancels all current and future timers. A pending timer would prevent a Node process from
   * exiting.
   */
  static void stopTimers() {
    areTimersEnabled = false;
    List.copyOf(TIMERS).forEach(Timer::cancel);
  }

  /**
   * Waits for the next timer and runs it on behalf of a blocked caller, so that long-running work
   * continues after its pauses. Returns false if no timer is due soon. Work that is due later would
   * need the network.
   */
  public static boolean runTimer() {
    Optional<Timer> next = TIMERS.stream().min(Comparator.comparingLong(timer -> timer.due));
    if (next.isEmpty() || next.get().due - System.nanoTime() > PAUSE_NANOS_MAX) {
      return false;
    }
    while (System.nanoTime() < next.get().due) {
      // Busy-waits, because a worker cannot sleep.
    }
    next.get().cancel();
    run(next.get().task, "a timer failed");
    return true;
  }

  /**
   * Runs the next queued task on behalf of a blocked caller. Returns false if the queue is empty.
   */
  public static boolean runNext() {
    Runnable task = TASKS.poll();
    if (task == null) {
      return false;
    }
    run(task, "a task failed");
    return true;
  }

  private static void run(Runnable task, String failureMessage) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error(failureMessage, e);
    }
  }

  private static void runTimeSlice() {
    long end = System.nanoTime() + TIME_SLICE_NANOS_MAX;
    boolean more = true;
    while (more && System.nanoTime() < end) {
      more = runNext();
    }
    isTimeSliceScheduled = !TASKS.isEmpty();
    if (isTimeSliceScheduled) {
      afterEvents(EventLoop::runTimeSlice);
    }
  }

  @Override
  public void run(Runnable task) {
    execute(task);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return schedule(delay.toMillis(), task);
  }
}
