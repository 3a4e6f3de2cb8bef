package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SketchSizing;
import dev.pleach.dag.sync.internal.ScopeAgreement;
import dev.pleach.dag.sync.internal.ScopeMemory;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.session.SharedScope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Estimates the number of symbols for the first message of a scope sketch, from the sizes of past
 * differences with the peer.
 */
final class ScopeSketchEstimator {
  private final ScopeMemory memory;
  private final Map<ScopeId, Double> averages = new HashMap<>();
  private final Map<ScopeId, Sum128> agreedDigests = new HashMap<>();

  /** The scopes compared since they were last equal, whose earlier changes the peer knows. */
  private final Set<ScopeId> compared = new HashSet<>();

  ScopeSketchEstimator(ScopeMemory memory) {
    this.memory = memory;
  }

  private double average(ScopeId scope) {
    return averages.computeIfAbsent(
        scope, id -> memory.recall(id).map(ScopeAgreement::average).orElse(0.0));
  }

  /** Returns true if the last digest that both sides agreed on differs from the current digest. */
  boolean isKnownToDiffer(ScopeView view) {
    return memory.recall(view.id()).filter(a -> !a.digest().equals(view.digest())).isPresent();
  }

  /** Records the number of items that differed. */
  void recordDifferences(ScopeId scope, double items) {
    double before = average(scope);
    averages.put(scope, SketchSizing.average(before, before == 0, items));
    compared.add(scope);
  }

  /**
   * Records that a scope is equal on both sides. Nothing is stored for a scope that is small enough
   * to be listed, because it needs no sketch.
   */
  void recordAgreement(ScopeView view) {
    compared.remove(view.id());
    if (view.documentCount() > ScopeReconciler.LISTED_MAX
        && !view.digest().equals(agreedDigests.get(view.id()))) {
      agreedDigests.put(view.id(), view.digest());
      memory.rememberLazily(
          view.id(),
          () ->
              new ScopeAgreement(
                  view.digest(),
                  average(view.id()),
                  view.symbols(0, ScopeAgreement.PREFIX_SYMBOLS)));
    }
  }

  /** Returns the number of symbols to send first. */
  int initialSymbolCount(List<SharedScope> scopes) {
    double expected = 0;
    for (SharedScope scope : scopes) {
      double localChanges = scope.view().map(this::estimateLocalChanges).orElse(0.0);
      // The amount of local change is a reasonable estimate of the peer's amount of change.
      expected += Math.max(average(scope.id()), 2 * localChanges);
    }
    return SketchSizing.first(SketchKind.DOCUMENTS, expected);
  }

  /** Estimates the number of locally changed items that the peer does not know about. */
  private double estimateLocalChanges(ScopeView view) {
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
