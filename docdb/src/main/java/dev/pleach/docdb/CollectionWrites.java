package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The calls of a {@link Collection} that insert, update and delete. */
abstract class CollectionWrites {
  final CollectionScope scope;
  final Optional<Uncommitted> uncommitted;
  final Updates updates;
  private final Writer writer;

  CollectionWrites(CollectionScope scope, Optional<Uncommitted> uncommitted) {
    this.scope = scope;
    this.uncommitted = uncommitted;
    this.writer = new Writer(scope, uncommitted);
    this.updates = new Updates(scope, writer);
  }

  abstract Find find(Filter filter);

  abstract Collection self();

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
    return start(() -> updates.change(find(filter), update, options))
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
              .changeAll(find(filter), call)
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
    return start(() -> updates.replace(find(filter), document, options))
        .thenApply(Writer.Touched::updated);
  }

  /** Updates the first document that matches, in the order of the sort, and returns it. */
  public Optional<Document> findOneAndUpdate(
      Filter filter, Sort sort, Update update, UpdateOptions options, Returned returned) {
    return write(
        () ->
            start(() -> updates.change(find(filter).sort(sort), update, options))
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
            start(() -> updates.replace(find(filter).sort(sort), document, options))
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
    return start(() -> writer.changeOne(find(filter), Writer.DELETION))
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
    return start(() -> writer.changeAll(find(filter), Writer.DELETION))
        .thenApply(result -> new DeleteResult(result.matchedCount(), result.commits()));
  }

  /** Deletes the first document that matches, in the order of the sort, and returns it. */
  public Optional<Document> findOneAndDelete(Filter filter, Sort sort) {
    return write(
        () ->
            start(() -> writer.changeOne(find(filter).sort(sort), Writer.DELETION))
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
        () ->
            options.isAtomic() && uncommitted.isEmpty()
                ? BulkWrite.atomic(scope, List.copyOf(writes))
                : new BulkWrite(self(), List.copyOf(writes), options).run());
  }

  // ---------------------------------------------------------------- below

  /** A transaction relies on what its function is given. */
  private Optional<Document> returned(Writer.Touched touched, Returned returned) {
    Optional<Value> id = touched.before().or(touched::after).flatMap(Document::id);
    uncommitted.ifPresent(own -> id.ifPresent(one -> own.seen(one, touched.before())));
    return touched.pick(returned);
  }

  /** Makes changes that share a commit; each is of another document. */
  CompletionStage<List<Writer.Touched>> changeEach(Supplier<List<Writer.Target>> targets) {
    return start(() -> writer.changeEach(targets.get()));
  }

  <T> T write(Supplier<CompletionStage<T>> work) {
    if (uncommitted.isEmpty()) {
      scope.engine().transactions().requireOutside();
    }
    return await(work);
  }

  <T> T await(Supplier<CompletionStage<T>> work) {
    return scope.engine().lane().await(work);
  }

  /** Makes every failure one of the result, also those found before anything was begun. */
  static <T> CompletionStage<T> start(Supplier<CompletionStage<T>> work) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
