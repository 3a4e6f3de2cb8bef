package dev.pleach.docdb;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Reversible;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.internal.access.TransactionRunner;
import dev.pleach.docdb.internal.catalog.DatabaseCollections;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.revert.ReopenedCollections;
import dev.pleach.docdb.internal.revert.StepReverter;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.docdb.internal.undo.UndoStep;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Replica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides undo and redo for the writes that this device has made since the manager was created,
 * without reverting the writes that this device has received from others. Obtain an instance from
 * {@link Database#undoManager}. See docs/how-to/history-and-undo.md.
 *
 * <p><b>Steps.</b> Each undo reverts one step. A step is one write call, one {@linkplain
 * Database#runInTransaction transaction}, or all writes since {@link #beginStep}, regardless of the
 * writing thread. The steps are kept in memory until {@link #close}, each with its documents before
 * and after the step. A manager does not record the undo operations of another manager as steps.
 *
 * <p><b>Undoing.</b> An undo is a new edit: it is durable, is checked against schemas and access
 * rights, and is synced like any other edit. A step that covers several documents is undone in one
 * transaction. A document that was erased is left unchanged. A delete cannot be undone once values
 * of its document are purged. A step that contains a transaction is undone either in all documents
 * that the step changed, or in none.
 *
 * <p><b>Concurrent edits.</b> An undo merges like any other edit with the writes that have not
 * arrived yet. A restored value therefore hides a value that another device has set concurrently
 * before the undo. The hidden value stays as a {@linkplain Collection#conflicts(Object, String)
 * conflict}. To keep the other value visible, sync before the undo.
 *
 * <p>Thread-safe. The methods that undo and redo throw {@link IllegalStateException} if they are
 * called on the engine thread or inside a transaction.
 */
public final class UndoManager implements AutoCloseable {
  private static final String STEP_RETAINED =
      "; the step is retained: try again later, or discard it with skipUndo() or skipRedo()";

  /** The default number of steps that are retained. See {@link #setDepth}. */
  public static final int DEPTH_DEFAULT = 100;

  private final Replica replica;
  private final EngineInvoker executor;
  private final TransactionRunner transactions;
  private final UndoManagers undoManagers;
  private final ReopenedCollections reopened;
  private final ScopeId catalogue;
  private final Set<String> collections;
  private final UndoManagers.Listener listener = new WriteListener();

  /** Locked while a step is reverted. The engine thread never waits for this lock. */
  private final Lock revertLock = new ReentrantLock();

  private final Map<DocumentName, Reversible.Copies> copies =
      new HashMap<>(); // Guarded by revertLock.

  // The remaining fields are guarded by this. In both stacks, the newest step is first.
  private final Deque<UndoStep> undoStack = new ArrayDeque<>();
  private final Deque<UndoStep> redoStack = new ArrayDeque<>();
  private int depth = DEPTH_DEFAULT;
  private @Nullable UndoStep openStep;
  private boolean isGrouping;
  private int activeCalls;
  private boolean isClosed;

  /** The number of {@link #clear} calls whose earlier writes are unfinished. */
  private int pendingClears;

  UndoManager(
      Replica replica,
      EngineInvoker executor,
      TransactionRunner transactions,
      UndoManagers undoManagers,
      Supplier<DatabaseCollections> database,
      Set<String> collections) {
    this.replica = replica;
    this.executor = executor;
    this.transactions = transactions;
    this.undoManagers = undoManagers;
    this.reopened = new ReopenedCollections(executor, database);
    this.catalogue = database.get().catalogue().scope();
    this.collections = collections;
  }

  /**
   * Calls {@link #undoStep}, which handles exactly one step and reports what became of the step.
   *
   * @return false if nothing was reverted and no step remains to undo, so {@code while (undo())}
   *     undoes all steps
   */
  public boolean undo() {
    return hasWritten(undoStep()) || canUndo();
  }

  /**
   * Calls {@link #redoStep}, which handles exactly one step and reports what became of the step.
   *
   * @return false if nothing was applied and no step remains to redo
   */
  public boolean redo() {
    return hasWritten(redoStep()) || canRedo();
  }

  /**
   * Durably reverts the most recent step. If nothing of the step is left to revert, the step is
   * discarded; an older step is never reverted in its place. If this method throws an exception,
   * nothing is written and the step is retained.
   *
   * @throws InvalidDocumentException if the result would violate a schema; call {@link #skipUndo}
   *     to continue with the earlier steps
   * @throws NotAllowedException if the role or a rule forbids the reverting write. Reverting an
   *     insert is a delete, which a rule for any field forbids to the lower roles
   * @throws IllegalArgumentException if the step has deleted a document whose values were purged
   *     since; call {@link #skipUndo} to continue with the earlier steps
   * @throws IllegalStateException if a subscriber has evicted the history of a document, and is
   *     offline
   */
  public UndoResult undoStep() {
    return revertNewest(undoStack, redoStack);
  }

  /**
   * Durably reverts the most recent undo, by the rules of {@link #undoStep}. Any new step discards
   * the steps that could be redone.
   */
  public UndoResult redoStep() {
    return revertNewest(redoStack, undoStack);
  }

  /**
   * Discards the step that {@link #undo} would try next, without reverting its writes.
   *
   * @return false if there was no such step
   */
  public boolean skipUndo() {
    return skip(undoStack);
  }

  /**
   * Discards the step that {@link #redo} would try next, without applying it.
   *
   * @return false if there was no such step
   */
  public boolean skipRedo() {
    return skip(redoStack);
  }

  /**
   * Returns true if there is a step to undo whose documents still exist. {@link #undo} may still
   * find that the changes of other devices have left nothing to revert.
   */
  public boolean canUndo() {
    return hasStep(undoStack);
  }

  /**
   * Returns true if there is a step to redo whose documents still exist. {@link #redo} may still
   * find that the changes of other devices have left nothing to apply.
   */
  public boolean canRedo() {
    return hasStep(redoStack);
  }

  /**
   * Groups all following writes into one step, until the next call of {@link #endStep}, {@code
   * beginStep}, {@link #undo} or {@link #redo}. A text editor typically calls this method at the
   * start of a word or after a pause. The writes are still committed individually.
   */
  public void beginStep() {
    executor.writes().runInOrder(() -> setGrouping(true));
  }

  /**
   * Ends the group that {@link #beginStep} started, so that each write call is a separate step
   * again.
   */
  public void endStep() {
    executor.writes().runInOrder(() -> setGrouping(false));
  }

  private synchronized void setGrouping(boolean isEnabled) {
    openStep = null;
    isGrouping = isEnabled;
  }

  /**
   * Sets the maximum number of steps that are retained for undo, and likewise for redo. The oldest
   * steps are discarded.
   *
   * @return this manager
   * @throws IllegalArgumentException if the number is less than 1
   */
  public synchronized UndoManager setDepth(int steps) {
    if (steps < 1) {
      throw new IllegalArgumentException("the depth must be at least 1, got " + steps);
    }
    depth = steps;
    trim();
    return this;
  }

  /** Discards all steps. Later writes are still recorded. */
  public void clear() {
    synchronized (this) {
      pendingClears++;
      discardSteps();
    }
    executor.writes().runInOrder(this::finishClear);
  }

  private synchronized void finishClear() {
    pendingClears--;
  }

  private synchronized void discardSteps() {
    undoStack.clear();
    redoStack.clear();
    openStep = null;
  }

  /** Discards all steps and stops recording writes. This method is idempotent. */
  @Override
  public synchronized void close() {
    isClosed = true;
    undoManagers.remove(listener);
    discardSteps();
  }

  // ---------------------------------------------------------------- recording

  private synchronized void written(List<UndoStep.Part> parts, boolean isTransaction) {
    if (isClosed
        || pendingClears > 0
        || parts.stream().noneMatch(part -> listener.tracks(part.scope()))) {
      return;
    }
    UndoStep step = openStep;
    if (step == null) {
      step = new UndoStep();
      undoStack.push(step);
      trim();
    }
    step.add(parts, isTransaction);
    openStep = isGrouping || activeCalls > 0 ? step : null;
    redoStack.clear();
  }

  /** Starts to record writes, and returns this manager. */
  UndoManager open() {
    executor.writes().runInOrder(this::startRecording);
    return this;
  }

  private synchronized void startRecording() {
    if (!isClosed) {
      undoManagers.add(listener);
    }
  }

  private final class WriteListener implements UndoManagers.Listener {
    @Override
    public boolean isOfDatabase(CollectionScope scope) {
      return scope.erasureList().equals(catalogue) && !scope.id().equals(catalogue);
    }

    @Override
    public boolean tracks(CollectionScope scope) {
      return isOfDatabase(scope) && (collections.isEmpty() || collections.contains(scope.name()));
    }

    @Override
    public void onCommit(List<UndoStep.Part> parts, boolean isTransaction) {
      UndoManager.this.written(parts, isTransaction);
    }

    @Override
    public void onCallStart() {
      synchronized (UndoManager.this) {
        activeCalls++;
      }
    }

    @Override
    public void onCallEnd() {
      synchronized (UndoManager.this) {
        activeCalls--;
        if (!isGrouping) {
          openStep = null;
        }
      }
    }
  }

  private void trim() {
    for (Deque<UndoStep> steps : List.of(undoStack, redoStack)) {
      while (steps.size() > depth) {
        steps.removeLast();
      }
    }
  }

  // ---------------------------------------------------------------- reverting

  private static boolean hasWritten(UndoResult result) {
    return result == UndoResult.REVERTED || result == UndoResult.PARTLY_REVERTED;
  }

  private boolean hasStep(Deque<UndoStep> steps) {
    List<UndoStep> all;
    synchronized (this) {
      all = List.copyOf(steps);
    }
    return all.stream().anyMatch(step -> !prepare(step).parts().isEmpty());
  }

  /**
   * A step to revert, with those of its parts that can be reverted because their documents still
   * exist.
   */
  private record RevertibleStep(
      List<UndoStep.Part> parts, boolean isAllOrNone, boolean isComplete) {}

  private boolean skip(Deque<UndoStep> steps) {
    executor.writes().awaitEarlierWrites();
    Optional<UndoStep> next = newest(steps);
    next.ifPresent(step -> discard(steps, step));
    return next.isPresent();
  }

  private synchronized Optional<UndoStep> newest(Deque<UndoStep> steps) {
    return Optional.ofNullable(steps.peek());
  }

  /**
   * Checks which documents of a step still exist. That check reads the store, so it runs outside
   * the monitor to avoid blocking other threads.
   */
  private RevertibleStep prepare(UndoStep step) {
    List<UndoStep.Part> parts;
    boolean isAllOrNone;
    synchronized (this) {
      parts = step.newestFirst();
      isAllOrNone = step.hasTransaction();
    }
    List<UndoStep.Part> remaining =
        parts.stream().filter(part -> reopened.isLocal(part.scope()) && !part.isErased()).toList();
    boolean isComplete = remaining.size() == parts.size();
    return new RevertibleStep(
        isAllOrNone && !isComplete ? List.of() : remaining, isAllOrNone, isComplete);
  }

  private synchronized void discard(Deque<UndoStep> steps, UndoStep step) {
    steps.remove(step);
    if (step.equals(openStep)) {
      openStep = null;
    }
  }

  private UndoResult revertNewest(Deque<UndoStep> from, Deque<UndoStep> to) {
    executor.requireNotOnEngineThread();
    transactions.requireNoTransaction();
    executor.writes().awaitEarlierWrites();

    revertLock.lock();
    try {
      setGrouping(false);
      Optional<UndoStep> step = newest(from);
      if (step.isEmpty()) {
        return UndoResult.NO_STEP;
      }
      RevertibleStep next = prepare(step.get());
      List<UndoStep.Part> parts = next.parts().stream().map(reopened::withOpenCollection).toList();
      StepReverter.Result result;
      try {
        result =
            new StepReverter(replica, executor, this::inverseOf).revert(parts, next.isAllOrNone());
      } catch (InvalidDocumentException e) {
        throw new InvalidDocumentException(
            "reverting the step would make a document invalid: " + e.getMessage() + STEP_RETAINED);
      } catch (NotAllowedException e) {
        throw new NotAllowedException(
            e.getMessage()
                + ". Reverting a step is a write of this device, and reverting an insert deletes"
                + " the document"
                + STEP_RETAINED);
      }
      discard(from, step.get());
      if (result.written().isEmpty()) {
        return UndoResult.NOTHING_TO_REVERT;
      }
      pushInverseStep(to, result.written(), next.isAllOrNone());
      return next.isComplete() ? result.outcome() : UndoResult.PARTLY_REVERTED;
    } finally {
      revertLock.unlock();
    }
  }

  private synchronized void pushInverseStep(
      Deque<UndoStep> steps, List<UndoStep.Part> written, boolean isTransaction) {
    UndoStep inverse = new UndoStep();
    inverse.add(written, isTransaction);
    if (!isClosed) {
      steps.push(inverse);
      openStep = null;
      trim();
    }
    copies
        .keySet()
        .removeIf(
            name ->
                Stream.concat(undoStack.stream(), redoStack.stream()).noneMatch(s -> s.has(name)));
  }

  private Function<DocumentEditor, Reversible.Start> inverseOf(UndoStep.Part part) {
    Reversible.Copies documentCopies =
        copies.computeIfAbsent(part.name(), _ -> new Reversible.Copies());
    return editor -> part.change().undo(editor, documentCopies);
  }
}
