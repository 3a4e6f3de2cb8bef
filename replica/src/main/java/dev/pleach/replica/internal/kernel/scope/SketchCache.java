package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.Sum128;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Limits the memory that the sketches of all scopes use. Scopes with few documents retain no
 * sketch, because their documents are listed instead. Of the other scopes, the most recently
 * compared ones retain their sketch. Symbols beyond the cached ones are computed by a scan, and the
 * last scan is cached for the next peer. Must be used only on the engine thread.
 */
final class SketchCache {
  /** The maximum number of scopes that retain a sketch, which needs 128 KiB each. */
  static final int SKETCHES_MAX = 256;

  /** The number of documents up to which a scope retains no sketch. */
  static final int SMALL_SCOPE_DOCUMENTS = 100;

  private final Map<ScopeId, ScopeSummary> cached = new LinkedHashMap<>(16, 0.75f, true);
  private final Consumer<ScopeId> onRetained;
  private Optional<Scan> lastScan = Optional.empty();

  private record Scan(ScopeId scope, Sum128 digest, Symbols symbols) {}

  /** Creates a cache that notifies a listener of each scope that begins to retain a sketch. */
  SketchCache(Consumer<ScopeId> onRetained) {
    this.onRetained = onRetained;
  }

  /**
   * Records that a scope's sketch was built or used, and evicts the least recently used sketch if
   * there are too many.
   */
  void markUsed(JoinedScope scope, ScopeSummary summary) {
    if (summary.documents() <= SMALL_SCOPE_DOCUMENTS) {
      summary.dropSketch();
      cached.remove(scope.id());
      return;
    }
    if (cached.put(scope.id(), summary) == null) {
      onRetained.accept(scope.id());
    }
    if (cached.size() > SKETCHES_MAX) {
      Iterator<ScopeSummary> oldest = cached.values().iterator();
      oldest.next().dropSketch();
      oldest.remove();
    }
  }

  void evict(ScopeId scope) {
    cached.remove(scope);
    lastScan = lastScan.filter(scan -> !scan.scope().equals(scope));
  }

  /** Returns symbols beyond the cached ones, and reuses the last scan if it contains them. */
  Symbols uncachedSymbols(JoinedScope scope, int from, int count, Supplier<Symbols> scan) {
    Optional<Symbols> known =
        lastScan
            .filter(old -> old.scope().equals(scope.id()) && old.digest().equals(scope.digest()))
            .map(Scan::symbols)
            .filter(old -> old.from() <= from && old.end() >= from + count);
    Symbols symbols = known.orElseGet(scan);
    if (known.isEmpty()) {
      lastScan = Optional.of(new Scan(scope.id(), scope.digest(), symbols));
    }
    return symbols.run(from, count);
  }
}
