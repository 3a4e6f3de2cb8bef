package dev.pleach.docdb;

import dev.pleach.docdb.internal.write.CollectionWriter;
import dev.pleach.docdb.internal.write.UpdateRunner;
import dev.pleach.docdb.internal.write.WriteOperation;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One insert, update, replacement or delete in a {@linkplain Collection#bulkWrite bulk write}.
 * Immutable.
 */
public final class WriteModel {

  private final WriteOperation operation;

  private WriteModel(
      WriteOperation.Step step,
      Optional<Document> inserted,
      Optional<WriteOperation.WriteById> byId) {
    this.operation = new WriteOperation(step, inserted, byId);
  }

  /** Returns a write that inserts a document. See {@link Collection#insertOne}. */
  public static WriteModel insertOne(Document document) {
    return new WriteModel(
        (collection, outcome, index) ->
            collection.insertOneAsync(document).thenAccept(result -> outcome.add(index, result)),
        Optional.of(document),
        Optional.empty());
  }

  /**
   * Returns a write that updates the first matching document. See {@link
   * Collection#updateOne(Filter, Update)}.
   */
  public static WriteModel updateOne(FilterLike filter, UpdateLike update) {
    return updateOne(filter, update, UpdateOptions.defaults());
  }

  /**
   * Returns a write that updates the first matching document, with options. See {@link
   * Collection#updateOne(Filter, Update, UpdateOptions)}.
   */
  public static WriteModel updateOne(FilterLike filter, UpdateLike update, UpdateOptions options) {
    Filter parsedFilter = Filter.of(filter);
    Update parsedUpdate = Update.of(update);
    return update(
        collection -> collection.updateOneAsync(parsedFilter, parsedUpdate, options),
        options.isUpsert()
            ? Optional.empty()
            : targetById(
                parsedFilter,
                updates -> updates.newCall(parsedFilter, parsedUpdate, options),
                false));
  }

  /**
   * Returns a write that updates all matching documents. See {@link Collection#updateMany(Filter,
   * Update)}.
   */
  public static WriteModel updateMany(FilterLike filter, UpdateLike update) {
    return updateMany(filter, update, UpdateOptions.defaults());
  }

  /**
   * Returns a write that updates all matching documents, with options. See {@link
   * Collection#updateMany(FilterLike, UpdateLike, UpdateOptions)}.
   */
  public static WriteModel updateMany(FilterLike filter, UpdateLike update, UpdateOptions options) {
    Filter parsedFilter = Filter.of(filter);
    Update parsedUpdate = Update.of(update);
    return update(
        collection -> collection.updateManyAsync(parsedFilter, parsedUpdate, options),
        Optional.empty());
  }

  /**
   * Returns a write that replaces the first matching document. See {@link
   * Collection#replaceOne(FilterLike, Document)}.
   */
  public static WriteModel replaceOne(FilterLike filter, Document document) {
    return replaceOne(filter, document, UpdateOptions.defaults());
  }

  /**
   * Returns a write that replaces the first matching document, with options. See {@link
   * Collection#replaceOne(Filter, Document, UpdateOptions)}.
   */
  public static WriteModel replaceOne(FilterLike filter, Document document, UpdateOptions options) {
    Filter parsedFilter = Filter.of(filter);
    return update(
        collection -> collection.replaceOneAsync(parsedFilter, document, options),
        options.isUpsert()
            ? Optional.empty()
            : targetById(parsedFilter, updates -> updates.replacement(document), false));
  }

  /**
   * Returns a write that deletes the first matching document. See {@link
   * Collection#deleteOne(Filter)}.
   */
  public static WriteModel deleteOne(FilterLike filter) {
    Filter parsedFilter = Filter.of(filter);
    return delete(
        collection -> collection.deleteOneAsync(parsedFilter),
        targetById(parsedFilter, updates -> CollectionWriter.DELETION, true));
  }

  /**
   * Returns a write that deletes all matching documents. See {@link Collection#deleteMany(Filter)}.
   */
  public static WriteModel deleteMany(FilterLike filter) {
    Filter parsedFilter = Filter.of(filter);
    return delete(collection -> collection.deleteManyAsync(parsedFilter), Optional.empty());
  }

  private static Optional<WriteOperation.WriteById> targetById(
      Filter filter, Function<UpdateRunner, CollectionWriter.Change> change, boolean isDeletion) {
    return filter
        .requiredId()
        .map(
            id ->
                new WriteOperation.WriteById(
                    id,
                    updates -> new CollectionWriter.Target(id, filter, change.apply(updates)),
                    isDeletion));
  }

  private static WriteModel update(
      Function<Collection, CompletionStage<UpdateResult>> call,
      Optional<WriteOperation.WriteById> byId) {
    return new WriteModel(
        (collection, outcome, index) ->
            call.apply(collection).thenAccept(result -> outcome.add(index, result)),
        Optional.empty(),
        byId);
  }

  private static WriteModel delete(
      Function<Collection, CompletionStage<DeleteResult>> call,
      Optional<WriteOperation.WriteById> byId) {
    return new WriteModel(
        (collection, outcome, index) -> call.apply(collection).thenAccept(outcome::add),
        Optional.empty(),
        byId);
  }

  WriteOperation operation() {
    return operation;
  }
}
