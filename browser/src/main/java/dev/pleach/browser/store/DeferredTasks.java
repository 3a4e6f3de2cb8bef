package dev.pleach.browser.store;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/** Runs tasks in order, and defers the tasks while a condition is false. Not thread-safe. */
final class DeferredTasks {
  private final BooleanSupplier mayRun;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean isDraining;

  DeferredTasks(BooleanSupplier mayRun) {
    this.mayRun = mayRun;
  }

  /** Runs or defers a task. Then runs the deferred tasks, if the condition is true. */
  void run(Runnable task) {
    try {
      if (tasks.isEmpty() && mayRun.getAsBoolean()) {
        task.run();
      } else {
        tasks.add(task);
      }
    } finally {
      if (!isDraining) {
        drain();
      }
    }
  }

  private void drain() {
    isDraining = true;
    try {
      while (!tasks.isEmpty() && mayRun.getAsBoolean()) {
        tasks.remove().run();
      }
    } finally {
      isDraining = false;
    }
  }
}
