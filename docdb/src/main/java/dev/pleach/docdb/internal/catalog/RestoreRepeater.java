package dev.pleach.docdb.internal.catalog;

import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.replica.NotAllowedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Repeats the restore of a collection before this device writes to the collection. A removal can
 * revoke the original restore, which would otherwise hide the writes of the remaining members.
 * Thread-safe.
 */
final class RestoreRepeater implements Supplier<CompletionStage<?>> {
  private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

  private final EngineInvoker executor;
  private final Catalogue catalogue;
  private final String name;
  private volatile Check last = new Check(-1, DONE);

  private record Check(long catalogueChanges, CompletableFuture<?> result) {}

  RestoreRepeater(EngineInvoker executor, Catalogue catalogue, String name) {
    this.executor = executor;
    this.catalogue = catalogue;
    this.name = name;
  }

  /** Completes when a write may start. Fails if the store has refused the restore. */
  @Override
  public CompletionStage<?> get() {
    Check check = last;
    long changes = catalogue.changeCount();
    if (check.catalogueChanges() != changes || check.result().isCompletedExceptionally()) {
      check = new Check(changes, catalogue.hasRevocableRestore(name) ? repeat() : DONE);
      last = check;
    }
    return check.result();
  }

  /** A member who may write only some collections cannot write the catalogue. */
  private CompletableFuture<?> repeat() {
    return executor
        .compose(() -> catalogue.repeatRestore(name))
        .exceptionally(
            failure -> {
              RuntimeException cause = Tasks.unwrapped(failure);
              if (cause instanceof NotAllowedException) {
                return null;
              }
              throw cause;
            })
        .toCompletableFuture();
  }
}
