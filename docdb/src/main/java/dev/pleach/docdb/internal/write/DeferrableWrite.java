package dev.pleach.docdb.internal.write;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.EvaluationBudget;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.docdb.internal.executor.WriteTurn;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.value.TypedValue;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commits the edits of one atomic write, and keeps expensive evaluations off the engine thread.
 *
 * <p>Each edit is first evaluated within the commit. If the {@link EvaluationBudget} ends, nothing
 * is written. The write then locks its documents, evaluates the edits on a worker, and commits
 * again. A worker's result is used only for the state from which the result was computed. See
 * docs/design/0026-large-calls.md.
 *
 * @param <R> the result of the commit
 */
final class DeferrableWrite<R> {
  private static final int DOCUMENTS_PER_PAGE = 64;

  /**
   * Peers ignore the locks. After this many timeouts, each timeout doubles the budget, so that the
   * write ends.
   */
  private static final int TIMEOUTS_BEFORE_DOUBLING = 3;

  private static final int DOUBLINGS_MAX = 30;

  /** A transaction repeats its edits at the commit, where a timeout restarts the transaction. */
  private static final int REPLAY_MULTIPLE = 2;

  /**
   * A commit in several tasks delays the writes to its collection, so its total time is limited
   * too.
   */
  private static final long ATTEMPT_NANOS = 50_000_000;

  private static final long ATTEMPT_NANOS_PER_EDIT = 250_000;

  private final EngineInvoker engine;
  private final DocumentLocks locks;
  private final WriteTurn turn;
  private final CollectionScope scope;
  private final CollectionAccess access;
  private final List<Edit> edits;
  private final Function<List<DocumentEdit>, CompletionStage<R>> commit;

  /** Has no result, because a transaction retains this object until its commit. */
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  // The steps of a write run one after another, so these fields need no synchronization.
  private Optional<CompletionStage<Void>> lockRequest = Optional.empty();
  private boolean isTooEarly;
  private int timeouts;
  private long remainingNanos;

  DeferrableWrite(
      EngineInvoker engine,
      DocumentLocks locks,
      WriteTurn turn,
      CollectionScope scope,
      CollectionAccess access,
      List<TwoPhaseEdit> edits,
      Function<List<DocumentEdit>, CompletionStage<R>> commit) {
    this.engine = engine;
    this.locks = locks;
    this.turn = turn;
    this.scope = scope;
    this.access = access;
    this.edits = edits.stream().map(edit -> new Edit(edit)).toList();
    this.commit = commit;
  }

  CompletionStage<R> run() {
    CompletionStage<R> result =
        Tasks.start(() -> retryIfDeferred(this::attempt))
            .whenComplete((_, _) -> ended.complete(true));
    return engine.progress().trackCommit(edits.size(), result);
  }

  private CompletionStage<R> attempt() {
    remainingNanos = ATTEMPT_NANOS * budgetMultiple();
    return commit
        .apply(
            edits.stream()
                .map(edit -> edit.phases.withResultCheck(access.newEdit(edit.id(), edit)))
                .toList())
        .thenApply(
            done -> {
              if (isTooEarly) {
                throw new TooEarlyException();
              }
              return done;
            });
  }

  private long budgetMultiple() {
    return 1L << Math.min(DOUBLINGS_MAX, Math.max(0, timeouts - TIMEOUTS_BEFORE_DOUBLING));
  }

  private <T> CompletionStage<T> retryIfDeferred(Supplier<CompletionStage<T>> request) {
    CompletionStage<T> stage = request.get();
    return stage
        .handle(
            (_, failure) ->
                failure != null && Tasks.unwrapped(failure) instanceof DeferredException deferred
                    ? deferred.prerequisite.get().thenCompose(_ -> retryIfDeferred(request))
                    : stage)
        .thenCompose(next -> next);
  }

  private CompletionStage<Void> lock() {
    if (lockRequest.isEmpty()) {
      lockRequest = Optional.of(locks.acquire(edits.stream().map(Edit::id).toList(), ended));
    }
    return lockRequest.orElseThrow();
  }

  private CompletionStage<Void> evaluateAllOnWorker() {
    List<List<Edit>> pages = new ArrayList<>();
    for (int i = 0; i < edits.size(); i += DOCUMENTS_PER_PAGE) {
      pages.add(edits.subList(i, Math.min(edits.size(), i + DOCUMENTS_PER_PAGE)));
    }
    return SequentialRunner.run(
        pages, page -> readStates(page).thenCompose(states -> evaluateOnWorker(page, states)));
  }

  /** Reads with empty edits, because edits also see the uncommitted writes of a transaction. */
  private CompletionStage<List<DocumentSnapshot>> readStates(List<Edit> page) {
    List<DocumentEdit> empty =
        page.stream().map(edit -> access.newEdit(edit.id(), (_, _) -> {})).toList();
    return retryIfDeferred(() -> access.edit(empty))
        .thenApply(results -> results.stream().map(EditResult::after).toList());
  }

