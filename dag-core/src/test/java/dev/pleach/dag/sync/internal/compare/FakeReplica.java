package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.Flow;
import dev.pleach.dag.sync.internal.ReplicaView;
import dev.pleach.dag.sync.internal.ScopeAgreement;
import dev.pleach.dag.sync.internal.ScopeMemory;
import dev.pleach.dag.sync.internal.ScopeView;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A replica of {@link FakeScope}s that also stores its agreements with one peer. */
final class FakeReplica implements ReplicaView, ScopeMemory {
  final Map<ScopeId, ScopeAgreement> agreements = new HashMap<>();
  Flow flow = Flow.BOTH;
  Flow flowLimit = Flow.BOTH;
  boolean isSubscriber;

  private final Map<ScopeId, FakeScope> scopes = new LinkedHashMap<>();

  FakeScope join(String name) {
    FakeScope scope = new FakeScope(name);
    scopes.put(scope.id(), scope);
    return scope;
  }

  void leave(FakeScope scope) {
    scopes.remove(scope.id());
  }

  /** Stores the current state of a scope as the result of an earlier connection. */
  void rememberAgreement(FakeScope scope, double average) {
    Symbols prefix = scope.symbols(0, ScopeAgreement.PREFIX_SYMBOLS);
    remember(scope.id(), new ScopeAgreement(scope.digest(), average, prefix));
  }

  @Override
  public Collection<? extends ScopeView> scopes() {
    return scopes.values();
  }

  @Override
  public Optional<ScopeView> scope(ScopeId scope) {
    return Optional.ofNullable(scopes.get(scope));
  }

  @Override
  public Optional<ScopeView> scopeOf(DocumentId document) {
    return scopes.values().stream()
        .filter(scope -> scope.document(document).isPresent())
        .map(ScopeView.class::cast)
        .findFirst();
  }

  @Override
  public Flow flow() {
    return flow;
  }

  @Override
  public Flow flowLimit(ScopeId scope) {
    return flowLimit;
  }

  @Override
  public boolean isSubscriber(ScopeId scope) {
    return isSubscriber;
  }

  @Override
  public Optional<ScopeAgreement> recall(ScopeId scope) {
    return Optional.ofNullable(agreements.get(scope));
  }

  @Override
  public void remember(ScopeId scope, ScopeAgreement agreement) {
    agreements.put(scope, agreement);
  }
}
