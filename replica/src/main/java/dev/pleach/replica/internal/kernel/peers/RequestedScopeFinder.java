package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.port.Ticker;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Finds the scopes that peers have requested without a hint, as a listener does, by testing every
 * scope. Scopes that other peers have requested are tested first. The searches run round-robin and
 * use at most one third of the engine thread's time. Must be used only on the engine thread.
 */
final class RequestedScopeFinder {
  /**
   * The maximum number of scopes that are tested first. A waiting search keeps a reference to each.
   */
  private static final int LIKELY_MAX = 4_096;

  private final EngineExecutor executor;
  private final Ticker ticker;
  private final StoredReplica replica;

  /**
   * The searches that have not had a time slice yet. They run first, because most of them need only
   * one.
   */
  private final Map<RequestedScopes, Search> fresh = new LinkedHashMap<>();

  private final Map<RequestedScopes, Search> older = new LinkedHashMap<>();
  private boolean isScheduled;

  RequestedScopeFinder(EngineExecutor executor, Ticker ticker, StoredReplica replica) {
    this.executor = executor;
    this.ticker = ticker;
    this.replica = replica;
  }

  /** Starts or restarts the search for one peer. */
  void start(RequestedScopes requested, Collection<ScopeId> likely) {
    older.remove(requested);
    fresh.put(requested, new Search(requested, likely));
    if (!isScheduled) {
      isScheduled = true;
      executor.run(this::runSlice);
    }
  }

  void cancel(RequestedScopes requested) {
    fresh.remove(requested);
    older.remove(requested);
  }

  boolean isRunning(RequestedScopes requested) {
    return fresh.containsKey(requested) || older.containsKey(requested);
  }

  private void runSlice() {
    long began = ticker.nanos();
    try {
      while (!(fresh.isEmpty() && older.isEmpty()) && !executor.isTimeUp()) {
        Search search = (fresh.isEmpty() ? older : fresh).values().iterator().next();
        cancel(search.requested);
        if (search.advance()) {
          older.put(search.requested, search);
        } else {
          search.requested.advertiseFound();
        }
      }
    } finally {
      isScheduled = !(fresh.isEmpty() && older.isEmpty());
      if (isScheduled) {
        executor.runAfter(Duration.ofNanos(2 * (ticker.nanos() - began)), this::runSlice);
      }
    }
  }

  private final class Search {
    private final RequestedScopes requested;
    private Iterator<ScopeId> likely;
    private ScopeId next = ScopeId.of(new byte[32]);

    Search(RequestedScopes requested, Collection<ScopeId> likely) {
      this.requested = requested;
      this.likely = likely.stream().limit(LIKELY_MAX).toList().iterator();
    }

    /** Tests scopes until the time slice ends. Returns false if nothing is left to test. */
    boolean advance() {
      if (likely.hasNext()) {
        while (likely.hasNext() && requested.isSearching() && !executor.isTimeUp()) {
          replica.scope(likely.next()).ifPresent(requested::match);
        }
        if (!likely.hasNext()) {
          likely = Collections.emptyIterator();
          requested.advertiseFound(); // the peer is probably the only one with the missing scopes
        }
        return requested.isSearching();
      }
      for (ScopeView scope : replica.scopesFrom(next)) {
        if (!requested.isSearching() || executor.isTimeUp()) {
          next = scope.id();
          return requested.isSearching();
        }
        requested.match(scope);
      }
      return false;
    }
  }
}