  private CompletionStage<Void> evaluateOnWorker(List<Edit> page, List<DocumentSnapshot> states) {
    return engine
        .workers()
        .evaluate(
            () -> {
              for (int i = 0; i < page.size(); i++) {
                page.get(i).evaluateAndCache(states.get(i));
              }
              return true;
            })
        .thenAccept(_ -> {});
  }

  /**
   * A worker's result. The hash replaces the state, because the states of a large write may not fit
   * into memory.
   */
  private record CachedResult(Digest contentHash, Optional<CollectionWriter.Change> change) {
    boolean isFor(DocumentSnapshot state) {
      return contentHash.equals(state.contentHash());
    }
  }

  private final class Edit implements DocumentEdit.Edit {
    private final TwoPhaseEdit phases;
    private volatile @Nullable CachedResult cached;
    private boolean hasMatched;
    private boolean hasExisted;
    private boolean hasWritten;

    Edit(TwoPhaseEdit phases) {
      this.phases = phases;
    }

    Value id() {
      return phases.id();
    }

    @Override
    public void apply(DocumentEditor editor, DocumentSnapshot state) {
      engine.progress().advance();
      scope.requireNotDropped();
      if (!turn.tryAcquire()) {
        isTooEarly = true;
        return; // An exception would evict the document from the cache.
      }
      if (lockRequest.isEmpty() && !isReplay() && locks.isLocked(id())) {
        CompletionStage<Void> locked = lock();
        throw new DeferredException(() -> locked);
      }
      boolean isUnconditional = phases.evaluator().equals(TwoPhaseEdit.Evaluator.NONE);
      Optional<Document> current = isUnconditional ? Optional.empty() : phases.materialize(state);
      Optional<CollectionWriter.Change> change =
          isUnconditional ? Optional.empty() : evaluate(state, current);
      // Typed values, such as dates, are stored as maps, but concurrent values must never be mixed.
      phases.applier().apply(editor.treatAsScalar(TypedValue::isTyped), state, current, change);
      trackResult(change.isPresent(), current.isPresent(), !editor.isEmpty());
      // A write without a match keeps its turn, because the write may search again or upsert.
      if ((isUnconditional || change.isPresent()) && equals(edits.get(edits.size() - 1))) {
        turn.release();
      }
    }

    /** The commit itself detects an edit that writes in only one of its runs. */
    private void trackResult(boolean matches, boolean exists, boolean writes) {
      if (!isReplay()) {
        hasMatched = matches;
        hasExisted = exists;
        hasWritten = writes;
      } else if (hasWritten == writes
          && (hasMatched != matches || (hasMatched && hasExisted != exists))) {
        access.onOutdatedResult();
      }
    }

    /** Returns true if the write has ended, and its transaction is repeating this edit. */
    private boolean isReplay() {
      return ended.isDone();
    }

    private Optional<CollectionWriter.Change> evaluate(
        DocumentSnapshot state, Optional<Document> current) {
      CachedResult known = cached;
      if (known != null && known.isFor(state)) {
        return known.change();
      }
      if (remainingNanos < 0 && !isReplay()) {
        throw onTimeout(state);
      }
      EvaluationBudget budget = engine.budget();
      long before = budget.spentNanos();
      Optional<CollectionWriter.Change> change =
          budget
              .tryEvaluate(
                  budgetMultiple() * (isReplay() ? REPLAY_MULTIPLE : 1),
                  () -> phases.evaluator().evaluate(state, current))
              .orElseThrow(() -> onTimeout(state));
      remainingNanos += ATTEMPT_NANOS_PER_EDIT - (budget.spentNanos() - before);
      return change;
    }

    private DeferredException onTimeout(DocumentSnapshot state) {
      timeouts++;
      if (isReplay()) {
        return new DeferredException(() -> evaluateOnWorker(List.of(this), List.of(state)));
      }
      CompletionStage<Void> locked = lock(); // The next edit of this task must see the locks.
      return new DeferredException(() -> locked.thenCompose(_ -> evaluateAllOnWorker()));
    }

    void evaluateAndCache(DocumentSnapshot state) {
      CachedResult known = cached;
      if (known == null || !known.isFor(state)) {
        cached =
            new CachedResult(
                state.contentHash(), phases.evaluator().evaluate(state, phases.materialize(state)));
      }
    }
  }

  /** Ends a write that did not get its {@link WriteTurn}. The caller never sees this exception. */
  private static final class TooEarlyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooEarlyException() {
      super(null, null, false, false);
    }
  }

  /** Aborts a request, which can be repeated after the prerequisite has completed. */
  private static final class DeferredException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Supplier<CompletionStage<Void>> prerequisite;

    DeferredException(Supplier<CompletionStage<Void>> prerequisite) {
      super(null, null, false, false);
      this.prerequisite = prerequisite;
    }
  }
}
