package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Frontier;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Ids;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * The documents of one name in a database, as the replicas have merged them.
 *
 * <p><b>Writing.</b> A call returns once its change is durable here; peers get it when they can be
 * reached. One call is one atomic commit, over several documents too, unless it says otherwise;
 * {@link Database#commit} makes one of several calls. Most calls have an {@code Async} twin whose
 * result completes on the engine's thread: what continues there must not block. A call that changes
 * nothing writes nothing. Calls throw {@link InvalidDocumentException}, {@link
 * InvalidQueryException}, {@link DuplicateIdException}, {@link UnknownCollectionException} once the
 * collection is dropped, and {@link dev.pleach.port.StoreException}; async twins fail with them.
 *
 * <p>Calls, filters and updates mean what MongoDB's do; what differs, and why, is in
 * docs/spec/documents.md. Wherever a call that waits takes a filter or an update, a {@link
 * Document} may stand for it.
 *
 * <p><b>Reading.</b> Queries read the store; memory holds nothing of the collection. Whoever has
 * seen a write return finds it. An {@link Index} spares them documents that do not match.
 *
 * <p><b>Ids.</b> {@code _id} is text or bytes of 1 to 1,024, a whole number, a UUID, an ObjectId or
 * a date; an insert without one makes one of 20 random characters. The same {@code _id} inserted on
 * two peers is one document, whose fields are merged.
 *
 * <p><b>Deleting</b> hides a document until it is inserted again. Where somebody updates it
 * concurrently, the delete does not count: the whole document is there, with that update, until a
 * delete by somebody who has seen it.
 *
 * <p>Safe for use by many threads. Blocking calls made on the engine's thread throw {@link
 * IllegalStateException}.
 */
public final class Collection extends CollectionWrites {
  /** Returns the collections of the database, or of the transaction, by their names. */
  private final Function<String, Collection> others;

  Collection(
      CollectionScope scope,
      Optional<Uncommitted> uncommitted,
      Function<String, Collection> others) {
    super(scope, uncommitted);
    this.others = others;
  }

  @Override
  Collection self() {
    return this;
  }

  /** Returns the name. */
  public String name() {
    return scope.name();
  }

  /**
   * Returns the same collection, in the same transaction if any, with objects for its documents.
   */
  public <T> TypedCollection<T> as(Mapping<T> mapping) {
    return new TypedCollection<>(this, mapping);
  }

  // ---------------------------------------------------------------- find

  /** Returns the query of all documents. */
  public Find find() {
    return find(Filter.all());
  }

  /** Returns the query of the documents that match. */
  @Override
  public Find find(Filter filter) {
    return Find.in(new FindSource(scope, uncommitted), filter);
  }

  /** As {@link #find(Filter)}, by the document form of a filter. */
  public Find find(Document filter) {
    return find(Filter.parse(filter));
  }

  /** Returns the first document that matches, in the order of {@code _id}, or empty. */
  public Optional<Document> findOne(Filter filter) {
    return find(filter).first();
  }

  /** As {@link #findOne(Filter)}. */
  public Optional<Document> findOne(Document filter) {
    return find(filter).first();
  }

  /** Returns the document with this {@code _id}, or empty. */
  public Optional<Document> findById(Object id) {
    return new FindSource(scope, uncommitted).read(Values.at(Document.ID, id));
  }

  /** Returns how many documents match. */
  public long countDocuments(Filter filter) {
    return find(filter).count();
  }

  /** As {@link #countDocuments(Filter)}. */
  public long countDocuments(Document filter) {
    return find(filter).count();
  }

  /** Returns how many documents there are. */
  public long countDocuments() {
    return countDocuments(Filter.all());
  }

  /** Returns how many documents there are, looking at none; writes under way may be missing. */
  public long estimatedDocumentCount() {
    return find().count();
  }

