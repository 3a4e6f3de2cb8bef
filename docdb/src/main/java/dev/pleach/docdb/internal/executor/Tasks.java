package dev.pleach.docdb.internal.executor;

import dev.pleach.port.Scheduler;
import dev.pleach.port.support.internal.FutureBackports;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** Logs the failures of tasks that have no caller to report to. */
public final class Tasks {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(Tasks.class);

  private Tasks() {}

  /** Creates a worker of a scheduler that logs the exceptions of its tasks. */
  public static Scheduler newWorker(Scheduler parent, String name) {
    return parent.newWorker(name, Tasks::log);
  }

  /** Runs a task now, and logs its exception or error instead of throwing. */
  public static void runAndLogFailure(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      log(e);
    }
  }

  private static void log(Throwable failure) {
    WARNINGS.error("a listener or a background task failed", failure);
  }

  /**
   * Starts asynchronous work. If starting throws an exception, returns a stage that has failed with
   * that exception.
   */
  public static <T> CompletionStage<T> start(Supplier<CompletionStage<T>> work) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      return FutureBackports.failedFuture(e);
    }
  }

  /** Returns the cause of a failure without the wrapper exceptions that futures add. */
  public static RuntimeException unwrapped(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException(cause);
  }
}
