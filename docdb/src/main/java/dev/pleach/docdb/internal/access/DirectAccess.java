package dev.pleach.docdb.internal.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.query.CollectionIndexes;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.docdb.internal.undo.UndoRecording;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads the committed documents of a collection, and commits each write immediately. */
public final class DirectAccess implements CollectionAccess {
  /** After this many conflicts, a large write runs in one task, where no conflict is possible. */
  private static final int STEPPED_ATTEMPTS = 3;

  private final CollectionScope scope;
  private final CollectionSchema schema;
  private final CollectionIndexes indexes;
  private final Replica replica;
  private final TransactionRunner transactions;
  private final UndoManagers undoManagers;

  public DirectAccess(
      CollectionScope scope,
      CollectionSchema schema,
      CollectionIndexes indexes,
      Replica replica,
      TransactionRunner transactions,
      UndoManagers undoManagers) {
    this.scope = scope;
    this.schema = schema;
    this.indexes = indexes;
    this.replica = replica;
    this.transactions = transactions;
    this.undoManagers = undoManagers;
  }

  /** Returns the access to this collection within a transaction. */
  public CollectionAccess inTransaction(OpenTransaction transaction) {
    return transaction.access(
        scope.id(), () -> new TransactionalAccess(transaction, this, scope, schema, undoManagers));
  }

  /**
   * Runs a call in a new transaction without blocking, and retries the call after a conflict.
   *
   * @param result combines the result of the call with the commits of the transaction
   */
  public <T> CompletionStage<T> runAtomically(
      Function<CollectionAccess, CompletionStage<T>> call, BiFunction<T, List<Cid>, T> result) {
    return transactions.commitAsync(
        transaction -> call.apply(inTransaction(transaction)),
        result,
        TransactionRunner.ATTEMPTS_MAX);
  }

  @Override
  public boolean isTransactional() {
    return false;
  }

  @Override
  public boolean hasUncommittedWrites() {
    return false;
  }

  @Override
  public Optional<Document> get(Value id) {
    return scope.get(id);
  }

  @Override
  public Stream<Document> find(Filter filter, Sort sort, long limit) {
    return PlannedQuery.create(scope, indexes, filter, sort, limit).run();
  }

  @Override
  public Stream<Document> findUnordered(Filter filter) {
    return PlannedQuery.create(scope, indexes, filter, Sort.BY_ID, Long.MAX_VALUE).inAnyOrder();
  }

  @Override
  public long count(Filter filter) {
    return PlannedQuery.count(scope, indexes, filter);
  }

  @Override
  public int indexCount() {
    return indexes.count();
  }

  @Override
  public <T> T readLatest(Supplier<T> query) {
    return scope.snapshots().readLatest(query);
  }

  @Override
  public void recordRead(Value id, Optional<Document> document) {}

  @Override
  public Stream<Document> recordReads(Stream<Document> documents) {
    return documents;
  }

  @Override
  public void requireWritable() {
    transactions.requireNoTransaction();
  }

  @Override
  public DocumentEdit newEdit(Value id, DocumentEdit.Edit edit) {
    return new DocumentEdit(scope.idMapper().originalName(id), edit);
  }

  @Override
  public CompletionStage<List<EditResult>> edit(List<DocumentEdit> edits) {
    return commit(edits, replica::edit, _ -> true);
  }

  @Override
  public CompletionStage<List<Cid>> editMany(List<DocumentEdit> edits) {
    return commitInSteps(edits, STEPPED_ATTEMPTS)
        .thenApply(commits -> commits.stream().flatMap(List::stream).toList());
  }

  private CompletionStage<List<List<Cid>>> commitInSteps(List<DocumentEdit> edits, int attempts) {
    if (attempts == 0) {
      return commit(edits, replica.internal()::editMany, _ -> true);
    }
    return commit(edits, replica.internal()::editInSteps, Optional::isPresent)
        .thenCompose(
            commits ->
                commits.isPresent()
                    ? CompletableFuture.completedFuture(commits.orElseThrow())
                    : commitInSteps(edits, attempts - 1));
  }

  @Override
  public <T> CompletionStage<T> asOneUndoStep(Supplier<CompletionStage<T>> call) {
    return undoManagers.asOneStep(scope, call);
  }

  private <R> CompletionStage<R> commit(
      List<DocumentEdit> edits,
      Function<List<DocumentEdit>, CompletionStage<R>> write,
      Predicate<R> isWritten) {
    if (!undoManagers.shouldRecord(scope, false)) {
      return write.apply(edits);
    }
    UndoRecording recording = new UndoRecording();
    return write
        .apply(recording.track(scope, schema, edits))
        .thenApply(
            result -> {
              if (isWritten.test(result)) {
                undoManagers.onCommit(recording.parts(), false);
              }
              return result;
            });
  }
}
