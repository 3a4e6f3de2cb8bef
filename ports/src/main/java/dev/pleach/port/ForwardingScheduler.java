package dev.pleach.port;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Forwards every method of {@link Scheduler}, including the optional ones, to another scheduler.
 * Implement this interface to decorate a scheduler.
 */
public interface ForwardingScheduler extends Scheduler {
  /** Returns the decorated scheduler, which is the same for every call. */
  Scheduler inner();

  @Override
  default void run(Runnable task) {
    inner().run(task);
  }

  @Override
  default Cancellation runAfter(Duration delay, Runnable task) {
    return inner().runAfter(delay, task);
  }

  @Override
  default <T> Supplier<T> beside(Supplier<T> work) {
    return inner().beside(work);
  }

  @Override
  default Scheduler newWorker(String name, Consumer<Throwable> failures) {
    return inner().newWorker(name, failures);
  }

  @Override
  default boolean await(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
    return inner().await(future, timeout);
  }
}
