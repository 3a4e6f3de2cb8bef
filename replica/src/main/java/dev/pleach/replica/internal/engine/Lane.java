package dev.pleach.replica.internal.engine;

import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.internal.turns.TimedLane;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Brings calls from any thread onto the engine's lane and their results back. */
public final class Lane {
  private final TimedLane scheduler;
  private volatile boolean open = true;

  public Lane(TimedLane scheduler) {
    this.scheduler = scheduler;
  }

  /** Runs the task on the lane; what it throws fails the result. */
  public <T> CompletionStage<T> call(Supplier<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (!open) {
      result.completeExceptionally(new ReplicaClosedException());
      return result;
    }
    scheduler.run(
        () -> {
          try {
            if (!open) {
              throw new ReplicaClosedException();
            }
            result.complete(task.get());
          } catch (VirtualMachineError e) {
            result.completeExceptionally(e);
            throw e;
          } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
          }
        },
        task);
    return result;
  }

  /** Gives a task on the lane the result to complete, then or later; what it throws fails it. */
  public <T> CompletableFuture<T> until(Consumer<CompletableFuture<T>> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused =
        call(() -> {
              task.accept(result);
              return true;
            })
            .exceptionally(result::completeExceptionally);
    return result;
  }

  /**
   * Waits until a result is done. Must not be called on the lane.
   *
   * @throws ReplicaClosedException if the replica closes first, because its last tasks may not run
   */
  public void await(CompletableFuture<?> result) throws InterruptedException {
    while (!scheduler.await(result, Duration.ofSeconds(1))) {
      if (!open) {
        throw new ReplicaClosedException();
      }
    }
  }

  public boolean isOpen() {
    return open;
  }

  public void close() {
    open = false;
  }
}
