package dev.pleach.replica.internal.engine;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.replica.internal.feature.purge.PurgeService;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.kernel.store.LocalStore;

/**
 * Reports the document counts and digests of the joined scopes. Must be used only on the engine
 * thread.
 */
public final class ScopeStatistics {
  private final LocalStore local;
  private final StoredReplica stored;
  private final PurgeService purges;

  ScopeStatistics(LocalStore local, StoredReplica stored, PurgeService purges) {
    this.local = local;
    this.stored = stored;
    this.purges = purges;
  }

  public Sum128 digest(ScopeId scope) {
    return stored.scope(scope).map(ScopeView::digest).orElse(Sum128.ZERO);
  }

  public long documentCount(ScopeId scope) {
    return stored.scope(scope).map(this::documentCount).orElse(0L);
  }

  private long documentCount(ScopeView scope) {
    return Math.max(
        0,
        scope.documentCount()
            - purges.recordCount(scope.id())
            - local.hidden().in(scope.id()).size());
  }

  long totalDocumentCount() {
    long hidden =
        local.hidden().scopes().stream()
            .filter(scope -> stored.scope(scope).isPresent())
            .mapToLong(scope -> local.hidden().in(scope).size())
            .sum();
    return Math.max(0, stored.documentCount() - purges.recordCount() - hidden);
  }
}
