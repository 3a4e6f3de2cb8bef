package dev.pleach.docdb.internal.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads and writes the documents of one collection, directly or within a transaction.
 * Implementations are thread-safe.
 */
public interface CollectionAccess {
  /** Returns true if writes become durable only when a transaction commits. */
  boolean isTransactional();

  /** Returns true if queries have to consider writes that are not committed yet. */
  boolean hasUncommittedWrites();

  /** Returns the document with an id. */
  Optional<Document> get(Value id);

  /**
   * Returns the matching documents in sort order: either all of them, or at least {@code limit}
   * documents.
   */
  Stream<Document> find(Filter filter, Sort sort, long limit);

  /** Returns all matching documents, in the order that needs the least memory. */
  Stream<Document> findUnordered(Filter filter);

  /** Returns the number of matching documents. */
  long count(Filter filter);

  /** Runs a query on a new snapshot of the committed documents, possibly more than once. */
  <T> T readLatest(Supplier<T> query);

  int indexCount();

  /** Records that the application has seen a document, which a transaction then depends on. */
  void recordRead(Value id, Optional<Document> document);

  /** Returns a stream that calls {@link #recordRead} for each document that is consumed. */
  Stream<Document> recordReads(Stream<Document> documents);

  /** Counts the results of a filter. A transaction then depends on their continued match. */
  default long countMatches(Stream<Document> documents, Filter filter) {
    return documents.count();
  }

  /** Reports that a repeated edit contradicts the matched count that its write has returned. */
  default void onOutdatedResult() {}

  /**
   * Throws an {@link IllegalStateException} if the calling thread must not write through this
   * object.
   */
  void requireWritable();

  /** Returns an edit of the document with an id, for {@link #edit} or {@link #editMany}. */
  DocumentEdit newEdit(Value id, DocumentEdit.Edit edit);

  /** Applies edits atomically, and returns one result for each edit. */
  CompletionStage<List<EditResult>> edit(List<DocumentEdit> edits);

  /**
   * Applies edits atomically, and returns only the commits, which needs less memory. An edit may be
   * called again after a conflict.
   */
  CompletionStage<List<Cid>> editMany(List<DocumentEdit> edits);

  /**
   * Starts the writes of a call that throws their failure, which the transaction function may
   * catch.
   */
  default <T> T startBlocking(Supplier<T> call) {
    return call.get();
  }

  /**
   * Keeps a transaction from committing until a write has ended. A failure aborts the transaction,
   * unless the write has started inside {@link #startBlocking}.
   */
  default <T> CompletionStage<T> trackWrite(CompletionStage<T> write) {
    return write;
  }

  /** Reserves the memory of an operand, which a transaction retains until its commit. */
  default void retain(Value operand) {}

  /** Groups all writes of a call into one step for the undo managers. */
  <T> CompletionStage<T> asOneUndoStep(Supplier<CompletionStage<T>> call);

  /** Runs an action once the completed writes are durable, and never if their transaction fails. */
  default void afterCommit(Runnable action) {
    action.run();
  }

  /** Runs an action once the completed writes are durable or discarded. */
  default void afterEnd(Runnable action) {
    action.run();
  }

  /** Returns the document with an id to the application, and records the read. */
  default Optional<Document> read(Value id) {
    Optional<Document> found = get(id);
    recordRead(id, found);
    return found;
  }

  /** Returns the id of the first matching document, without recording a read. */
  default Optional<Value> firstId(Filter filter, Sort sort) {
    return readLatest(() -> findMatching(filter, sort, 1).findFirst().flatMap(Document::id));
  }

  /** Returns the ids of all matching documents, without recording a read. */
  default List<Value> ids(Filter filter) {
    return readLatest(
        () ->
            findMatching(filter, Sort.BY_ID, Long.MAX_VALUE)
                .flatMap(document -> document.id().stream())
                .toList());
  }

  /**
   * Returns the same documents as {@link #find}, but reads the document directly if the filter
   * specifies an id.
   */
  default Stream<Document> findMatching(Filter filter, Sort sort, long limit) {
    Optional<Value> id = ApiBridge.requiredId(filter);
    return id.isPresent()
        ? get(id.get()).filter(filter::matches).stream()
        : find(filter, sort, limit);
  }
}
