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
 * Decides which scopes are advertised to each peer. All scopes are advertised while that is cheap.
 * A replica with many scopes and many peers advertises only the scopes that a peer requests
 * (docs/design/0020-many-databases.md). Must be used only on the engine thread.
 */
final class Audiences {
  /** The number of scopes up to which all scopes are advertised to any number of peers. */
  private static final int SCOPES_FEW = 64;

  /**
   * With more scopes, the maximum number of advertised pairs of scope and peer. Each pair costs 130
   * bytes and three hashes.
   */
  private static final long PAIRS_MAX = 16_384;

  private static final Comparator<PeerLink> BY_PEER = Comparator.comparing(PeerLink::peer);

  private final ReplicaPorts ports;
  private final StoredReplica replica;
  private final ScopeSearches searches;

  /** The links to which all scopes are advertised, or all scopes that their replicator selects. */
  private final NavigableSet<PeerLink> shownAll = new TreeSet<>(BY_PEER);

  /** The links in {@link #shownAll} that could be switched to advertising on request. */
  private final NavigableSet<PeerLink> askable = new TreeSet<>(BY_PEER);

  private final Map<PeerLink, NamedScopes> asked = new LinkedHashMap<>();
  private final Map<ScopeId, Set<PeerLink>> byScope = new LinkedHashMap<>();

  Audiences(ReplicaPorts ports, EngineExecutor lane, StoredReplica replica) {
    this.ports = ports;
    this.replica = replica;
    this.searches = new ScopeSearches(lane, ports.ticker(), replica);
  }

  /** Adds a link before its handshake. Any earlier link to the same peer must have been removed. */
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

  /** Returns the links to which one of these scopes may be advertised, ordered by peer id. */
  List<PeerLink> of(Collection<ScopeId> scopes) {
    SortedSet<PeerLink> found = new TreeSet<>(shownAll);
    scopes.forEach(scope -> found.addAll(byScope.getOrDefault(scope, Set.of())));
    return List.copyOf(found);
  }

  /**
   * Matches a newly joined scope against the open requests, because a peer may have requested the
   * scope earlier.
   */
  void joined(ScopeId id) {
    replica.scope(id).ifPresent(scope -> asked.values().forEach(named -> named.offer(scope)));
  }

  /**
   * Switches links to advertising on request if there are too many scopes to advertise them all.
   */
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
