package dev.pleach.replica.internal.feature.partial;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.replica.internal.FilterEvaluator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tests documents with the filters of one device. If the current task has no time for a test, the
 * document is queued, and a worker tests the queued documents one at a time. Must be used only on
 * the engine thread.
 */
final class InterestMatcher {
  /** The component that owns the filters. */
  interface Owner {
    FilterEvaluator evaluator();

    /** Called when a queued document was tested. {@link #matches} has a result during this call. */
    void onDecided(DocumentId document);

    /** Called if a queued document cannot be tested. The document then counts as matching. */
    void onFailure(DocumentId document, Throwable cause);
  }

  private record Result(Digest contentHash, List<FilterEvaluator.CompiledFilter> matching) {}

  private final DocumentMatcher documents;
  private final Map<Value.ByteString, FilterEvaluator.CompiledFilter> compiled;
  private final int resultsMax;
  private final Owner owner;

  /** The undecided documents, including the document that the worker is testing. */
  private final Set<DocumentId> queue = new LinkedHashSet<>();

  private final Map<DocumentId, Result> results = new LinkedHashMap<>();
  private List<FilterEvaluator.CompiledFilter> filtersOfResults = List.of();

  /**
   * The result of this document applies even if outdated, so that frequent changes cannot hide a
   * document.
   */
  private @Nullable DocumentId justDecided;

  private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);

  /**
   * Creates a matcher.
   *
   * @param compiled the filters, which the owner may change at any time
   * @param resultsMax the number of the worker's results that are cached
   */
  InterestMatcher(
      DocumentMatcher documents,
      Map<Value.ByteString, FilterEvaluator.CompiledFilter> compiled,
      int resultsMax,
      Owner owner) {
    this.documents = documents;
    this.compiled = compiled;
    this.resultsMax = resultsMax;
    this.owner = owner;
  }

  /**
   * Tests whether an interest selects a document. A filter that is not compiled selects nothing.
   *
   * @return empty if the document is undecided, and was queued
   */
  Optional<Boolean> matches(Interest interest, DocumentId document) {
    if (interest.isAll() || interest.idPrefixes().contains(document.prefix64())) {
      return Optional.of(true);
    }
    DocumentSnapshot state =
        interest.filters().isEmpty() ? null : documents.read(document).orElse(null);
    if (state == null) {
      return Optional.of(false);
    }
    Result cached = cachedResult(document, state);
    try {
      return Optional.of(
          interest.filters().stream()
              .map(compiled::get)
              .anyMatch(
                  filter ->
                      filter != null
                          && (cached != null
                              ? cached.matching().contains(filter)
                              : filter.matches(document, state))));
    } catch (FilterEvaluator.UndecidedException _) {
      enqueue(document);
      return Optional.empty();
    }
  }

  private @Nullable Result cachedResult(DocumentId document, DocumentSnapshot state) {
    Result result = results.get(document);
    return result != null
            && hasSameFilters()
            && (document.equals(justDecided) || result.contentHash().equals(state.contentHash()))
        ? result
        : null;
  }

  private boolean hasSameFilters() {
    return filtersOfResults.equals(List.copyOf(compiled.values()));
  }

  void enqueue(DocumentId document) {
    queue.add(document);
    if (idle.isDone()) {
      idle = new CompletableFuture<>();
      documents.runLater(this::testNext);
    }
  }

  boolean isQueued(DocumentId document) {
    return queue.contains(document);
  }

  int queueSize() {
    return queue.size();
  }

  /** Completes when no document is queued. */
  CompletionStage<Void> whenIdle() {
    return idle;
  }

  /** Discards the queued documents without notifying the owner. */
  void clear() {
    queue.clear();
    results.clear();
  }

  private void testNext() {
    if (queue.isEmpty()) {
      idle.complete(null);
      return;
    }
    if (!hasSameFilters()) {
      results.clear();
      filtersOfResults = List.copyOf(compiled.values());
    }
    DocumentId document = queue.iterator().next();
    try {
      Optional<DocumentSnapshot> state = documents.read(document);
      documents.whenEvaluated(
          state
              .map(one -> owner.evaluator().matchAsync(filtersOfResults, document, one))
              .orElse(CompletableFuture.completedFuture(List.of())),
          matching -> finish(document, state, matching, () -> owner.onDecided(document)),
          cause ->
              finish(document, state, filtersOfResults, () -> owner.onFailure(document, cause)));
    } catch (RuntimeException e) {
      finish(document, Optional.empty(), List.of(), () -> owner.onFailure(document, e));
    }
  }

  private void finish(
      DocumentId document,
      Optional<DocumentSnapshot> tested,
      List<FilterEvaluator.CompiledFilter> matching,
      Runnable notifyOwner) {
    documents.runLater(this::testNext);
    if (!hasSameFilters() || !queue.remove(document)) {
      return;
    }
    Optional<Digest> hash = tested.map(DocumentSnapshot::contentHash);
    results.remove(document);
    hash.ifPresent(one -> results.put(document, new Result(one, matching)));
    if (results.size() > resultsMax) {
      results.remove(results.keySet().iterator().next());
    }
    try {
      if (hash.isPresent()
          && !hash.equals(documents.read(document).map(DocumentSnapshot::contentHash))) {
        queue.add(document);
      }
      justDecided = document;
      notifyOwner.run();
    } catch (RuntimeException e) {
      owner.onFailure(document, e);
    } finally {
      justDecided = null;
    }
  }
}
