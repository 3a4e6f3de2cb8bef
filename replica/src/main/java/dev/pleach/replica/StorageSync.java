package dev.pleach.replica;

import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.remote.StorageWorker;
import dev.pleach.replica.internal.turns.Workers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A storage through which a replica syncs with others that are never online at the same time. It
 * runs on threads of its own, which end while there is nothing to do; methods may be called from
 * any thread.
 */
public final class StorageSync implements AutoCloseable {
  /** Longest time that is taken to write the last changes at the end. */
  static final Duration CLOSING_MAX = Duration.ofSeconds(5);

  private final Scheduler scheduler;
  private final StorageWorker worker;
  private final Runnable whenClosed;

  /**
   * Makes one.
   *
   * @param whenClosed runs once it has ended
   */
  StorageSync(Scheduler scheduler, StorageWorker worker, Runnable whenClosed) {
    this.scheduler = scheduler;
    this.worker = worker;
    this.whenClosed = whenClosed;
  }

  /** Returns how things stand. */
  public StorageStatus status() {
    return worker.status();
  }

  /**
   * Reads all that others have written, and writes all that is here, now. Fails with a {@link
   * dev.pleach.port.StorageException} if the storage cannot be used; it goes on trying by itself.
   */
  public CompletionStage<StorageStatus> sync() {
    return worker.sync();
  }

  /**
   * Syncs once more and ends; completes within 5 seconds. What has not been written until then is
   * written the next time. The storage is not closed.
   */
  public CompletionStage<Void> closeAsync() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    // The timer needs a worker of its own, because the engine and the storage may both be blocked.
    Scheduler.Cancellation timer =
        Workers.newWorker(scheduler).runAfter(CLOSING_MAX, () -> closed.complete(null));
    var unused = worker.finish().whenComplete((last, failure) -> closed.complete(null));
    return closed.thenRun(timer::cancel).thenRun(whenClosed);
  }

  /** As {@link #closeAsync}, and waits. */
  @Override
  public void close() {
    Workers.awaitUninterruptibly(scheduler, closeAsync().toCompletableFuture());
  }
}
