package dev.pleach.docdb;

import static dev.pleach.docdb.internal.lane.Tasks.start;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Frontier;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.access.OpenTransaction;
import dev.pleach.docdb.internal.catalog.LocalCollection;
import dev.pleach.docdb.internal.history.Cursors;
import dev.pleach.docdb.internal.history.DocumentHistory;
import dev.pleach.docdb.internal.history.Erasing;
import dev.pleach.docdb.internal.history.SavedDocuments;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.mapping.Values;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Ids;
import dev.pleach.docdb.internal.write.BulkWrite;
import dev.pleach.docdb.internal.write.ObjectWrites;
import dev.pleach.docdb.internal.write.UpdateCall;
import dev.pleach.docdb.internal.write.Updates;
import dev.pleach.docdb.internal.write.WriteOperation;
import dev.pleach.docdb.internal.write.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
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
public final class Collection {
  private final LocalCollection local;
  private final CollectionScope scope;
  private final EngineLane lane;
  private final CollectionAccess access;
  private final Updates updates;
  private final Writer writer;

  /** Returns the collections of the database, or of the transaction, by their names. */
  private final Function<String, Collection> others;

  Collection(
      LocalCollection local,
      CollectionAccess access,
      EngineLane lane,
      Function<String, Collection> others) {
    this.local = local;
    this.scope = local.scope();
    this.lane = lane;
    this.access = access;
    this.writer = local.writer(access);
    this.updates = local.updates(writer);
    this.others = others;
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

  // ---------------------------------------------------------------- insert

  /** Inserts a document; without {@code _id} one is made. */
  public InsertOneResult insertOne(Document document) {
    return write(() -> insertOneAsync(document));
  }

  /** As {@link #insertOne}. */
  public CompletionStage<InsertOneResult> insertOneAsync(Document document) {
    return insertManyAsync(List.of(document))
        .thenApply(result -> new InsertOneResult(result.insertedIds().get(0), result.commits()));
  }

  /**
   * Inserts documents, all or none, if there are at most 100,000 of them, in 64 MiB as DAG-CBOR; a
   * process of less than 1.6 GB of memory takes one for each 16 KiB of it. More are inserted in
   * several commits, one after the other: where one fails, as for an {@code _id} that was taken
   * meanwhile, those before it stay.
   */
  public InsertManyResult insertMany(List<Document> documents) {
    return write(() -> insertManyAsync(documents));
  }

  /** As {@link #insertMany}. */
  public CompletionStage<InsertManyResult> insertManyAsync(List<Document> documents) {
    return start(() -> writer.insert(List.copyOf(documents)));
  }

  // ---------------------------------------------------------------- update

  /** Updates the first document that matches, in the order of {@code _id}. */
  public UpdateResult updateOne(Filter filter, Update update) {
    return updateOne(filter, update, UpdateOptions.defaults());
  }

  /** As {@link #updateOne(Filter, Update)}, by the document forms. */
  public UpdateResult updateOne(Document filter, Document update) {
    return updateOne(Filter.parse(filter), Update.parse(update));
  }

  /** As {@link #updateOne(Filter, Update)}, by either form of both. */
  public UpdateResult updateOne(FilterLike filter, UpdateLike update) {
    return updateOne(filter, update, UpdateOptions.defaults());
  }

  /** As {@link #updateOne(Filter, Update)}, with options. */
  public UpdateResult updateOne(Filter filter, Update update, UpdateOptions options) {
    return write(() -> updateOneAsync(filter, update, options));
  }

  /** As {@link #updateOne(Filter, Update, UpdateOptions)}, by either form of both. */
  public UpdateResult updateOne(FilterLike filter, UpdateLike update, UpdateOptions options) {
    return write(() -> start(() -> updateOneAsync(Filter.of(filter), Update.of(update), options)));
  }

  /** As {@link #updateOne(Filter, Update, UpdateOptions)}. */
  public CompletionStage<UpdateResult> updateOneAsync(
      Filter filter, Update update, UpdateOptions options) {
    return start(() -> updates.change(filter, Sort.BY_ID, update, options))
        .thenApply(Writer.Touched::updated);
  }

  /** Updates every document that matches, in one atomic commit. */
  public UpdateResult updateMany(Filter filter, Update update) {
    return write(() -> updateManyAsync(filter, update));
  }

  /** As {@link #updateMany(Filter, Update)}, by the document forms. */
  public UpdateResult updateMany(Document filter, Document update) {
    return updateMany(Filter.parse(filter), Update.parse(update));
  }

  /** As {@link #updateMany(Filter, Update)}, by either form of both. */
  public UpdateResult updateMany(FilterLike filter, UpdateLike update) {
    return updateMany(filter, update, UpdateOptions.defaults());
  }

  /** As {@link #updateMany(Filter, Update)}, with options. */
  public UpdateResult updateMany(FilterLike filter, UpdateLike update, UpdateOptions options) {
    return write(() -> start(() -> updateManyAsync(Filter.of(filter), Update.of(update), options)));
  }

  /** As {@link #updateMany(Filter, Update)}. */
  public CompletionStage<UpdateResult> updateManyAsync(Filter filter, Update update) {
    return updateManyAsync(filter, update, UpdateOptions.defaults());
  }

  /** As {@link #updateMany(FilterLike, UpdateLike, UpdateOptions)}. */
  public CompletionStage<UpdateResult> updateManyAsync(
      Filter filter, Update update, UpdateOptions options) {
    return start(
        () -> {
          UpdateCall call = updates.call(filter, update, options);
          return writer
              .changeAll(filter, call)
              .thenCompose(
                  result ->
                      result.matchedCount() > 0 || !options.isUpsert()
                          ? CompletableFuture.completedFuture(result)
                          : updates.upsert(filter, call).thenApply(Writer.Touched::updated));
        });
  }

  /** Replaces the fields of the first document that matches; another {@code _id} is refused. */
  public UpdateResult replaceOne(Filter filter, Document document, UpdateOptions options) {
    return write(() -> replaceOneAsync(filter, document, options));
  }

  /** As {@link #replaceOne(Filter, Document, UpdateOptions)}, by either form of the filter. */
  public UpdateResult replaceOne(FilterLike filter, Document document, UpdateOptions options) {
    return write(() -> start(() -> replaceOneAsync(Filter.of(filter), document, options)));
  }

  /** As {@link #replaceOne(Filter, Document, UpdateOptions)}, without options. */
  public UpdateResult replaceOne(FilterLike filter, Document document) {
    return replaceOne(filter, document, UpdateOptions.defaults());
  }

  /** As {@link #replaceOne(Filter, Document, UpdateOptions)}. */
  public CompletionStage<UpdateResult> replaceOneAsync(
      Filter filter, Document document, UpdateOptions options) {
    return start(() -> updates.replace(filter, Sort.BY_ID, document, options))
        .thenApply(Writer.Touched::updated);
  }

  /** Updates the first document that matches, in the order of the sort, and returns it. */
  public Optional<Document> findOneAndUpdate(
      Filter filter, Sort sort, Update update, UpdateOptions options, Returned returned) {
    return write(
        () ->
            start(() -> updates.change(filter, sort, update, options))
                .thenApply(touched -> returned(touched, returned)));
  }

  /** As the longer form, by either form of filter and update. */
  public Optional<Document> findOneAndUpdate(
      FilterLike filter, Sort sort, UpdateLike update, UpdateOptions options, Returned returned) {
    return findOneAndUpdate(Filter.of(filter), sort, Update.of(update), options, returned);
  }

  /**
   * Updates the first document that matches, in the order of {@code _id}, and returns it as it was
   * before.
   */
  public Optional<Document> findOneAndUpdate(FilterLike filter, UpdateLike update) {
    return findOneAndUpdate(filter, Sort.BY_ID, update, UpdateOptions.defaults(), Returned.BEFORE);
  }

  /** Replaces the first document that matches, in the order of the sort, and returns it. */
  public Optional<Document> findOneAndReplace(
      Filter filter, Sort sort, Document document, UpdateOptions options, Returned returned) {
    return write(
        () ->
            start(() -> updates.replace(filter, sort, document, options))
                .thenApply(touched -> returned(touched, returned)));
  }

  /** As the longer form, by either form of the filter. */
  public Optional<Document> findOneAndReplace(
      FilterLike filter, Sort sort, Document document, UpdateOptions options, Returned returned) {
    return findOneAndReplace(Filter.of(filter), sort, document, options, returned);
  }

  /**
   * Replaces the first document that matches, in the order of {@code _id}, and returns it as it was
   * before.
   */
  public Optional<Document> findOneAndReplace(FilterLike filter, Document document) {
    return findOneAndReplace(
        filter, Sort.BY_ID, document, UpdateOptions.defaults(), Returned.BEFORE);
  }

  /** Updates the document with this {@code _id} and returns it, or empty if there is none. */
  public Optional<Document> findByIdAndUpdate(Object id, Update update, Returned returned) {
    return findOneAndUpdate(
        Filter.eq(Document.ID, id), Sort.BY_ID, update, UpdateOptions.defaults(), returned);
  }

  /** As {@link #findByIdAndUpdate(Object, Update, Returned)}, by either form of the update. */
  public Optional<Document> findByIdAndUpdate(Object id, UpdateLike update, Returned returned) {
    return findByIdAndUpdate(id, Update.of(update), returned);
  }

  // ---------------------------------------------------------------- delete

  /** Deletes the first document that matches, in the order of {@code _id}. */
  public DeleteResult deleteOne(Filter filter) {
    return write(() -> deleteOneAsync(filter));
  }

  /** As {@link #deleteOne(Filter)}. */
  public DeleteResult deleteOne(Document filter) {
    return deleteOne(Filter.parse(filter));
  }

  /** As {@link #deleteOne(Filter)}. */
  public CompletionStage<DeleteResult> deleteOneAsync(Filter filter) {
    return start(() -> writer.changeOne(filter, Sort.BY_ID, Writer.DELETION))
        .thenApply(Writer.Touched::deleted);
  }

  /** Deletes every document that matches, in one atomic commit. */
  public DeleteResult deleteMany(Filter filter) {
    return write(() -> deleteManyAsync(filter));
  }

  /** As {@link #deleteMany(Filter)}. */
  public DeleteResult deleteMany(Document filter) {
    return deleteMany(Filter.parse(filter));
  }

  /** As {@link #deleteMany(Filter)}. */
  public CompletionStage<DeleteResult> deleteManyAsync(Filter filter) {
    return start(() -> writer.changeAll(filter, Writer.DELETION))
        .thenApply(result -> new DeleteResult(result.matchedCount(), result.commits()));
  }

  /** Deletes the first document that matches, in the order of the sort, and returns it. */
  public Optional<Document> findOneAndDelete(Filter filter, Sort sort) {
    return write(
        () ->
            start(() -> writer.changeOne(filter, sort, Writer.DELETION))
                .thenApply(touched -> returned(touched, Returned.BEFORE)));
  }

  /** As {@link #findOneAndDelete(Filter, Sort)}, by either form of the filter. */
  public Optional<Document> findOneAndDelete(FilterLike filter, Sort sort) {
    return findOneAndDelete(Filter.of(filter), sort);
  }

  /** Deletes the first document that matches, in the order of {@code _id}, and returns it. */
  public Optional<Document> findOneAndDelete(FilterLike filter) {
    return findOneAndDelete(filter, Sort.BY_ID);
  }

  /** Deletes the document with this {@code _id} and returns it, or empty if there is none. */
  public Optional<Document> findByIdAndDelete(Object id) {
    return findOneAndDelete(Filter.eq(Document.ID, id), Sort.BY_ID);
  }

  // ---------------------------------------------------------------- several writes

  /**
   * Makes writes one after the other, until one fails. Each is a commit of its own, or shares one
   * with those beside it: several are fast if they insert, or if each names another {@code _id}.
   * {@link BulkWriteOptions#atomic} makes all or none.
   *
   * @throws BulkWriteException if one fails; it says which, and what those before it did
   */
  public BulkWriteResult bulkWrite(List<WriteModel> writes) {
    return bulkWrite(writes, BulkWriteOptions.defaults());
  }

  /** As {@link #bulkWrite(List)}, with options. */
  public BulkWriteResult bulkWrite(List<WriteModel> writes, BulkWriteOptions options) {
    return write(() -> bulkWriteAsync(writes, options));
  }

  /** As {@link #bulkWrite(List, BulkWriteOptions)}. */
  public CompletionStage<BulkWriteResult> bulkWriteAsync(
      List<WriteModel> writes, BulkWriteOptions options) {
    return start(
        () -> {
          List<WriteOperation> operations = writes.stream().map(WriteModel::operation).toList();
          return options.isAtomic() && !access.isTransactional()
              ? BulkWrite.atomic(
                  local.access(),
                  within ->
                      new Collection(local, within, lane, others)
                          .run(operations, BulkWriteOptions.defaults()))
              : run(operations, options);
        });
  }

  private CompletionStage<BulkWriteResult> run(
      List<WriteOperation> operations, BulkWriteOptions options) {
    return access.asOneUndoStep(new BulkWrite(this, writer, updates, operations, options)::run);
  }

  // ---------------------------------------------------------------- find

  /** Returns the query of all documents. */
  public Find find() {
    return find(Filter.all());
  }

  /** Returns the query of the documents that match. */
  public Find find(Filter filter) {
    return Find.in(local, access, filter);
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
    return access.read(Values.at(Document.ID, id));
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
    return local.orderedIds().next();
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
    return local.erasing().deleted(Filter.of(filter));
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
    return start(() -> local.indexes().create(index));
  }

  /** Deletes an index; returns false if there is none. */
  public boolean dropIndex(Index index) {
    return await(() -> start(() -> local.indexes().drop(index)));
  }

  /** Returns the indexes and how far they are. */
  public List<IndexStatus> indexes() {
    return await(() -> start(() -> local.indexes().status()));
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
    await(() -> start(() -> local.schema().set(schema)));
  }

  /** Returns the schema; empty if none is set. */
  public Document schema() {
    return local.schema().source();
  }

  /**
   * Returns the greatest version of a schema that was set here or, as far as known here, by anybody
   * who may write; 0 if none was. What peers have learnt is never taken back.
   */
  public int newestSchemaVersion() {
    return local.schema().sharedVersion().newest();
  }

  /**
   * Tells a listener when {@link #newestSchemaVersion} is greater than the version of this node's
   * schema: at once if it is so already, and whenever it grows. Reads and writes go on as before.
   * The listener is called where those of {@link #watch} are.
   */
  public Watch watchNewerSchema(IntConsumer listener) {
    return await(() -> start(() -> local.schema().sharedVersion().watch(listener)));
  }

  /** Returns the documents that do not fit the schema, in the order of their {@code _id}. */
  public Stream<Misfit> misfits() {
    return await(() -> start(() -> local.schema().misfits()));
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
    return start(() -> local.observers().watch(local.indexes().bound(filter), start, listener));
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
    return start(() -> local.awaitPeers(documentId(id), peers, timeout));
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
    if (access.isTransactional()) {
      throw new IllegalStateException("erasing cannot be taken back, so no transaction has it");
    }
    return local.erasing();
  }

  private SavedDocuments saved() {
    if (access.isTransactional()) {
      throw new IllegalStateException(
          "save and merge are about commits: call them outside a transaction");
    }
    return local.savedDocuments();
  }

  private Cursors cursors(Object id, String path) {
    scope.requireOpen();
    return local.cursors(Ids.require(Values.at(Document.ID, id)), FieldPath.parse(path));
  }

  private DocumentHistory past(Object id) {
    scope.requireOpen();
    return local.history(Ids.require(Values.at(Document.ID, id)));
  }

  /** A transaction relies on what its function is given. */
  private Optional<Document> returned(Writer.Touched touched, Returned returned) {
    Optional<Value> id = touched.before().or(touched::after).flatMap(Document::id);
    id.ifPresent(one -> access.recordRead(one, touched.before()));
    return touched.pick(returned);
  }

  /** Returns this collection as a part of a transaction. */
  Collection within(OpenTransaction transaction, Function<String, Collection> collections) {
    return new Collection(local, local.access().within(transaction), lane, collections);
  }

  LocalCollection local() {
    return local;
  }

  boolean hasUncommittedWrites() {
    return access.hasUncommittedWrites();
  }

  CollectionAccess access() {
    return access;
  }

  <T> ObjectWrites<T> objectWrites(Mapping<T> mapping) {
    return new ObjectWrites<>(writer, local.schema(), mapping);
  }

  <T> T write(Supplier<CompletionStage<T>> work) {
    access.requireWritable();
    return await(work);
  }

  <T> T await(Supplier<CompletionStage<T>> work) {
    return lane.await(work);
  }
}
