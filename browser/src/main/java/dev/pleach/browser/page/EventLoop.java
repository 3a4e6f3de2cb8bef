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
 * The one thread of a worker. Everything that Java does on threads elsewhere stands in one queue,
 * which is emptied for a few milliseconds at a time, so that messages and sockets get their turn.
 *
 * <p>A call that waits for a result runs the tasks before it ({@link #runNext}). What needs no
 * answer from outside is done by then, so most blocking calls work here as on a JVM.
 */
public final class EventLoop implements Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(EventLoop.class);
  private static final long TURN_NANOS_MAX = 8_000_000;

  /** Long work pauses after each step for as long as that took. */
  private static final long PAUSE_NANOS_MAX = 2_000_000_000;

  private static final Deque<Runnable> TASKS = new ArrayDeque<>();
  private static final List<Timer> TIMERS = new ArrayList<>();
  private static boolean isTurnComing;
  private static boolean hasTimers = true;

  /** What JavaScript calls. */
  @JSFunctor
  interface Callback extends JSObject {
    void call();
  }

  /** Calls back after the events that wait already; timers would be held back. */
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

  /** Runs a task after those handed in before, never inside this call. */
  public static void execute(Runnable task) {
    TASKS.add(task);
    if (!isTurnComing) {
      isTurnComing = true;
      afterEvents(EventLoop::turn);
    }
  }

  private static final class Timer implements Cancellation {
    private final long due;
    private final Runnable task;
    private final JSObject handle;

    Timer(long millis, Runnable task) {
      this.due = System.nanoTime() + millis * 1_000_000;
      this.task = task;
      this.handle = setTimeout(this::ring, (int) Math.min(Integer.MAX_VALUE, millis));
      TIMERS.add(this);
    }

    private void ring() {
      TIMERS.remove(this);
      execute(task);
    }

    @Override
    public void cancel() {
      TIMERS.remove(this);
      clearTimeout(handle);
    }
  }

  /** Runs a task once some time has passed. */
  public static Cancellation schedule(long millis, Runnable task) {
    return hasTimers ? new Timer(Math.max(0, millis), task) : () -> {};
  }

  /** Cancels all timers, and those to come: each would keep a process of Node from ending. */
  static void endTimers() {
    hasTimers = false;
    List.copyOf(TIMERS).forEach(Timer::cancel);
  }

  /**
   * Waits for the next timer if it is due soon, and runs it, for somebody who waits: long work goes
   * on after pauses. False if there is none: what is due later would need the network.
   */
  public static boolean runTimer() {
    Optional<Timer> next = TIMERS.stream().min(Comparator.comparingLong(timer -> timer.due));
    if (next.isEmpty() || next.get().due - System.nanoTime() > PAUSE_NANOS_MAX) {
      return false;
    }
    while (System.nanoTime() < next.get().due) {
      // a worker cannot sleep
    }
    next.get().cancel();
    run(next.get().task, "a timer failed");
    return true;
  }

  /** Runs the task whose turn it is, for somebody who waits; false if there is none. */
  public static boolean runNext() {
    Runnable task = TASKS.poll();
    if (task == null) {
      return false;
    }
    run(task, "a task failed");
    return true;
  }

  private static void run(Runnable task, String failed) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error(failed, e);
    }
  }

  private static void turn() {
    long end = System.nanoTime() + TURN_NANOS_MAX;
    boolean more = true;
    while (more && System.nanoTime() < end) {
      more = runNext();
    }
    isTurnComing = !TASKS.isEmpty();
    if (isTurnComing) {
      afterEvents(EventLoop::turn);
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
