package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.lane.Tasks;
import dev.pleach.docdb.internal.watch.ChangeEvents;
import dev.pleach.docdb.internal.write.ObjectWrites;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A collection whose documents are read as objects of one class, and written from them, as a {@link
 * Mapping} says. Made by {@link Database#collection(String, Class)} and {@link Collection#as}.
 * <!-- TypedCollectionTest: tasks -->
 *
 * <pre>{@code
 * record Task(String id, String title, boolean done, LocalDate due) {}
 *
 * TypedCollection<Task> tasks = database.collection("tasks", Task.class);
 * tasks.insertOne(new Task("hedge", "water the hedge", false, LocalDate.of(2026, 5, 1)));
 * List<Task> open = tasks.find(Filter.eq("done", false)).sort(Sort.ascending("due")).toList();
 * }</pre>
 *
 * <p>Each field of the class is a field of the document, of any type that {@link Document} takes,
 * records and classes within among them; the field {@code id} is the document's {@code _id}. A null
 * is left out when written. What a document lacks is null, 0, false or an empty collection; what it
 * has beside the fields of the class stays as it is when the object is written again. So versions
 * of a program with different fields can work on the same documents.
 *
 * <p>Filters, sorts, updates and paths name fields as they are stored, and take values as they are
 * stored: {@link Mapping#toValue} converts. Ids are converted by the calls that take them.
 *
 * <p>A document that is no object of the class, since a field holds something of another type or an
 * enum's constant that only a newer version of the program knows, is left out of queries and
 * watches: {@link #misfits} names it, and the first is logged. {@link #findById} throws {@link
 * InvalidDocumentException} for it. Else calls throw what those of {@link Collection} throw, and
 * their {@code Async} twins fail with it. Safe for use by many threads.
 *
 * @param <T> the class
 */
public final class TypedCollection<T> {
  private static final Logger LOG = LoggerFactory.getLogger(TypedCollection.class);

  private final Collection documents;
  private final Mapping<T> mapping;
  private final ObjectWrites<T> writes;
  private final AtomicBoolean isMisfitSaid = new AtomicBoolean();

  TypedCollection(Collection documents, Class<T> type) {
    this(documents, Mapping.of(type));
  }

  TypedCollection(Collection documents, Mapping<T> mapping) {
    this.documents = documents;
    this.mapping = mapping;
    this.writes = documents.objectWrites(mapping);
  }

  /** Returns the same collection with documents as they are stored, for all that is not here. */
  public Collection documents() {
    return documents;
  }

  /** Returns how objects are stored. */
  public Mapping<T> mapping() {
    return mapping;
  }

  // ---------------------------------------------------------------- insert

  /**
   * Inserts an object; where its id is null one is made, which the result names.
   *
   * @throws InvalidDocumentException also if it could not be read again
   */
  public InsertOneResult insertOne(T object) {
    return documents.write(() -> insertOneAsync(object));
  }

  /** As {@link #insertOne}. */
  public CompletionStage<InsertOneResult> insertOneAsync(T object) {
    return insertManyAsync(List.of(object))
        .thenApply(result -> new InsertOneResult(result.insertedIds().get(0), result.commits()));
  }

  /** Inserts objects, as {@link #insertOne} and {@link Collection#insertMany} do. */
  public InsertManyResult insertMany(List<T> objects) {
    return documents.write(() -> insertManyAsync(objects));
  }

  /** As {@link #insertMany}. */
  public CompletionStage<InsertManyResult> insertManyAsync(List<T> objects) {
    return Tasks.start(() -> writes.insert(objects));
  }

  // ---------------------------------------------------------------- find

  /** Returns the query of all objects. */
  public TypedFind<T> find() {
    return find(Filter.all());
  }

  /** Returns the query of the objects that match; the filter calls the field {@code _id}. */
  public TypedFind<T> find(Filter filter) {
    return new TypedFind<>(documents.find(filter), this::toFitting);
  }

  /** Returns the documents that are no objects of the class, in the order of their ids, and why. */
  public Stream<Misfit> misfits() {
    return documents.find().stream().flatMap(document -> misfit(document).stream());
  }

  private Optional<Misfit> misfit(Document document) {
    try {
      T unused = mapping.toObject(document);
      return Optional.empty();
    } catch (InvalidDocumentException e) {
      return Optional.of(
          new Misfit(document.id().orElse(Value.NULL), String.valueOf(e.getMessage())));
    }
  }

  private Optional<T> toFitting(Document document) {
    try {
      return Optional.of(mapping.toObject(document));
    } catch (InvalidDocumentException e) {
      if (!isMisfitSaid.getAndSet(true)) {
        LOG.warn("{}: such documents are left out; misfits() names all", e.getMessage());
      }
      return Optional.empty();
    }
  }

  /** Returns the object with this id, or empty. */
  public Optional<T> findById(Object id) {
    return documents.findById(stored(id)).map(mapping::toObject);
  }

  /** Returns the first object that matches, in the order of the ids, or empty. */
  public Optional<T> findOne(Filter filter) {
    return find(filter).first();
  }

  private Value stored(Object id) {
    return mapping.toValue(id);
  }

  // ---------------------------------------------------------------- update

  /**
   * Writes what somebody has changed in an object: the fields in which the two differ, of lists the
   * elements, of trees the nodes. What was written elsewhere since {@code seen} was read stays.
   *
   * @param seen the object as it was read
   * @param changed the object as it is to be, with the same id
   */
  public UpdateResult updateOne(T seen, T changed) {
    return documents.write(() -> updateOneAsync(seen, changed));
  }

  /** As {@link #updateOne(Object, Object)}; both objects are read before it returns. */
  public CompletionStage<UpdateResult> updateOneAsync(T seen, T changed) {
    return Tasks.start(() -> writes.update(seen, changed));
  }

  /** Updates the first document that matches, a misfit too; the class does not check the result. */
  public UpdateResult updateOne(Filter filter, Update update) {
    return documents.updateOne(filter, update);
  }

  /** As {@link #updateOne(Filter, Update)}. */
  public CompletionStage<UpdateResult> updateOneAsync(Filter filter, Update update) {
    return documents.updateOneAsync(filter, update, UpdateOptions.defaults());
  }

  /** As {@link #updateOne(Filter, Update)}, for all that match, in one atomic commit. */
  public UpdateResult updateMany(Filter filter, Update update) {
    return documents.updateMany(filter, update);
  }

  /** As {@link #updateMany}. */
  public CompletionStage<UpdateResult> updateManyAsync(Filter filter, Update update) {
    return documents.updateManyAsync(filter, update);
  }

  /**
   * Makes the document with the object's id what the object says. This also takes back what others
   * have changed since the object was read; {@link #updateOne(Object, Object)} does not.
   */
  public UpdateResult replaceOne(T object) {
    return documents.write(() -> replaceOneAsync(object));
  }

  /** As {@link #replaceOne}. */
  public CompletionStage<UpdateResult> replaceOneAsync(T object) {
    return Tasks.start(() -> writes.replace(object));
  }

  // ---------------------------------------------------------------- delete

  /** Deletes the object with this id. */
  public DeleteResult deleteById(Object id) {
    return documents.write(() -> deleteByIdAsync(id));
  }

  /** As {@link #deleteById}. */
  public CompletionStage<DeleteResult> deleteByIdAsync(Object id) {
    return Tasks.start(() -> documents.deleteOneAsync(Filter.eq(Document.ID, stored(id))));
  }

  /** Deletes every document that matches, misfits too, in one atomic commit. */
  public DeleteResult deleteMany(Filter filter) {
    return documents.deleteMany(filter);
  }

  /** As {@link #deleteMany}. */
  public CompletionStage<DeleteResult> deleteManyAsync(Filter filter) {
    return documents.deleteManyAsync(filter);
  }

  // ---------------------------------------------------------------- history, watch

  /** As {@link Collection#history(Object)}. */
  public List<Revision> history(Object id) {
    return documents.history(stored(id));
  }

  /**
   * As {@link Collection#history(Object, String)}; the values are converted, but not lifted.
   *
   * @param type of the field; for a primitive its class, as {@code Integer.class}
   * @throws InvalidDocumentException if one is not of the type
   */
  public <V> List<TypedFieldRevision<V>> history(Object id, String path, Class<V> type) {
    return documents.history(stored(id), path).stream()
        .map(
            one ->
                new TypedFieldRevision<>(
                    one.revision(), one.value().flatMap(value -> read(value, path, type))))
        .toList();
  }

  private <V> Optional<V> read(Value value, String path, Class<V> type) {
    return value.equals(Value.NULL)
        ? Optional.empty()
        : Optional.ofNullable(type.cast(mapping.reader().read(type, value, path)));
  }

  /** As {@link Collection#heads}. */
  public List<Cid> heads(Object id) {
    return documents.heads(stored(id));
  }

  /**
   * Returns an object as it stood at these commits, as {@link Collection#at} does.
   *
   * @throws InvalidDocumentException if it was a misfit then
   */
  public Optional<T> at(Object id, List<Cid> heads) {
    return documents.at(stored(id), heads).map(mapping::toObject);
  }

  /**
   * Returns the values that concurrent writes left at a path, the one that is shown first, as
   * {@link Collection#conflicts(Object, String)} does; without nulls. They are converted, but not
   * lifted.
   *
   * @param type of the field; for a primitive its class, as {@code Integer.class}
   * @throws InvalidDocumentException if one is not of the type
   */
  public <V> List<V> conflicts(Object id, String path, Class<V> type) {
    return documents.conflicts(stored(id), path).stream()
        .flatMap(value -> read(value, path, type).stream())
        .toList();
  }

  /** As {@link Collection#conflicts(FilterLike)}. */
  public Stream<Conflict> conflicts(Filter filter) {
    return documents.conflicts(filter);
  }

  /**
   * Watches the objects that match, as {@link Collection#watch} does. The listener is told that an
   * object is removed when its document ceases to be one of the class.
   */
  public Watch watch(Filter filter, WatchStart start, Consumer<TypedChangeEvent<T>> listener) {
    return documents.await(() -> watchAsync(filter, start, listener));
  }

  /** As {@link #watch}. */
  public CompletionStage<Watch> watchAsync(
      Filter filter, WatchStart start, Consumer<TypedChangeEvent<T>> listener) {
    return documents.watchAsync(filter, start, event -> typed(event).ifPresent(listener));
  }

  private Optional<TypedChangeEvent<T>> typed(ChangeEvent event) {
    Optional<T> before = event.before().flatMap(this::toFitting);
    Optional<T> after = event.after().flatMap(this::toFitting);
    return before.isEmpty() && after.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new TypedChangeEvent<>(
                ChangeEvents.kind(before, after), event.id(), before, after, event.isLocal()));
  }
}
