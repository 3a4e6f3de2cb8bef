package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.feature.partial.PartialSyncService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Caches the links that receive every commit of a scope, so that a commit does not visit each
 * subscriber. Must be used only on the engine thread.
 */
final class UnfilteredLinks {
  private final ScopeAdvertiser advertiser;
  private final PartialSyncService partial;
  private final Map<ScopeId, List<PeerLink>> cache = new HashMap<>();
  private long cachedVersion;

  UnfilteredLinks(ScopeAdvertiser advertiser, PartialSyncService partial) {
    this.advertiser = advertiser;
    this.partial = partial;
  }

  /** Returns the links that may share a scope, and that list no subset of the scope. */
  List<PeerLink> of(ScopeId scope) {
    long version = advertiser.version() + partial.subsetsVersion();
    if (version != cachedVersion) {
      cachedVersion = version;
      cache.clear();
    }
    if (!partial.hasSubsets(scope)) {
      return advertiser.linksFor(List.of(scope));
    }
    return cache.computeIfAbsent(
        scope,
        _ ->
            advertiser.linksFor(List.of(scope)).stream()
                .filter(link -> !link.subscriptions().hasSubset(scope))
                .toList());
  }
}
