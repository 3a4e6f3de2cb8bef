package dev.pleach.port.support;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A serial executor, which runs tasks one at a time, in submission order, on the threads of another
 * executor. For example, a transport uses one instance for the calls to the listener of each
 * connection. Thread-safe.
 *
 * <p>An instance releases its thread after {@value #TASKS_PER_SLICE_MAX} tasks, so that busy
 * instances share the threads fairly. After the underlying executor has shut down, the submitting
 * thread runs the task, so that every listener still receives its close notification. If a task
 * throws an exception, the exception is passed to the failure handler and later tasks still run.
 */
public final class Lane {
  static final int TASKS_PER_SLICE_MAX = 64;

  private final Executor executor;
  private final Consumer<Throwable> failures;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean running;

  /** Creates a serial executor on top of an executor that the caller owns. */
  public Lane(Executor executor, Consumer<Throwable> failures) {
    this.executor = executor;
    this.failures = failures;
  }

  /**
   * Runs the task after all previously submitted tasks. Returns immediately unless the underlying
   * executor has shut down.
   */
  public void run(Runnable task) {
    synchronized (tasks) {
      tasks.add(task);
      if (running) {
        return;
      }
      running = true;
    }
    if (!trySchedule()) {
      drain();
    }
  }

  private boolean trySchedule() {
    try {
      executor.execute(this::runTimeSlice);
      return true;
    } catch (RejectedExecutionException _) {
      return false;
    }
  }

  private void runTimeSlice() {
    for (int i = 0; i < TASKS_PER_SLICE_MAX; i++) {
      if (!runNextTask()) {
        return;
      }
    }
    if (!trySchedule()) {
      drain();
    }
  }

  private void drain() {
    boolean more = true;
    while (more) {
      more = runNextTask();
    }
  }

  private boolean runNextTask() {
    Runnable task = next();
    if (task == null) {
      return false;
    }
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      failures.accept(e);
    }
    return true;
  }

  private @Nullable Runnable next() {
    synchronized (tasks) {
      Runnable task = tasks.poll();
      running = task != null;
      return task;
    }
  }
}
