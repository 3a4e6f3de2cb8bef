package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Mapping;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the state in which an application's object was read or saved, so that an update finds
 * the changes that were made in place. The snapshots of an object are linked from the newest to the
 * oldest, because a save may still fail, and applies to only one collection.
 *
 * <p>The snapshots are shared by all collections, because a transaction has its own collection
 * objects. They are released after the garbage collector has removed their object. Thread-safe.
 */
public final class ObjectSnapshot {
  private static final Map<Key, ObjectSnapshot> NEWEST = new ConcurrentHashMap<>();
  private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

  /** The state of an object. */
  public sealed interface State {
    /** Returns the document, with the stored values in place of {@link Fallbacks}. */
    Document stored();

    Mapping<?> mapping();
  }

  /** The state of an object that a mapping has created from a document. */
  public record Read(Document stored, Mapping<?> mapping) implements State {}

  /**
   * The state of an object at a save.
   *
   * @param shown the document of the object, with its fallbacks
   * @param written the document of the changed object of that save, which may be another object
   */
  public record Saved(Document stored, Mapping<?> mapping, Document shown, Document written)
      implements State {}

  /** Identifies the collection of a save, and is null for a read. */
  private final @Nullable Object collection;

  private volatile @Nullable State state;
  private volatile @Nullable ObjectSnapshot previous;
  private volatile boolean isCommitted;
  private volatile boolean hasEnded;

  private ObjectSnapshot(@Nullable Object collection, @Nullable ObjectSnapshot previous) {
    this.collection = collection;
    this.previous = previous;
  }

  /** Remembers the document of an object that has just been created. */
  public static void addRead(Object object, Read state) {
    removeCollected();
    ObjectSnapshot snapshot = new ObjectSnapshot(null, null);
    snapshot.state = state;
    NEWEST.put(new Key(object, COLLECTED), snapshot);
  }

  /** Adds the snapshot of a save, which has no effect until {@link #setState}. */
  public static ObjectSnapshot addSave(Object object, Object collection) {
    removeCollected();
    return NEWEST.compute(
        new Key(object, COLLECTED),
        (_, newest) ->
            new ObjectSnapshot(
                collection, newest != null && newest.hasFailed() ? newest.previous : newest));
  }

  public static Optional<ObjectSnapshot> newestOf(Object object) {
    return Optional.ofNullable(NEWEST.get(new Key(object, null)));
  }

  private static void removeCollected() {
    for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
      NEWEST.remove(key);
    }
  }

  /** Returns the newest state, up to this snapshot, that was read or written to a collection. */
  public Optional<State> stateIn(Object target) {
    for (ObjectSnapshot one = this; one != null; one = one.previous) {
      State found = one.state;
      if (found != null
          && !one.hasFailed()
          && (one.collection == null || one.collection.equals(target))) {
        return Optional.of(found);
      }
    }
    return Optional.empty();
  }

  private boolean hasFailed() {
    return hasEnded && !isCommitted;
  }

  /** Records that the save has been applied, so that the next save does not repeat its changes. */
  public void setState(Saved saved) {
    state = saved;
  }

  /** Records that the save is durable, and drops the earlier saves to the same collection. */
  public void commit() {
    isCommitted = true;
    ObjectSnapshot later = this;
    for (ObjectSnapshot one = previous; one != null; one = one.previous) {
      if (one.collection != null && one.collection.equals(collection)) {
        later.previous = one.previous;
      } else {
        later = one;
      }
    }
  }

  /** Ends the save. A save that was not committed has no effect afterwards. */
  public void end() {
    hasEnded = true;
  }

  /** Compares objects by identity, because their {@code equals} may depend on mutable fields. */
  private static final class Key extends WeakReference<Object> {
    private final int hash;

    Key(Object object, @Nullable ReferenceQueue<Object> queue) {
      super(object, queue);
      this.hash = System.identityHashCode(object);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The identity of the object is the key.
    public boolean equals(@Nullable Object other) {
      Object object = get();
      return other == this || (other instanceof Key key && object != null && object == key.get());
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
