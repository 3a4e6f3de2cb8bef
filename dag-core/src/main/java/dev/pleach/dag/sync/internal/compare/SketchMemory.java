package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sketch.SketchKind;
import dev.pleach.dag.sketch.SketchSizing;
import dev.pleach.dag.sync.ScopeAgreement;
import dev.pleach.dag.sync.ScopeMemory;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Sizes of past differences with the peer, and so the size of the next first flight. */
final class SketchMemory {
  private final ScopeMemory memory;
  private final Map<ScopeId, Double> averages = new HashMap<>();
  private final Map<ScopeId, Sum128> remembered = new HashMap<>();

  /** Compared since they were last equal: what had changed until then has been told. */
  private final Set<ScopeId> compared = new HashSet<>();

  SketchMemory(ScopeMemory memory) {
    this.memory = memory;
  }

  private double average(ScopeId scope) {
    return averages.computeIfAbsent(
        scope, id -> memory.recall(id).map(ScopeAgreement::average).orElse(0.0));
  }

  /** True if both sides are remembered to have had another digest once. */
  boolean isKnownToDiffer(ScopeView view) {
    return memory.recall(view.id()).filter(a -> !a.digest().equals(view.digest())).isPresent();
  }

  /** Notes how many items differed. */
  void differed(ScopeId scope, double items) {
    double before = average(scope);
    averages.put(scope, SketchSizing.average(before, before == 0, items));
    compared.add(scope);
  }

  /** Both sides have the same now. A scope that is listed needs no sketch, nor a memory of one. */
  void agreed(ScopeView view) {
    compared.remove(view.id());
    if (view.documentCount() > ScopeExchanges.LISTED_MAX
        && !view.digest().equals(remembered.get(view.id()))) {
      remembered.put(view.id(), view.digest());
      memory.remember(
          view.id(),
          new ScopeAgreement(
              view.digest(), average(view.id()), view.symbols(0, ScopeAgreement.PREFIX_SYMBOLS)));
    }
  }

  /** Returns the number of symbols to begin with. */
  int firstFlight(List<SharedScope> scopes) {
    double expected = 0;
    for (SharedScope scope : scopes) {
      double ownChange = scope.view().map(this::ownChange).orElse(0.0);
      // As much as has changed here is a fair guess of what has changed there.
      expected += Math.max(average(scope.id()), 2 * ownChange);
    }
    return SketchSizing.first(SketchKind.DOCUMENTS, expected);
  }

  /** Estimates how many items have changed here that the peer knows nothing of. */
  private double ownChange(ScopeView view) {
    if (compared.contains(view.id())) {
      return 0;
    }
    Optional<ScopeAgreement> before =
        memory.recall(view.id()).filter(a -> !a.digest().equals(view.digest()));
    return before
        .map(a -> view.symbols(0, a.prefix().count()).minus(a.prefix()).estimate())
        .orElse(0.0);
  }
}
