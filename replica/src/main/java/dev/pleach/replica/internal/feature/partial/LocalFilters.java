package dev.pleach.replica.internal.feature.partial;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.internal.FilterEvaluator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Evaluates the subscriptions and requests of one partial scope on its local documents. Must be
 * used only on the engine thread.
 */
final class LocalFilters implements InterestMatcher.Owner {
  private static final int RESULTS_MAX = 16_384;

  private final ScopeId id;
  private final LimitedScope scope;
  private final DocumentMatcher matcher;
  private final Runnable onOpened;
  private final Consumer<DocumentId> onDecided;
  private final InterestMatcher interests;
  private final Map<Value.ByteString, FilterEvaluator.CompiledFilter> compiled = new HashMap<>();
  private Optional<FilterEvaluator> evaluator = Optional.empty();
  private CompletableFuture<Void> opening = CompletableFuture.completedFuture(null);
  private boolean isClosed;

  LocalFilters(
      ScopeId id,
      LimitedScope scope,
      DocumentMatcher matcher,
      Runnable onOpened,
      Consumer<DocumentId> onDecided) {
    this.id = id;
    this.scope = scope;
    this.matcher = matcher;
    this.onOpened = onOpened;
    this.onDecided = onDecided;
    this.interests = new InterestMatcher(matcher, compiled, RESULTS_MAX, this);
  }

  /** Must precede each use. Returns false if a filter cannot be evaluated now. */
  boolean compile() {
    if (evaluator.isEmpty()) {
      Stages.ignore(open());
      return false;
    }
    Set<Value.ByteString> filters = scope.wanted().filters();
    for (Value.ByteString obsolete :
        compiled.keySet().stream().filter(one -> !filters.contains(one)).toList()) {
      Objects.requireNonNull(compiled.remove(obsolete)).remove();
    }
    filters.forEach(
        filter ->
            compiled.computeIfAbsent(
                filter, _ -> evaluator.orElseThrow().add(filter).orElse(null)));
    return compiled.size() == filters.size();
  }

  /** Returns true also for an undecided document, which is passed to {@code onDecided} later. */
  boolean isSubscribed(DocumentId document) {
    return scope.fetched().contains(document)
        || interests.matches(scope.stored(), document).orElse(true);
  }

  boolean isRequested(DocumentId document) {
    return interests.matches(scope.wanted(), document).orElse(true);
  }

  boolean isUndecided(DocumentId document) {
    return interests.isQueued(document);
  }

  boolean isOpen() {
    return evaluator.isPresent();
  }

  boolean hasUndecided() {
    return interests.queueSize() > 0;
  }

  CompletionStage<Void> whenAllDecided() {
    return interests.whenIdle();
  }

  @Override
  public FilterEvaluator evaluator() {
    return evaluator.orElseThrow();
  }

  @Override
  public void onDecided(DocumentId document) {
    onDecided.accept(document);
  }

  @Override
  public void onFailure(DocumentId document, Throwable cause) {
    onDecided.accept(document);
  }

  /** Returns true if a document has taken the id of a document whose erasure is still unknown. */
  boolean awaitsErasure(DocumentId document) {
    return matcher.read(document).filter(state -> evaluator().lacksId(document, state)).isPresent();
  }

  /**
   * Tests a state during its commit.
   *
   * @param ifUndecided the result if the filters cannot be evaluated now
   */
  boolean mayWant(DocumentId document, DocumentSnapshot state, boolean ifUndecided) {
    if (evaluator.isEmpty() || !compile()) {
      return ifUndecided;
    }
    try {
      return scope.fetched().contains(document)
          || scope.wanted().idPrefixes().contains(document.prefix64())
          || compiled.values().stream().anyMatch(filter -> filter.matches(document, state));
    } catch (FilterEvaluator.UndecidedException _) {
      return ifUndecided;
    }
  }

  /** Completes when the evaluator is open, or cannot be opened now. */
  CompletionStage<Void> open() {
    if (evaluator.isEmpty() && opening.isDone() && !isClosed) {
      opening = new CompletableFuture<>();
      matcher.openEvaluator(id, this::onOpened);
    }
    return opening;
  }

  private void onOpened(Optional<FilterEvaluator> opened) {
    evaluator = opened;
    if (isClosed) {
      close();
    } else if (opened.isPresent()) {
      onOpened.run();
    }
    opening.complete(null);
  }

  void close() {
    isClosed = true;
    interests.clear();
    evaluator.ifPresent(FilterEvaluator::close);
  }
}
