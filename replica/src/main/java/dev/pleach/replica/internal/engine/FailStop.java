package dev.pleach.replica.internal.engine;

import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The engine's lane with a fuse: the first {@link Error} that a task lets out ends the engine. What
 * memory holds after, say, an {@link OutOfMemoryError} in the middle of a task is anybody's guess,
 * and writing on from a guess would spoil the store, which is still sound.
 */
public final class FailStop implements ForwardingScheduler {
  private final Scheduler lane;
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile @Nullable Thread current;

  public FailStop(Scheduler lane) {
    this.lane = lane;
  }

  /** Completes on the lane with the error that blew the fuse. */
  public CompletionStage<Throwable> failure() {
    return failure.minimalCompletionStage();
  }

  @Override
  public Scheduler inner() {
    return lane;
  }

  @Override
  public void run(Runnable task) {
    lane.run(() -> guard(task));
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return lane.runAfter(delay, () -> guard(task));
  }

  private void guard(Runnable task) {
    Thread before = current; // a scheduler for tests may run a task within another
    current = Thread.currentThread();
    try {
      task.run();
    } catch (Error e) {
      failure.complete(e);
      throw e;
    } finally {
      current = before;
    }
  }

  /** Refuses all threads but the one that runs a task. */
  public void requireLane() {
    if (Thread.currentThread() != current) {
      throw new IllegalStateException("this may be called on the engine's lane alone");
    }
  }
}
