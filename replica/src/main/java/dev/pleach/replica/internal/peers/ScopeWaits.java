package dev.pleach.replica.internal.peers;

import dev.pleach.dag.ScopeId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/** Who waits until single scopes are in sync. For the engine's lane alone. */
final class ScopeWaits {
  private record Wait(CompletableFuture<Void> result, long sinceNanos) {}

  private final Map<ScopeId, Wait> waits = new HashMap<>();

  /** Of the awaited ones, those that some peer or storage has given all of. */
  private final Set<ScopeId> given = new LinkedHashSet<>();

  /** Returns a result of the caller's own, who may complete it to give up. */
  CompletableFuture<Void> add(ScopeId scope, long nowNanos) {
    return waits
        .computeIfAbsent(scope, any -> new Wait(new CompletableFuture<>(), nowNanos))
        .result()
        .copy();
  }

  boolean isAwaited(ScopeId scope) {
    return waits.containsKey(scope);
  }

  /** All that one peer or storage has of a scope is here. */
  void given(ScopeId scope) {
    if (isAwaited(scope)) {
      given.add(scope);
    }
  }

  /** Ends the waits for what was given, unless others have more, for a wait that began then. */
  void check(BiPredicate<ScopeId, Long> isMoreComing) {
    for (ScopeId scope : List.copyOf(given)) {
      Wait wait = waits.get(scope);
      if (wait != null && !isMoreComing.test(scope, wait.sinceNanos())) {
        forget(scope);
        wait.result().complete(null);
      }
    }
  }

  void fail(ScopeId scope, RuntimeException reason) {
    Wait wait = waits.get(scope);
    if (wait != null) {
      forget(scope);
      wait.result().completeExceptionally(reason);
    }
  }

  void fail(RuntimeException reason) {
    List.copyOf(waits.keySet()).forEach(scope -> fail(scope, reason));
  }

  private void forget(ScopeId scope) {
    waits.remove(scope);
    given.remove(scope);
  }
}
