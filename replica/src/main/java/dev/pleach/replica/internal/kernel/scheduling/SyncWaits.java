package dev.pleach.replica.internal.kernel.scheduling;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * Tracks the callers that wait until peers are in sync, and when each wait began. Must be used only
 * on the engine thread.
 */
public final class SyncWaits {
  private record Wait(CompletableFuture<Void> result, long sinceNanos) {}

  private final List<Wait> waits = new ArrayList<>();

  public CompletableFuture<Void> add(long nowNanos) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    waits.add(new Wait(result, nowNanos));
    return result;
  }

  public boolean isEmpty() {
    return waits.isEmpty();
  }

  /** Completes each wait whose start time satisfies the predicate. */
  public void check(LongPredicate isInSync) {
    if (!waits.isEmpty()) {
      List<Wait> finished = waits.stream().filter(one -> isInSync.test(one.sinceNanos())).toList();
      waits.removeAll(finished);
      finished.forEach(wait -> wait.result().complete(null));
    }
  }

  public void fail(RuntimeException reason) {
    List<Wait> all = List.copyOf(waits);
    waits.clear();
    all.forEach(wait -> wait.result().completeExceptionally(reason));
  }
}
