package dev.pleach.docdb;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** The open undo managers of a node, which are told what it writes. For any thread. */
final class UndoManagers {
  private final List<UndoManager> open = new CopyOnWriteArrayList<>();

  UndoManager add(UndoManager manager) {
    open.add(manager);
    return manager;
  }

  void remove(UndoManager manager) {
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
    List<UndoManager> told = open.stream().filter(manager -> manager.follows(scope)).toList();
    told.forEach(UndoManager::callBegins);
    try {
      return call.get().whenComplete((done, failure) -> told.forEach(UndoManager::callEnds));
    } catch (RuntimeException e) {
      told.forEach(UndoManager::callEnds);
      throw e;
    }
  }
}
