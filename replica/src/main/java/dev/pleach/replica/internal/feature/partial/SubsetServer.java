package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the subsets of all scopes and peers. The searches of the subsets take turns, and use at
 * most half of the engine's time. Must be used only on the engine thread.
 */
final class SubsetServer {
  private static final Logger LOG = LoggerFactory.getLogger(SubsetServer.class);

  /** The estimated memory of one document in one subset, in bytes. */
  private static final int ENTRY_BYTES = 256;

  private final long entriesMax =
      Long.getLong(
          "pleach.subscriptions.documentsMax",
          Math.max(64 << 20, Runtime.getRuntime().maxMemory()) / 4 / ENTRY_BYTES);
  private final DocumentMatcher matcher;
  private final Map<ScopeId, ServedScope> scopes = new HashMap<>();
  private final Set<PeerSubset> searching = new LinkedHashSet<>();
  private final FormerSubsets former = new FormerSubsets();
  private final JobRunner.Handle job;
  private long entries;
  private long version;

  SubsetServer(JobRunner jobs, DocumentMatcher matcher) {
    this.matcher = matcher;
    this.job = jobs.register(JobRunner.Policy.THROTTLED, this::step);
  }

  PeerSubset open(ScopeView whole, SessionChannel channel, Runnable onReady) {
    version++;
    return scopes
        .computeIfAbsent(whole.id(), _ -> new ServedScope(whole, this, matcher))
        .open(channel, onReady);
  }

  /** Replaces the interests of a subset, or tries the same interests again. */
  void select(PeerSubset subset, List<Interest> interests) {
    Objects.requireNonNull(scopes.get(subset.id())).ensureEvaluator();
    boolean isFirst = subset.interests().isEmpty();
    subset.select(interests);
    if (isFirst && !subset.hasPeerFilters() && usage() < 1) {
      former.take(subset.id(), subset.channel().peer(), subset::restore, subset::restoreLater);
    }
  }

  void close(PeerSubset subset) {
    version++;
    if (!subset.hasPeerFilters() && subset.isReady()) {
      former.put(subset.id(), subset.channel().peer(), subset.states());
    }
    if (Objects.requireNonNull(scopes.get(subset.id())).close(subset)) {
      scopes.remove(subset.id());
    }
    searching.remove(subset);
  }

  /** Must be called after the subsets of a scope that was left are closed. */
  void onLeft(ScopeId scope) {
    former.removeAll(scope);
  }

  Optional<ServedScope> find(ScopeId scope) {
    return Optional.ofNullable(scopes.get(scope));
  }

  boolean hasSubsets(ScopeId scope) {
    return scopes.containsKey(scope);
  }

  /** Returns a number that grows whenever a subset is opened or closed. */
  long version() {
    return version;
  }

  void addEntries(int count) {
    entries += count;
  }

  /** Returns the used share of the memory for subsets. */
  double usage() {
    return (double) entries / entriesMax;
  }

  void schedule(PeerSubset subset) {
    searching.add(subset);
    job.start();
  }

  private boolean step() {
    if (!searching.isEmpty()) {
      PeerSubset next = searching.iterator().next();
      searching.remove(next);
      if (!next.isReady() && next.step()) {
        searching.add(next);
      }
    }
    return !searching.isEmpty();
  }

  void changed(CommitEvent change) {
    if (change.addsBlockOfType(Block.TYPE_PURGE)) {
      // A purge record enters a subset with its target, whose state the purge does not change.
      former.removeAll(change.scope());
    }
    change
        .documents()
        .forEach(document -> onChanged(change.scope(), document, change.added(), change.from()));
  }

  void documentCorrupted(ScopeId scope, DocumentId document) {
    onChanged(scope, document, List.of(), Optional.empty());
  }

  /** The change is already durable, so a failure here must not look like a failed commit. */
  private void onChanged(
      ScopeId id, DocumentId document, List<SignedBlock> added, Optional<PeerId> from) {
    former.invalidate(id, document);
    ServedScope scope = scopes.get(id);
    if (scope != null) {
      try {
        scope.onChanged(document, added, from);
      } catch (RuntimeException e) {
        LOG.warn(
            "subscriptions are evaluated again, because document {} cannot be matched",
            document,
            e);
        scope.failAll();
      }
    }
  }
}
