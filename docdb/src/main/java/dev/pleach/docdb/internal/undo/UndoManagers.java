package dev.pleach.docdb.internal.undo;

import dev.pleach.docdb.internal.store.CollectionScope;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Notifies the open undo managers of a node about local writes. Thread-safe. */
public final class UndoManagers {
  private final List<Listener> open = new CopyOnWriteArrayList<>();

  /** The part of an undo manager that receives writes. Implementations are thread-safe. */
  public interface Listener {
    /** Returns true if a collection belongs to the database of the manager. */
    boolean isOfDatabase(CollectionScope scope);

    /** Returns true if the manager records the writes to a collection. */
    boolean tracks(CollectionScope scope);

    /** Receives the changes of one durable commit. */
    void onCommit(List<UndoStep.Part> parts, boolean isTransaction);

    /** Starts a call whose commits form one step. */
    void onCallStart();

    /** Ends a call that {@link #onCallStart} started. */
    void onCallEnd();
  }

  public void add(Listener manager) {
    open.add(manager);
  }

  public void remove(Listener manager) {
    open.remove(manager);
  }

  /**
   * Returns true if a write must be recorded. A transaction is recorded in every collection of a
   * manager's database, because the transaction may later write to a collection that the manager
   * tracks.
   */
  public boolean shouldRecord(CollectionScope scope, boolean isTransaction) {
    return !open.isEmpty()
        && open.stream()
            .anyMatch(
                manager -> isTransaction ? manager.isOfDatabase(scope) : manager.tracks(scope));
  }

  /** Notifies the undo managers of one durable commit. */
  public void onCommit(List<UndoStep.Part> parts, boolean isTransaction) {
    if (!parts.isEmpty()) {
      open.forEach(manager -> manager.onCommit(parts, isTransaction));
    }
  }

  /** Groups the commits of a call into one undo step. */
  public <T> CompletionStage<T> asOneStep(
      CollectionScope scope, Supplier<CompletionStage<T>> call) {
    List<Listener> notified = open.stream().filter(manager -> manager.tracks(scope)).toList();
    notified.forEach(Listener::onCallStart);
    try {
      return call.get().whenComplete((_, _) -> notified.forEach(Listener::onCallEnd));
    } catch (RuntimeException e) {
      notified.forEach(Listener::onCallEnd);
      throw e;
    }
  }
}
