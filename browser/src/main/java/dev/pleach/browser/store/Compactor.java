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
 * Compacts a page's store step by step, so that calls have their turns: when asked, and by itself a
 * while after documents were removed, also if the page was closed in between. For the store's
 * thread.
 */
public final class Compactor implements AutoCloseable {
  /** Long enough to gather erasures that come in a row, short enough for a visit of a page. */
  static final Duration DELAY = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  private final PageStore store;
  private final Scheduler lane;
  private final Supplier<CompletionStage<Void>> before;
  private Optional<Scheduler.Cancellation> coming = Optional.empty();
  private boolean isClosed;

  /**
   * Begins to watch a store.
   *
   * @param lane runs tasks on the store's thread
   * @param before deletes what is to go with each compaction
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

  /** After a failure the next erasure tries again, or the next start. */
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
                    LOG.warn("what was erased is still in the files: {}", failure.getMessage());
                  } else if (!isClosed && store.isCompactionDue()) {
                    plan();
                  }
                });
  }

  /** As {@link PageStore#compact}, while nobody waits. */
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
