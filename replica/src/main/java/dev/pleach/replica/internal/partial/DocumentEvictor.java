package dev.pleach.replica.internal.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.sync.DocumentState;
import dev.pleach.port.Ticker;
import dev.pleach.replica.FilterEvaluator;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.Acceptance;
import dev.pleach.replica.internal.store.LocalStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Removes the documents of one partial scope that this device no longer wants, once a peer that
 * stores the whole scope has accepted them. Must be used only on the engine thread.
 */
final class DocumentEvictor {
  /**
   * Combines the evictions of a burst of changes, and lets the peers learn of a new interest first.
   */
  private static final Duration DELAY = Duration.ofSeconds(1);

  private static final int DOCUMENTS_PER_STEP = 128;

  /**
   * A peer may find a document matching that does not match here, for example while the document
   * waits for a transaction there. Such a document is evicted only this often in an hour.
   */
  private static final int REPEATED_EVICTIONS_MAX = 2;

  private static final Duration REPETITION_PERIOD = Duration.ofHours(1);
  private static final int REMEMBERED_EVICTIONS_MAX = 16_384;

  private final ScopeId id;
  private final LimitedScope scope;
  private final LocalStore local;
  private final DocumentMatcher matcher;
  private final DocumentDiscarder discarder;
  private final Ticker ticker;
  private final JobRunner jobs;
  private final JobRunner.Handle job;
  private final Set<DocumentId> unchecked = new LinkedHashSet<>();

  /** The documents that are not subscribed to, but cannot be evicted yet. */
  private final Set<DocumentId> postponed = new LinkedHashSet<>();

  private final Map<DocumentState, Integer> evictionCounts = new LinkedHashMap<>();
  private long countedSinceNanos;
  private long countedVersion;

  /** The key at which the check of all documents continues. */
  private Optional<byte[]> scanFrom = Optional.empty();

  /** The documents that would be evicted if a peer accepted them. */
  private final Set<DocumentId> unaccepted = new LinkedHashSet<>();

  private Optional<Acceptance.Request> request = Optional.empty();

  /** The acceptance for the running eviction. A later eviction needs a new acceptance. */
  private Optional<Acceptance> acceptance = Optional.empty();

  private Optional<FilterEvaluator> evaluator = Optional.empty();
  private final Map<Value.ByteString, FilterEvaluator.CompiledFilter> compiled = new HashMap<>();
  private CompletableFuture<Void> opening = CompletableFuture.completedFuture(null);
  private boolean isClosed;

  DocumentEvictor(
      ScopeId id,
      LimitedScope scope,
      LocalStore local,
      DocumentMatcher matcher,
      DocumentDiscarder discarder,
      JobRunner jobs,
      Ticker ticker) {
    this.id = id;
    this.scope = scope;
    this.local = local;
    this.matcher = matcher;
    this.discarder = discarder;
    this.ticker = ticker;
    this.jobs = jobs;
    this.job = jobs.register(JobRunner.Policy.RETRYING, this::step);
  }

  void checkAll() {
    scanFrom = Optional.of(new byte[0]);
    job.startAfter(DELAY);
  }

  void check(Collection<DocumentId> documents) {
    unchecked.addAll(documents);
    if (hasWork()) {
      job.startAfter(DELAY);
    }
  }

  /** Checks the postponed documents again, because a peer is in sync or a request has ended. */
  void checkPostponed() {
    check(postponed);
    postponed.clear();
  }

  /** Evicts without the delay. The result never fails, because the background job tries again. */
  CompletionStage<Void> evictNow() {
    ensureEvaluator();
    return opening
        .thenCompose(opened -> jobs.runNow(JobRunner.Policy.CONTINUOUS, this::step))
        .thenCompose(
            checked ->
                request
                    .map(Acceptance.Request::answered)
                    .orElse(CompletableFuture.completedFuture(null)))
        .exceptionally(failure -> null);
  }

  private CompletionStage<Void> onAccepted(Acceptance received) {
    unchecked.addAll(unaccepted);
    unaccepted.clear();
    acceptance = Optional.of(received);
    return jobs.runNow(JobRunner.Policy.CONTINUOUS, this::step)
        .whenComplete(
            (done, failure) -> {
              acceptance = Optional.empty();
              check(List.of());
            });
  }

