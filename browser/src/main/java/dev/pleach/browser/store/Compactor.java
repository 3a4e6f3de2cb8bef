package dev.pleach.browser.store;

import dev.pleach.port.Scheduler;
import dev.pleach.port.support.internal.Stages;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the store of a web page step by step, so that other calls can run in between. A
 * compaction starts on request, and automatically some time after documents were removed, even if
 * the page was closed in the meantime. Must be called on the store's thread.
 */
public final class Compactor implements AutoCloseable {
  /**
   * The delay before an automatic compaction. It is long enough to batch consecutive erasures, and
   * short enough to elapse during a visit to the page.
   */
  static final Duration DELAY = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  private final PageStore store;
  private final Scheduler executor;
  private final Supplier<CompletionStage<Void>> beforeCompaction;
  private Optional<Scheduler.Cancellation> scheduled = Optional.empty();
  private boolean isClosed;

  /**
   * Starts watching a store for removed documents.
   *
   * @param executor runs tasks on the store's thread
   * @param beforeCompaction runs before each compaction, and deletes further data that the
   *     compaction should remove
   */
  public Compactor(
      PageStore store, Scheduler executor, Supplier<CompletionStage<Void>> beforeCompaction) {
    this.store = store;
    this.executor = executor;
    this.beforeCompaction = beforeCompaction;
    store.onRemoval(this::schedule);
    if (store.isCompactionDue()) {
      schedule();
    }
  }

  private void schedule() {
    if (scheduled.isEmpty() && !isClosed) {
      scheduled = Optional.of(executor.runAfter(DELAY, this::compactIfDue));
    }
  }

  /**
   * Compacts the store if documents were removed. After a failure, the next erasure or the next
   * start triggers another attempt.
   */
  private void compactIfDue() {
    if (isClosed || !store.isCompactionDue()) {
      scheduled = Optional.empty();
      return;
    }
    Stages.onEnd(
        compact(),
        (_, failure) -> {
          scheduled = Optional.empty();
          if (!isClosed && failure != null) {
            LOG.warn("erased data is still in the files: {}", failure.getMessage());
          } else if (!isClosed && store.isCompactionDue()) {
            schedule();
          }
        });
  }

  /** Compacts the store like {@link PageStore#compact}, but without blocking. */
  public CompletionStage<Void> compact() {
    long removals = store.removals();
    return beforeCompaction
        .get()
        .thenCompose(
            _ -> {
              CompletableFuture<Void> done = new CompletableFuture<>();
              submit(() -> step(store.beginCompaction(), removals, done), done);
              return done;
            });
  }

  private void step(Compaction compaction, long removals, CompletableFuture<Void> done) {
    if (compaction.step()) {
      submit(() -> step(compaction, removals, done), done);
    } else {
      store.onCompacted(removals);
      done.complete(null);
    }
  }

  /** Runs a step between two calls, because a step would split the log record of a call. */
  private void submit(Runnable step, CompletableFuture<Void> done) {
    Runnable guarded =
        () -> {
          try {
            step.run();
          } catch (RuntimeException e) {
            done.completeExceptionally(e);
          }
        };
    executor.run(() -> store.whenDurable(guarded));
  }

  @Override
  public void close() {
    isClosed = true;
    scheduled.ifPresent(Scheduler.Cancellation::cancel);
  }
}