  /**
   * Returns the distinct values at a path over the documents that match, sorted; of lists, their
   * elements.
   */
  public List<Value> distinct(String path, Filter filter) {
    return find(filter).distinct(FieldPath.parse(path));
  }

  /** As {@link #distinct(String, Filter)}, by either form of a filter. */
  public List<Value> distinct(String path, FilterLike filter) {
    return distinct(path, Filter.of(filter));
  }

  /** As {@link #distinct(String, Filter)}, over all documents. */
  public List<Value> distinct(String path) {
    return distinct(path, Filter.all());
  }

  /**
   * Returns what stages make of the documents: groups, sums, documents of other collections. See
   * docs/QUERIES.md.
   *
   * @throws InvalidQueryException naming an unknown stage or operator
   */
  public Aggregation aggregate(List<? extends StageLike> stages) {
    return Aggregation.of(this, others, stages);
  }

  /** As {@link #aggregate(List)}. */
  public Aggregation aggregate(StageLike... stages) {
    return aggregate(List.of(stages));
  }

  /**
   * Returns a new {@code _id} that sorts behind all that this method has made for the documents
   * that are here, on whichever device, and behind those that it has returned since the start. So a
   * query without a sort has such documents in the order in which they were written, alike on all
   * devices: an answer behind what its writer had, whatever the clocks say, and else by the clocks.
   * It is text of 35 characters, and tells whoever reads it about when it was made. Writes nothing.
   */
  public String nextId() {
    return scope.orderedIds().next(scope);
  }

  // ---------------------------------------------------------------- erase

  /**
   * Erases the document with this {@code _id}, deleted or not, with its history: for good, on all
   * devices, with edits that they have made meanwhile. In a closed database it takes an admin. The
   * {@code _id} may be used again. See docs/ERASING.md.
   *
   * @return false if it was not here; it is erased wherever it is all the same
   */
  public boolean eraseById(Object id) {
    return eraseByIds(List.of(Values.at(Document.ID, id))) > 0;
  }

  /** As {@link #eraseById}, in several commits; returns how many of them were here. */
  public long eraseByIds(List<?> ids) {
    return erasing().erase(ids.stream().map(id -> Values.at(Document.ID, id)).toList());
  }

  /** As {@link #eraseByIds}: the documents that match, and deleted ones that matched last. */
  public long erase(FilterLike filter) {
    return erasing().erase(Filter.of(filter));
  }

  /** Returns the {@code _id}s of the deleted documents that matched before they were deleted. */
  public List<Value> deletedIds(FilterLike filter) {
    return new Erasing(scope).deleted(Filter.of(filter));
  }

  /**
   * Erases all that the documents that match were before; they stay as they are, and edits that
   * others have made meanwhile are kept. Returns how many they were. Else as {@link #erase}.
   */
  public long forgetHistory(FilterLike filter) {
    return erasing().forgetHistory(Filter.of(filter));
  }

  // ---------------------------------------------------------------- indexes

  /** Creates an index, durably, unless it exists, and returns once it is ready for queries. */
  public void createIndex(Index index) {
    await(() -> createIndexAsync(index));
  }

  /** As {@link #createIndex}. */
  public CompletionStage<Void> createIndexAsync(Index index) {
    return start(() -> scope.indexes().create(index));
  }

  /** Deletes an index; returns false if there is none. */
  public boolean dropIndex(Index index) {
    return await(() -> start(() -> scope.indexes().drop(index)));
  }

  /** Returns the indexes and how far they are. */
  public List<IndexStatus> indexes() {
    return await(() -> start(() -> scope.indexes().status()));
  }

  // ---------------------------------------------------------------- schema

  /**
   * Sets what this node asks of each document that it writes here, durably: a JSON Schema, as
   * docs/SCHEMAS.md says; an empty one asks nothing. A write that would leave a document that does
   * not fit throws {@link InvalidDocumentException}; what comes from peers is merged as ever.
   *
   * <p>Of a schema with a {@code "version"}, a whole number from 1, peers learn that number if this
   * device may write. Replacing a document then keeps the fields that the schema does not name.
   */
  public void setSchema(Document schema) {
    await(() -> start(() -> scope.schema().set(schema)));
  }

