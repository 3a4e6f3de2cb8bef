package dev.pleach.replica.internal.peers;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Which peers are shown which scopes. A peer is shown all while that costs little; on a replica
 * with many scopes and many peers, only those that it names (docs/design/0020-many-databases.md).
 * For the engine's lane alone.
 */
final class Audiences {
  /** So many scopes are shown to any number of peers. */
  private static final int SCOPES_FEW = 64;

  /** Of more, so many pairs of a scope and a peer; each takes 130 bytes and three hashes. */
  private static final long PAIRS_MAX = 16_384;

  private static final Comparator<PeerLink> BY_PEER = Comparator.comparing(PeerLink::peer);

  private final ReplicaPorts ports;
  private final StoredReplica replica;
  private final ScopeSearches searches;

  /** Those that are shown all, or what their replicator selects. */
  private final NavigableSet<PeerLink> shownAll = new TreeSet<>(BY_PEER);

  /** Those of them that could be asked instead. */
  private final NavigableSet<PeerLink> askable = new TreeSet<>(BY_PEER);

  private final Map<PeerLink, NamedScopes> asked = new LinkedHashMap<>();
  private final Map<ScopeId, Set<PeerLink>> byScope = new LinkedHashMap<>();

  Audiences(ReplicaPorts ports, EngineExecutor lane, StoredReplica replica) {
    this.ports = ports;
    this.replica = replica;
    this.searches = new ScopeSearches(lane, ports.ticker(), replica);
  }

  /** Takes a link in before it greets; an earlier one of its peer has been removed. */
  void add(PeerLink link) {

    shownAll.add(link);
    if (link.shown().selection().isAll()) {
      askable.add(link);
      if (isOverBudget()) {
        ask(link);
      }
    }
  }

  void remove(PeerLink link) {
    if (shownAll.ceiling(link) == link) {
      shownAll.remove(link);
      askable.remove(link);
    }
    NamedScopes named = asked.remove(link);
    if (named != null) {
      searches.end(named);
      for (ScopeId scope : named.found()) {
        byScope.computeIfPresent(
            scope, (id, all) -> all.remove(link) && all.isEmpty() ? null : all);
      }
    }
  }

  /** Returns those who may be shown one of these scopes, in the order of their ids. */
  List<PeerLink> of(Collection<ScopeId> scopes) {
    SortedSet<PeerLink> found = new TreeSet<>(shownAll);
    scopes.forEach(scope -> found.addAll(byScope.getOrDefault(scope, Set.of())));
    return List.copyOf(found);
  }

  /** A scope may have been named before it was here. */
  void joined(ScopeId id) {
    replica.scope(id).ifPresent(scope -> asked.values().forEach(named -> named.offer(scope)));
  }

  /** Begins to ask peers that were shown all, if the scopes have become too many for that. */
  void keepWithinBudget() {
    while (isOverBudget()) {
      PeerLink link = askable.last();
      List<ScopeId> shared = List.copyOf(link.status().shared());
      shared.forEach(ask(link)::add);
      link.scopesChanged();
    }
  }

  private boolean isOverBudget() {
    long scopes = replica.scopes().size();
    return scopes > SCOPES_FEW && scopes * askable.size() > PAIRS_MAX;
  }

  private NamedScopes ask(PeerLink link) {
    shownAll.remove(link);
    askable.remove(link);
    NamedScopes named =
        new NamedScopes(
            link.peer().key(),
            ports.keys().peerKey().publicKey(),
            scope -> byScope.computeIfAbsent(scope, id -> new TreeSet<>(BY_PEER)).add(link),
            link::scopesChanged);
    asked.put(link, named);
    link.shown().showOnly(Optional.of(named.found()));
    return named;
  }

  void heard(PeerLink link, SessionOutput output) {
    NamedScopes named = asked.get(link);
    if (named == null) {
      return;
    }
    if (output instanceof SessionOutput.ScopesNamed more) {
      if (named.take(more, replica)) {
        searches.begin(named, byScope.keySet());
      }
    } else {
      remove(link);
      shownAll.add(link);
      link.shown().showOnly(Optional.empty());
      link.scopesChanged();
    }
  }
}
