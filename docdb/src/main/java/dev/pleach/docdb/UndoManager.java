package dev.pleach.docdb;

import dev.pleach.crdt.Reversible;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.internal.access.CommitLimit;
import dev.pleach.docdb.internal.access.Transactions;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.schema.SchemaValidation;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.EditHooks;
import dev.pleach.docdb.internal.undo.Recording;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.docdb.internal.undo.UndoStep;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Replica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes back what this device has written since the manager was made, step by step, and leaves what
 * others have written; see docs/HISTORY.md. A step is one call that writes, one {@link
 * Database#commit}, or all from {@link #beginStep} on, whichever thread has written it.
 *
 * <p>Undoing is a new edit: it is durable, checked by schemas and rights, and synced like any
 * other, and a step over several documents is one transaction. A document that was erased, or whose
 * history was forgotten, is left as it is. A step with a transaction in it is taken back in all the
 * documents that it has changed, or in none.
 *
 * <p>The steps are in memory, each with its documents as they were before and after it, and end
 * with {@link #close}. No manager counts what another one undoes as a step.
 *
 * <p>Safe for use by many threads; {@link #undo} and {@link #redo} throw {@link
 * IllegalStateException} on the engine's thread and within a transaction.
 */
public final class UndoManager implements AutoCloseable {
  /** The steps that are kept, unless {@link #setDepth} says otherwise. */
  public static final int DEPTH_DEFAULT = 100;

  private final Replica replica;
  private final EngineLane lane;
  private final Transactions transactions;
  private final UndoManagers undoManagers;
  private final ScopeId catalogue;
  private final Set<String> collections;
  private final UndoManagers.Listener listener = new WriteListener();

  /** Held while a step is taken back; the lane never waits for it. */
  private final Object turn = new Object();

  private final Map<DocumentName, Reversible.Copies> copies = new HashMap<>(); // with the turn

  // With the monitor of this; the newest step is the first.
  private final Deque<UndoStep> done = new ArrayDeque<>();
  private final Deque<UndoStep> undone = new ArrayDeque<>();
  private int depth = DEPTH_DEFAULT;
  private @Nullable UndoStep growing;
  private boolean isBegun;
  private int calls;
  private boolean isClosed;

  UndoManager(
      Replica replica,
      EngineLane lane,
      Transactions transactions,
      UndoManagers undoManagers,
      ScopeId catalogue,
      Set<String> collections) {
    this.replica = replica;
    this.lane = lane;
    this.transactions = transactions;
    this.undoManagers = undoManagers;
    this.catalogue = catalogue;
    this.collections = collections;
  }

  /**
   * Takes the last step back, durably. Steps of which others have left nothing to take back are
   * passed over, as are transactions with one such document. If it throws, nothing is written and
   * the step stays.
   *
   * @return false if there was nothing to take back
   * @throws InvalidDocumentException if the result would not fit a schema; {@link #skipUndo} leads
   *     on to the earlier steps
   */
  public boolean undo() {
    return takeBack(done, undone);
  }

  /** Takes the last {@link #undo} back, in the same way; any new step ends that possibility. */
  public boolean redo() {
    return takeBack(undone, done);
  }

  /**
   * Gives up the step that {@link #undo} would try next, and leaves what it has written.
   *
   * @return false if there was none
   */
  public boolean skipUndo() {
    return skip(done);
  }

  /** As {@link #skipUndo}, for {@link #redo}. */
  public boolean skipRedo() {
    return skip(undone);
  }

  /** Returns true if there is a step to undo; others may have left nothing of it, though. */
  public boolean canUndo() {
    return has(done);
  }

  /** As {@link #canUndo}, for {@link #redo}. */
  public boolean canRedo() {
    return has(undone);
  }

  /**
   * Makes one step of all that is written from now on: until {@link #endStep}, the next {@code
   * beginStep}, {@link #undo} or {@link #redo}. An editor calls it where a word begins, or after a
   * pause. The writes are committed one by one as ever.
   */
  public synchronized void beginStep() {
    growing = null;
    isBegun = true;
  }

  /** Makes each call a step of its own again. */
  public synchronized void endStep() {
    growing = null;
    isBegun = false;
  }

  /**
   * Sets how many steps are kept to undo, and to redo; the oldest go.
   *
   * @return this manager
   * @throws IllegalArgumentException if they are fewer than 1
   */
  public synchronized UndoManager setDepth(int steps) {
    if (steps < 1) {
      throw new IllegalArgumentException("a depth of " + steps + " steps; it is at least 1");
    }
    depth = steps;
    trim();
    return this;
  }

  /** Forgets all steps, and goes on with the next. */
  public synchronized void clear() {
    done.clear();
    undone.clear();
    growing = null;
  }

  /** Forgets all steps and notes no more; repeating does no harm. */
  @Override
  public synchronized void close() {
    isClosed = true;
    undoManagers.remove(listener);
    clear();
  }

  // ---------------------------------------------------------------- noting

  private synchronized void written(List<UndoStep.Part> parts, boolean isTransaction) {
    if (isClosed || parts.stream().noneMatch(part -> listener.follows(part.scope()))) {
      return;
    }
    UndoStep step = growing;
    if (step == null) {
      step = new UndoStep();
      done.push(step);
      trim();
    }
    step.add(parts, isTransaction);
    growing = isBegun || calls > 0 ? step : null;
    undone.clear();
  }

  /** Starts to follow writes, and returns this manager. */
  UndoManager open() {
    undoManagers.add(listener);
    return this;
  }

  private final class WriteListener implements UndoManagers.Listener {
    @Override
    public boolean isOfDatabase(CollectionScope scope) {
      return scope.erasureList().equals(catalogue) && !scope.id().equals(catalogue);
    }

    @Override
    public boolean follows(CollectionScope scope) {
      return isOfDatabase(scope) && (collections.isEmpty() || collections.contains(scope.name()));
    }

    @Override
    public void written(List<UndoStep.Part> parts, boolean isTransaction) {
      UndoManager.this.written(parts, isTransaction);
    }

    @Override
    public void callBegins() {
      synchronized (UndoManager.this) {
        calls++;
      }
    }

    @Override
    public void callEnds() {
      synchronized (UndoManager.this) {
        calls--;
        if (!isBegun) {
          growing = null;
        }
      }
    }
  }

  private void trim() {
    for (Deque<UndoStep> steps : List.of(done, undone)) {
      while (steps.size() > depth) {
        steps.removeLast();
      }
    }
  }

  // ---------------------------------------------------------------- taking back

  private boolean has(Deque<UndoStep> steps) {
    return newest(steps).isPresent();
  }

  /** A step, and its parts whose documents are still there. */
  private record Next(UndoStep step, List<UndoStep.Part> parts, boolean isAllOrNone) {}

  /** Ends the undo of a transaction, of which a document stays as it is. */
  private static final class NotWhole extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private boolean skip(Deque<UndoStep> steps) {
    Optional<Next> next = newest(steps);
    next.ifPresent(one -> drop(steps, one.step()));
    return next.isPresent();
  }

  /** Drops steps whose documents are gone. Asking for that reads the store, so nobody waits. */
  private Optional<Next> newest(Deque<UndoStep> steps) {
    while (true) {
      UndoStep step;
      List<UndoStep.Part> parts;
      boolean isAllOrNone;
      synchronized (this) {
        step = steps.peek();
        if (step == null) {
          return Optional.empty();
        }
        parts = step.newestFirst();
        isAllOrNone = step.hasTransaction();
      }
      List<UndoStep.Part> left = parts.stream().filter(part -> !part.isGone()).toList();
      if (isAllOrNone ? left.size() == parts.size() : !left.isEmpty()) {
        return Optional.of(new Next(step, left, isAllOrNone));
      }
      drop(steps, step);
    }
  }

  private synchronized void drop(Deque<UndoStep> steps, UndoStep step) {
    steps.remove(step);
    if (step.equals(growing)) {
      growing = null;
    }
  }

  private boolean takeBack(Deque<UndoStep> from, Deque<UndoStep> to) {
    lane.requireOutside();
    transactions.requireOutside();
    synchronized (turn) {
      endStep();
      for (Optional<Next> next = newest(from); next.isPresent(); next = newest(from)) {
        List<UndoStep.Part> written;
        try {
          written = commit(next.get());
        } catch (NotWhole e) {
          written = List.of();
        } catch (InvalidDocumentException e) {
          throw new InvalidDocumentException(
              e.getMessage()
                  + "; the step stays: try again later, or give it up with skipUndo() or skipRedo()");
        }
        drop(from, next.get().step());
        if (!written.isEmpty()) {
          keep(to, written, next.get().isAllOrNone());
          return true;
        }
      }
      return false;
    }
  }

  private synchronized void keep(
      Deque<UndoStep> steps, List<UndoStep.Part> written, boolean isTransaction) {
    UndoStep back = new UndoStep();
    back.add(written, isTransaction);
    if (!isClosed) {
      steps.push(back);
      growing = null;
      trim();
    }
    copies
        .keySet()
        .removeIf(
            name -> Stream.concat(done.stream(), undone.stream()).noneMatch(s -> s.has(name)));
  }

  /** It takes no turn among transactions, since it waits for nobody. */
  private List<UndoStep.Part> commit(Next next) {
    List<UndoStep.Part> parts = next.parts();
    CommitLimit.requireFewEnough(parts.size(), 2); // each document is in memory twice
    for (int tries = 0; tries < Transactions.TRIES_MAX; tries++) {
      Recording recording = new Recording();
      List<DocumentEdit> edits = edits(next, recording);
      if (parts.size() == 1) { // a transaction would copy the document, and work twice
        lane.await(() -> replica.editMany(edits));
        return recording.parts();
      }
      dev.pleach.replica.Transaction transaction = replica.transaction();
      lane.await(() -> EditHooks.addTo(transaction, edits));
      recording.clear();
      if (lane.await(() -> transaction.commit(() -> true)).isPresent()) {
        return recording.parts();
      }
    }
    throw new TransactionConflictException();
  }

  /** Returns the edits that undo a step. The last edit validates the result of the whole step. */
  private List<DocumentEdit> edits(Next next, Recording recording) {
    List<UndoStep.Part> parts = next.parts();
    SchemaValidation validation = new SchemaValidation();
    List<DocumentEdit> edits = new ArrayList<>();
    for (UndoStep.Part part : parts) {
      Reversible.Copies known = copies.computeIfAbsent(part.name(), any -> new Reversible.Copies());
      edits.add(part.schema().track(validation, recording.undo(part, known)));
    }
    return EditHooks.afterAll(
        edits,
        () -> {
          if (next.isAllOrNone() && parts.size() > 1) {
            requireWhole(parts, recording);
          }
          validation.validate();
        });
  }

  private static void requireWhole(List<UndoStep.Part> parts, Recording recording) {
    Set<DocumentName> written = new HashSet<>();
    recording.parts().forEach(part -> written.add(part.name()));
    if (parts.stream()
        .anyMatch(part -> !written.contains(part.name()) && part.change().changesValue())) {
      throw new NotWhole();
    }
  }
}