  /** Returns the schema; empty if none is set. */
  public Document schema() {
    return scope.schema().source();
  }

  /**
   * Returns the greatest version of a schema that was set here or, as far as known here, by anybody
   * who may write; 0 if none was. What peers have learnt is never taken back.
   */
  public int newestSchemaVersion() {
    return new SchemaVersion(scope).newest();
  }

  /**
   * Tells a listener when {@link #newestSchemaVersion} is greater than the version of this node's
   * schema: at once if it is so already, and whenever it grows. Reads and writes go on as before.
   * The listener is called where those of {@link #watch} are.
   */
  public Watch watchNewerSchema(IntConsumer listener) {
    return await(() -> start(() -> new SchemaVersion(scope).watch(listener)));
  }

  /** Returns the documents that do not fit the schema, in the order of their {@code _id}. */
  public Stream<Misfit> misfits() {
    return await(() -> start(() -> scope.schema().misfits()));
  }

  // ---------------------------------------------------------------- watch, history

  /** Watches the documents that match; as {@link #watchAsync}, once the watch has begun. */
  public Watch watch(Filter filter, WatchStart start, ChangeListener listener) {
    return await(() -> watchAsync(filter, start, listener));
  }

  /** As {@link #watch(Filter, WatchStart, ChangeListener)}, by either form of the filter. */
  public Watch watch(FilterLike filter, WatchStart start, ChangeListener listener) {
    return watch(Filter.of(filter), start, listener);
  }

  /** Watches all documents from the next commit on. */
  public Watch watch(ChangeListener listener) {
    return watch(Filter.all(), WatchStart.NOW, listener);
  }

  /**
   * Watches the documents that match. The listener gets exactly the steps that turn the result at
   * the beginning (or nothing, with {@link WatchStart#EXISTING}) into the result now, local and
   * remote commits alike. When more than 1,024 steps wait for it, those of one document are joined.
   */
  public CompletionStage<Watch> watchAsync(
      Filter filter, WatchStart start, ChangeListener listener) {
    return start(() -> scope.watch(filter, start, listener));
  }

  /**
   * Returns a document with its whole history as bytes, deleted or not, for {@link #merge} on
   * another device of this database. Attachments are named, without their bytes. Those of a closed
   * database are sealed; those of an open one can be read by anybody, and give no right.
   *
   * @throws IllegalArgumentException if no document here has ever had this {@code _id}
   */
  public byte[] save(Object id) {
    return saved().save(Ids.require(Values.at(Document.ID, id)));
  }

  /**
   * Merges a {@linkplain #save saved} document, durably, as if a peer had sent it. Merging twice or
   * in any order does no harm.
   *
   * @return false if all of it was here
   * @throws InvalidArchiveException if the bytes are damaged, or of another collection or database
   */
  public boolean merge(byte[] bytes) {
    return saved().merge(bytes);
  }

  /**
   * As {@link Database#awaitPeers}, for all that is here of a document now, its deletion too; also
   * after a restart. False at once if it was never here.
   */
  public boolean awaitPeers(Object id, int peers, Duration timeout) {
    return await(() -> awaitPeersAsync(id, peers, timeout));
  }

  /** As {@link #awaitPeers}; no thread waits. */
  public CompletionStage<Boolean> awaitPeersAsync(Object id, int peers, Duration timeout) {
    return start(() -> scope.engine().replica().awaitPeers(documentId(id), peers, timeout));
  }

  /** Returns the id by which commits name a document; it says nothing of the document's own. */
  public DocumentId documentId(Object id) {
    return scope.naming().name(Ids.require(Values.at(Document.ID, id))).documentId();
  }

  /** Returns the commits of a document, each after those it stands on; none if there is none. */
  public List<Revision> history(Object id) {
    return await(() -> start(() -> past(id).history()));
  }

