package dev.pleach.docdb;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** The open undo managers of a node, which are told what it writes. For any thread. */
final class UndoManagers {
  private final List<Listener> open = new CopyOnWriteArrayList<>();

  /** The part of an undo manager that follows writes. Any thread may call. */
  interface Listener {
    /** Returns true if a collection belongs to the database of the manager. */
    boolean isOfDatabase(CollectionScope scope);

    /** Returns true if the manager records the writes to a collection. */
    boolean follows(CollectionScope scope);

    /** Receives the changes of one durable commit. */
    void written(List<UndoStep.Part> parts, boolean isTransaction);

    /** Starts a call whose commits form one step. */
    void callBegins();

    /** Ends a call that {@link #callBegins} started. */
    void callEnds();
  }

  void add(Listener manager) {
    open.add(manager);
  }

  void remove(Listener manager) {
    open.remove(manager);
  }

  /**
   * True if a write is to be noted: a transaction may yet go on to a collection that is followed.
   */
  boolean follow(CollectionScope scope, boolean isTransaction) {
    return !open.isEmpty()
        && open.stream()
            .anyMatch(one -> isTransaction ? one.isOfDatabase(scope) : one.follows(scope));
  }

  /** Tells of one commit, which is durable. */
  void written(List<UndoStep.Part> parts, boolean isTransaction) {
    if (!parts.isEmpty()) {
      open.forEach(manager -> manager.written(parts, isTransaction));
    }
  }

  /** Makes one step of the commits of a call. */
  <T> CompletionStage<T> asOneStep(CollectionScope scope, Supplier<CompletionStage<T>> call) {
    List<Listener> told = open.stream().filter(manager -> manager.follows(scope)).toList();
    told.forEach(Listener::callBegins);
    try {
      return call.get().whenComplete((done, failure) -> told.forEach(Listener::callEnds));
    } catch (RuntimeException e) {
      told.forEach(Listener::callEnds);
      throw e;
    }
  }
}
