package dev.pleach.docdb.internal.executor;

import dev.pleach.port.support.internal.Stages;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Continues an operation after a wait for the network, on a thread that may block for the engine. A
 * JVM blocks the caller during the wait. A web page has only one thread, and continues in a new
 * task.
 */
public interface Waiter {
  /** Returns a stage with the same result, whose dependent actions may make blocking calls. */
  <T> CompletionStage<T> waitFor(CompletionStage<T> stage);

  /** Returns a waiter that never blocks. The operation must be started on the same executor. */
  static Waiter on(Executor executor) {
    return new Waiter() {
      @Override
      public <T> CompletionStage<T> waitFor(CompletionStage<T> stage) {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        Stages.onEnd(stage, (_, _) -> executor.execute(() -> resumed.complete(true)));
        return resumed.thenCompose(_ -> stage);
      }
    };
  }

  /** Runs all steps of an operation on the calling thread, and returns the result. */
  static <R> R runBlocking(EngineInvoker invoker, Function<Waiter, CompletionStage<R>> operation) {
    invoker.requireNotOnEngineThread();
    Deque<Runnable> waits = new ArrayDeque<>();
    CompletionStage<R> result =
        operation.apply(
            new Waiter() {
              @Override
              public <T> CompletionStage<T> waitFor(CompletionStage<T> stage) {
                CompletableFuture<Boolean> started = new CompletableFuture<>();
                waits.add(() -> started.complete(true));
                return started.thenApply(_ -> invoker.await(() -> stage));
              }
            });
    while (!waits.isEmpty()) {
      waits.remove().run();
    }
    try {
      return result.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw Tasks.unwrapped(e);
    }
  }
}
