package dev.pleach.docdb.internal.revert;

import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.UnknownDatabaseException;
import dev.pleach.docdb.internal.catalog.CollectionOpener;
import dev.pleach.docdb.internal.catalog.DatabaseCollections;
import dev.pleach.docdb.internal.catalog.LocalCollection;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.undo.UndoStep;
import java.util.function.Supplier;

/**
 * Finds the current collection of an undo step whose collection was closed after the write, for
 * example by an eviction. Thread-safe.
 *
 * @param collections returns the collections of the database, and loads the database if necessary
 */
public record ReopenedCollections(
    EngineInvoker executor, Supplier<DatabaseCollections> collections) {

  /**
   * Returns true if a collection is on this device. An erased collection is never on this device
   * again.
   */
  public boolean isLocal(CollectionScope scope) {
    try {
      return !scope.isClosed() || collections.get().states().localNameOf(scope.id()).isPresent();
    } catch (UnknownDatabaseException | NotAMemberException _) {
      return false;
    }
  }

  /**
   * Returns a part with the current scope and schema of its local collection. Must not be called on
   * the engine thread.
   */
  public UndoStep.Part withOpenCollection(UndoStep.Part part) {
    if (!part.scope().isClosed()) {
      return part;
    }
    CollectionOpener current = collections.get().opener();
    LocalCollection collection = executor.await(() -> current.open(part.scope().name()));
    return new UndoStep.Part(
        collection.scope(), collection.schema(), part.originalName(), part.name(), part.change());
  }
}
