package dev.pleach.browser.store;

import dev.pleach.port.Scheduler;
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
  private final Scheduler lane;
  private final Supplier<CompletionStage<Void>> before;
  private Optional<Scheduler.Cancellation> coming = Optional.empty();
  private boolean isClosed;

  /**
   * Starts watching a store for removed documents.
   *
   * @param lane runs tasks on the store's thread
   * @param before runs before each compaction, and deletes further data that the compaction should
   *     remove
   */
  public Compactor(PageStore store, Scheduler lane, Supplier<CompletionStage<Void>> before) {
    this.store = store;
    this.lane = lane;
    this.before = before;
    store.onRemoval(this::plan);
    if (store.isCompactionDue()) {
      plan();
    }
  }

  private void plan() {
    if (coming.isEmpty() && !isClosed) {
      coming = Optional.of(lane.runAfter(DELAY, this::compactIfDue));
    }
  }

  /**
   * Compacts the store if documents were removed. After a failure, the next erasure or the next
   * start triggers another attempt.
   */
  private void compactIfDue() {
    if (isClosed || !store.isCompactionDue()) {
      coming = Optional.empty();
      return;
    }
    var unused =
        compact()
            .whenComplete(
                (done, failure) -> {
                  coming = Optional.empty();
                  if (!isClosed && failure != null) {
                    LOG.warn("erased data is still in the files: {}", failure.getMessage());
                  } else if (!isClosed && store.isCompactionDue()) {
                    plan();
                  }
                });
  }

  /** Compacts the store like {@link PageStore#compact}, but without blocking. */
  public CompletionStage<Void> compact() {
    long removals = store.removals();
    return before
        .get()
        .thenCompose(
            deleted -> {
              CompletableFuture<Void> done = new CompletableFuture<>();
              Compaction compaction = store.engine().compaction();
              lane.run(() -> step(compaction, removals, done));
              return done;
            });
  }

  private void step(Compaction compaction, long removals, CompletableFuture<Void> done) {
    try {
      if (compaction.step()) {
        lane.run(() -> step(compaction, removals, done));
        return;
      }
      store.compacted(removals);
    } catch (RuntimeException e) {
      done.completeExceptionally(e);
      return;
    }
    done.complete(null);
  }

  @Override
  public void close() {
    isClosed = true;
    coming.ifPresent(Scheduler.Cancellation::cancel);
  }
}
