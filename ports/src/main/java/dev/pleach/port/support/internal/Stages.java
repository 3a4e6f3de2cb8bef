package dev.pleach.port.support.internal;

import java.util.ConcurrentModificationException;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Logs the failures of stages for which nobody waits. A stage stores the exception of its action,
 * so a statement such as {@code stage.thenRun(action)} would hide that exception.
 *
 * <p>A programming error, such as a {@link NullPointerException}, is logged as an error. Other
 * failures are logged at debug level, because background work fails whenever a replica closes, a
 * peer disconnects or a disk is full, and those events have their own reports.
 *
 * <p>Thread-safe. A module that uses this class must depend on SLF4J.
 */
public final class Stages {
  private Stages() {}

  /** Logs the failure of a stage that no other code reads. */
  public static void ignore(CompletionStage<?> stage) {
    var _ =
        stage.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                report(failure);
              }
            });
  }

  /**
   * Runs an action with the result or the failure of a stage, and logs an exception of the action.
   * The action or another reader of the stage must handle the failure of the stage.
   */
  public static <T> void onEnd(
      CompletionStage<T> stage, BiConsumer<? super T, ? super Throwable> action) {
    var _ = stage.whenComplete((result, failure) -> run(() -> action.accept(result, failure)));
  }

  /**
   * Runs an action with the result of a stage, and logs an exception of the action. Another reader
   * of the stage must handle the failure of the stage.
   */
  public static <T> void onResult(CompletionStage<T> stage, Consumer<? super T> action) {
    var _ = stage.thenAccept(result -> run(() -> action.accept(result)));
  }

  /** Works like {@link #onResult}, for an action that needs no result. */
  public static void onSuccess(CompletionStage<?> stage, Runnable action) {
    var _ = stage.thenRun(() -> run(action));
  }

  private static void run(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error e) {
      report(e);
    }
  }

  private static void report(Throwable failure) {
    Throwable cause = failure.getCause();
    if (failure instanceof CompletionException && cause != null) {
      report(cause);
    } else if (isProgrammingError(failure)) {
      LoggerFactory.getLogger(Stages.class).error("a background task has failed", failure);
    } else {
      LoggerFactory.getLogger(Stages.class).debug("a background task has ended early", failure);
    }
  }

  /** Tests for exact packages, because several expected failures extend the JDK's exceptions. */
  private static boolean isProgrammingError(Throwable failure) {
    return failure.getClass().getName().startsWith("java.lang.")
        || failure instanceof NoSuchElementException
        || failure instanceof ConcurrentModificationException;
  }
}