  /** Asks the peers while documents need an acceptance. Further documents need a new question. */
  private void updateRequest() {
    boolean isNeeded = !unaccepted.isEmpty() && !isClosed;
    if (!isNeeded || acceptance.isEmpty()) {
      Optional<Acceptance.Request> former = request;
      request =
          isNeeded
              ? former.or(() -> Optional.of(discarder.requestAcceptance(id, this::onAccepted)))
              : Optional.empty();
      former.ifPresent(isNeeded ? Acceptance.Request::repeat : Acceptance.Request::close);
    }
  }

  private boolean hasWork() {
    return !unchecked.isEmpty() || scanFrom.isPresent();
  }

  private boolean step() {
    if (isClosed || !compileFilters()) {
      return false;
    }
    if (unchecked.isEmpty()) {
      scanFrom.ifPresent(this::scanPage);
    }
    if (countedVersion != scope.askedSince()
        || ticker.nanos() - countedSinceNanos > REPETITION_PERIOD.toNanos()) {
      countedVersion = scope.askedSince();
      countedSinceNanos = ticker.nanos();
      evictionCounts.clear();
    }
    List<DocumentId> page = unchecked.stream().limit(DOCUMENTS_PER_STEP).toList();
    List<DocumentId> evicted = new ArrayList<>();
    for (DocumentId document : page) {
      unaccepted.remove(document);
      if (local.name(document).isPresent() && !isKept(document)) {
        List<DocumentId> group = new ArrayList<>(matcher.purgeRecords(id, document));
        group.add(document);
        if (isRequested(document)
            || !group.stream().allMatch(discarder::isRemovable)
            || isEvictedTooOften(document)) {
          postponed.add(document);
        } else if (acceptance
            .filter(given -> group.stream().allMatch(one -> discarder.isCovered(one, given)))
            .isPresent()) {
          countEviction(document);
          evicted.addAll(group);
        } else {
          unaccepted.add(document);
        }
      }
    }
    discarder.discard(id, evicted);
    page.forEach(unchecked::remove);
    if (!hasWork()) {
      updateRequest();
    }
    return hasWork();
  }

  private void scanPage(byte[] from) {
    List<DocumentId> page = local.rows().pageOfScope(id, from, DOCUMENTS_PER_STEP);
    unchecked.addAll(page);
    scanFrom =
        Optional.of(page)
            .filter(full -> full.size() == DOCUMENTS_PER_STEP)
            .map(full -> full.get(DOCUMENTS_PER_STEP - 1).bytes())
            .map(last -> Arrays.copyOf(last, last.length + 1));
  }

  private boolean isKept(DocumentId document) {
    Optional<DocumentId> target = matcher.purgeTarget(document);
    return target.isPresent()
        ? local.name(target.get()).isPresent()
        : scope.fetched().contains(document) || matcher.matches(scope.stored(), compiled, document);
  }

  private boolean isRequested(DocumentId document) {
    return matcher.matches(scope.wanted(), compiled, document);
  }

  private boolean isEvictedTooOften(DocumentId document) {
    return evictionCounts.getOrDefault(DocumentState.of(document, local.heads(document)), 0)
        >= REPEATED_EVICTIONS_MAX;
  }

  private void countEviction(DocumentId document) {
    if (evictionCounts.size() >= REMEMBERED_EVICTIONS_MAX) {
      evictionCounts.remove(evictionCounts.keySet().iterator().next());
    }
    evictionCounts.merge(DocumentState.of(document, local.heads(document)), 1, Integer::sum);
  }

  /** Returns false if a filter cannot be evaluated now. Nothing is evicted then. */
  private boolean compileFilters() {
    if (evaluator.isEmpty()) {
      ensureEvaluator();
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
                filter, any -> evaluator.orElseThrow().add(filter).orElse(null)));
    return compiled.size() == filters.size();
  }

  private void ensureEvaluator() {
    if (evaluator.isEmpty() && opening.isDone()) {
      opening = new CompletableFuture<>();
      matcher.openEvaluator(id, this::onOpened);
    }
  }

  private void onOpened(Optional<FilterEvaluator> opened) {

    evaluator = opened;
    if (isClosed) {
      close();
    } else if (opened.isPresent()) {
      job.start();
    }
    opening.complete(null);
  }

  void close() {
    isClosed = true;
    updateRequest();
    evaluator.ifPresent(FilterEvaluator::close);
  }
}