  /**
   * Returns the commits that have changed what a path shows, each with the value since, in the
   * order of {@link #history(Object)}. The history is read once, on the caller's thread.
   */
  public List<FieldRevision> history(Object id, String path) {
    FieldPath field = FieldPath.parse(path);
    return await(() -> start(() -> past(id).read())).of(field);
  }

  /**
   * Returns the fields in which a document differs between two states, each named as for {@link
   * #at}. One that does not exist has no fields, as before no commits.
   *
   * @throws IllegalArgumentException if a commit is not one of this document's here
   */
  public List<FieldChange> diff(Object id, List<Cid> from, List<Cid> to) {
    return await(() -> start(() -> past(id).read())).diff(Frontier.of(from), Frontier.of(to));
  }

  /** Returns the newest commits of a document: the arguments for {@link #at} that name its now. */
  public List<Cid> heads(Object id) {
    return await(() -> start(() -> past(id).heads())).heads();
  }

  /**
   * Returns a document as it stood at these commits, with all they stand on; empty if it did not
   * exist then.
   *
   * @throws IllegalArgumentException if a commit is not one of this document's here
   */
  public Optional<Document> at(Object id, List<Cid> heads) {
    return await(() -> start(() -> past(id).at(Frontier.of(heads))));
  }

  /**
   * Returns the values that concurrent writes left at a path, the one that is shown first; one if
   * there is no conflict, none if nothing is there.
   */
  public List<Value> conflicts(Object id, String path) {
    return await(() -> start(() -> past(id).conflicts(FieldPath.parse(path))));
  }

  /** Returns all conflicts in the documents that match, found one after the other. */
  public Stream<Conflict> conflicts(FilterLike filter) {
    return find(Filter.of(filter)).only(Document.ID).stream()
        .map(document -> past(document.id().orElseThrow()))
        .flatMap(document -> await(() -> start(document::conflicts)).stream());
  }

  /**
   * Returns the text at a path in pieces with equal marks: {@code {"insert": "word", "attributes":
   * {"bold": true}}}, the form in which Quill takes documents. None if no text is there; {@link
   * Update#editText(String, List)} marks.
   */
  public List<Document> spans(Object id, String path) {
    return await(() -> start(() -> past(id).spans(FieldPath.parse(path))));
  }

  /**
   * Returns a cursor in a text: a name for the place behind a letter, the same on every device and
   * wherever others type. Share it with them, as by {@link MessageTopic#shareValues}.
   *
   * @param at 0 to the length of the text, in UTF-16 units
   * @throws InvalidQueryException if there is no such place
   */
  public String cursor(Object id, String path, int at) {
    return await(() -> start(() -> cursors(id, path).at(at)));
  }

  /**
   * Returns where a cursor is now, in UTF-16 units; empty if its letter is not known here yet, or
   * was in another text.
   *
   * @throws IllegalArgumentException if the text is no cursor
   */
  public OptionalInt indexOf(Object id, String path, String cursor) {
    return await(() -> start(() -> cursors(id, path).indexOf(cursor)));
  }

  // ---------------------------------------------------------------- below

  private Erasing erasing() {
    if (uncommitted.isPresent()) {
      throw new IllegalStateException("erasing cannot be taken back, so no transaction has it");
    }
    return new Erasing(scope);
  }

  private SavedDocuments saved() {
    if (uncommitted.isPresent()) {
      throw new IllegalStateException(
          "save and merge are about commits: call them outside a transaction");
    }
    return new SavedDocuments(scope);
  }

  private Cursors cursors(Object id, String path) {
    scope.requireOpen();
    return new Cursors(scope, Ids.require(Values.at(Document.ID, id)), FieldPath.parse(path));
  }

  private DocumentHistory past(Object id) {
    scope.requireOpen();
    return new DocumentHistory(scope, Ids.require(Values.at(Document.ID, id)));
  }
}
