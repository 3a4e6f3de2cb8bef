package dev.pleach.replica.internal.peers;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.port.Ticker;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Finds the scopes that peers have requested without a hint, as peers of earlier releases do, by
 * testing every scope. Scopes that other peers have requested are tested first. The searches run
 * round-robin and use at most one third of the engine thread's time. Must be used only on the
 * engine thread.
 */
final class ScopeSearches {
  /**
   * The maximum number of scopes that are tested first. A waiting search keeps a reference to each.
   */
  private static final int LIKELY_MAX = 4_096;

  private final EngineExecutor lane;
  private final Ticker ticker;
  private final StoredReplica replica;

  /**
   * The searches that have not had a time slice yet. They run first, because most of them need only
   * one.
   */
  private final Map<NamedScopes, Search> fresh = new LinkedHashMap<>();

  private final Map<NamedScopes, Search> older = new LinkedHashMap<>();
  private boolean isDue;

  ScopeSearches(EngineExecutor lane, Ticker ticker, StoredReplica replica) {
    this.lane = lane;
    this.ticker = ticker;
    this.replica = replica;
  }

  /** Starts or restarts the search for one peer. */
  void begin(NamedScopes named, Collection<ScopeId> likely) {
    older.remove(named);
    fresh.put(named, new Search(named, likely));
    if (!isDue) {
      isDue = true;
      lane.run(this::turn);
    }
  }

  void end(NamedScopes named) {
    fresh.remove(named);
    older.remove(named);
  }

  private void turn() {
    long began = ticker.nanos();
    try {
      while (!(fresh.isEmpty() && older.isEmpty()) && !lane.isTimeUp()) {
        Search search = (fresh.isEmpty() ? older : fresh).values().iterator().next();
        end(search.named);
        if (search.goesOn()) {
          older.put(search.named, search);
        } else {
          search.named.showFound();
        }
      }
    } finally {
      isDue = !(fresh.isEmpty() && older.isEmpty());
      if (isDue) {
        lane.runAfter(Duration.ofNanos(2 * (ticker.nanos() - began)), this::turn);
      }
    }
  }

  private final class Search {
    private final NamedScopes named;
    private Iterator<ScopeId> likely;
    private ScopeId next = ScopeId.of(new byte[32]);

    Search(NamedScopes named, Collection<ScopeId> likely) {
      this.named = named;
      this.likely = likely.stream().limit(LIKELY_MAX).toList().iterator();
    }

    /** Tests scopes until the time slice ends. Returns false if nothing is left to test. */
    boolean goesOn() {
      if (likely.hasNext()) {
        while (likely.hasNext() && named.isSearching() && !lane.isTimeUp()) {
          replica.scope(likely.next()).ifPresent(named::offer);
        }
        if (!likely.hasNext()) {
          likely = Collections.emptyIterator();
          named.showFound(); // the peer is probably the only one with the missing scopes
        }
        return named.isSearching();
      }
      for (ScopeView scope : replica.scopesFrom(next)) {
        if (!named.isSearching() || lane.isTimeUp()) {
          next = scope.id();
          return named.isSearching();
        }
        named.offer(scope);
      }
      return false;
    }
  }
}
