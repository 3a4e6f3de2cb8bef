package dev.pleach.docdb.internal.write;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.docdb.internal.mapping.MutabilityCheck;
import dev.pleach.docdb.internal.mapping.ObjectSnapshot;
import dev.pleach.docdb.internal.update.FallbackRestorer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads and updates the {@linkplain ObjectSnapshot snapshots} of the objects that are saved to one
 * collection. Thread-safe.
 *
 * @param collection identifies the collection, inside and outside a transaction
 * @param <T> the class of the objects
 */
public record SavedObjects<T>(Mapping<T> mapping, Object collection, CollectionAccess access) {
  /**
   * The state with which an object is compared.
   *
   * @param shown the stored document as the mapping reads the document
   */
  record Baseline(Document stored, Document shown, Mapping<?> mapping) {
    /** Returns a copy with the stored values in place of its unchanged fallbacks. */
    Document restore(Document copy) {
      return new FallbackRestorer(ApiBridge.reader(mapping).fallbacks()::isFallback)
          .restore(stored, shown, copy);
    }
  }

  boolean needsSnapshot(T object) {
    return new MutabilityCheck(ApiBridge.reader(mapping)).needsSnapshot(object);
  }

  /** Adds the snapshot of a save, unless the object needs none. */
  Optional<ObjectSnapshot> add(T object) {
    return needsSnapshot(object)
        ? Optional.of(ObjectSnapshot.addSave(object, collection))
        : Optional.empty();
  }

  Optional<ObjectSnapshot.State> state(Optional<ObjectSnapshot> newest) {
    return newest.flatMap(snapshot -> snapshot.stateIn(collection));
  }

  /**
   * Returns the state in which an object was read or last saved.
   *
   * @param present the document of the object's present state
   */
  Baseline baseline(ObjectSnapshot.State state, Document present) {
    Document shown =
        switch (state) {
          case ObjectSnapshot.Read read -> readAgain(read);
          // A program may have copied the saved changes into the original.
          case ObjectSnapshot.Saved saved ->
              saved.written().equals(present) ? present : saved.shown();
        };
    // An object that was inserted without an id may have received its generated id since.
    return new Baseline(
        state.stored(),
        present.id().map(id -> shown.with(Document.ID, id)).orElse(shown),
        state.mapping());
  }

  @SuppressWarnings("unchecked") // The mapping of the snapshot has created an object of the class.
  private Document readAgain(ObjectSnapshot.Read read) {
    return mapping.toDocument((T) read.mapping().toObject(read.stored()));
  }

  /** Starts a write, whose snapshots stay valid only if the write and its transaction succeed. */
  <R> CompletionStage<R> track(
      List<ObjectSnapshot> snapshots, Supplier<CompletionStage<R>> write, Predicate<R> isWritten) {
    if (snapshots.isEmpty()) {
      return write.get();
    }
    Runnable end = () -> snapshots.forEach(ObjectSnapshot::end);
    return Tasks.start(write)
        .whenComplete(
            (result, failure) -> {
              if (failure == null && isWritten.test(result)) {
                access.afterCommit(() -> snapshots.forEach(ObjectSnapshot::commit));
                access.afterEnd(end);
              } else {
                end.run();
              }
            })
        // The caller gets a copy, because cancelling a stage skips the action of that stage.
        .thenApply(result -> result);
  }
}
