package dev.pleach.docdb.internal.access;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the transactions of a node, and retries a transaction if its documents change concurrently.
 */
public final class TransactionRunner {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionRunner.class);

  public static final int ATTEMPTS_MAX = 100;

  /**
   * The number of times a query is retried on the caller's thread before the query runs on the
   * engine thread.
   */
  private static final int QUERY_RETRIES_MAX = 3;

  private final Replica replica;
  private final EngineInvoker executor;
  private final UndoManagers undoManagers;
  private final Lock lock = new ReentrantLock();

  private volatile @Nullable Thread transactionThread;

  /**
   * One future for each query that is being retried because a transaction committed during the
   * query. The future completes when the query ends.
   */
  private final List<CompletableFuture<Void>> retriedQueries = new CopyOnWriteArrayList<>();

  public TransactionRunner(Replica replica, EngineInvoker executor, UndoManagers undoManagers) {
    this.replica = replica;
    this.executor = executor;
    this.undoManagers = undoManagers;
  }

  public List<Cid> commit(Consumer<OpenTransaction> function) {
    executor.requireNotOnEngineThread();
    requireNoTransaction();
    executor.writes().awaitEarlierWrites();
    return runSerialized(function);
  }

  /**
   * Runs one transaction at a time, so that retries cannot starve one of many transactions that
   * write the same document.
   */
  private List<Cid> runSerialized(Consumer<OpenTransaction> function) {
    lock.lock();
    try {
      transactionThread = Thread.currentThread();
      for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        OpenTransaction transaction = new OpenTransaction(replica, undoManagers);
        try {
          function.accept(transaction);
          CompletionStage<Boolean> writes = transaction.finishWrites();
          executor.awaitWrite(() -> writes);
          Optional<List<Cid>> commits = executor.awaitWrite(() -> commitAfterQueries(transaction));
          if (commits.isPresent()) {
            return commits.orElseThrow();
          }
        } finally {
          transaction.close();
        }
      }
      throw ApiBridge.newTransactionConflictException();
    } finally {
      transactionThread = null;
      lock.unlock();
    }
  }

  /**
   * Runs a call on one collection as a transaction. The call never blocks, so it is not serialized
   * with other transactions.
   */
  <T, R> CompletionStage<R> commitAsync(
      Function<OpenTransaction, CompletionStage<T>> call,
      BiFunction<T, List<Cid>, R> result,
      int attemptsLeft) {
    OpenTransaction transaction = new OpenTransaction(replica, undoManagers);
    return call.apply(transaction)
        .thenCompose(
            callResult ->
                commitAfterQueries(transaction)
                    .thenCompose(
                        commits -> {
                          if (commits.isEmpty() && attemptsLeft == 1) {
                            throw ApiBridge.newTransactionConflictException();
                          }
                          return commits.isEmpty()
                              ? commitAsync(call, result, attemptsLeft - 1)
                              : CompletableFuture.completedFuture(
                                  result.apply(callResult, commits.orElseThrow()));
                        }))
        .whenComplete((done, failure) -> transaction.close());
  }

  private CompletionStage<Optional<List<Cid>>> commitAfterQueries(OpenTransaction transaction) {
    CompletionStage<Void> queriesFinished = CompletableFuture.completedFuture(null);
    for (CompletableFuture<Void> query : retriedQueries) {
      queriesFinished = queriesFinished.thenCompose(before -> query);
    }
    return queriesFinished.thenCompose(nothing -> transaction.commit());
  }

  /**
   * Runs a query so that the result contains each transaction completely or not at all.
   *
   * <p>The query is retried if a transaction commits during the query. Local transactions wait for
   * the retries, but transactions from peers do not wait. The last attempt therefore runs on the
   * engine thread, where no commit can interleave.
   *
   * @param query must not block, except in its first run
   */
  <T> T readConsistently(Supplier<T> query) {
    long before = replica.transactionStamp();
    T result = query.get();
    if (isStampUnchanged(before) || executor.isOnEngineThread()) {
      return result;
    }
    CompletableFuture<Void> end = new CompletableFuture<>();
    retriedQueries.add(end);
    try {
      return retryQuery(query);
    } finally {
      retriedQueries.remove(end);
      end.complete(null);
    }
  }

  private <T> T retryQuery(Supplier<T> query) {
    while (true) {
      for (int i = 0; i < QUERY_RETRIES_MAX; i++) {
        long before = executor.await(() -> executor.call(replica::transactionStamp));
        T result = query.get();
        if (isStampUnchanged(before)) {
          return result;
        }
      }
      try {
        return executor.await(() -> executor.call(query));
      } catch (CorruptDataException e) {
        // The engine thread cannot wait for the repair of a view, but the caller's thread can.
        LOG.debug("a query has read a corrupt view and is retried", e);
      }
    }
  }

  private boolean isStampUnchanged(long stamp) {
    return stamp >= 0 && stamp == replica.transactionStamp();
  }

  /**
   * Throws an {@link IllegalStateException} if the calling thread is running a transaction
   * function. A write that bypasses the transaction would persist if the transaction fails, and
   * would be repeated if the transaction is retried.
   */
  @SuppressWarnings("ReferenceEquality")
  public void requireNoTransaction() {
    if (transactionThread == Thread.currentThread()) {
      throw new IllegalStateException(
          "inside a transaction, write only through transaction.collection(name), and do"
              + " not start another transaction");
    }
  }
}
