package dev.pleach.docdb.internal.access;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the transactions of a node, and runs them again if their documents change meanwhile. */
public final class Transactions {
  private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);

  public static final int TRIES_MAX = 100;

  /** How often a query is repeated on the caller's thread before it runs on the engine thread. */
  private static final int QUERY_REPEATS_MAX = 3;

  private final Replica replica;
  private final EngineLane lane;
  private final UndoManagers undoManagers;

  private volatile @Nullable Thread runner;

  /** Complete when queries end that transactions have come between. */
  private final List<CompletableFuture<Void>> repeated = new CopyOnWriteArrayList<>();

  public Transactions(Replica replica, EngineLane lane, UndoManagers undoManagers) {
    this.replica = replica;
    this.lane = lane;
    this.undoManagers = undoManagers;
  }

  public List<Cid> commit(Consumer<OpenTransaction> function) {
    lane.requireOutside();
    requireOutside();
    return inTurn(function);
  }

  /** Without turns some of many transactions on one document would lose every time. */
  private synchronized List<Cid> inTurn(Consumer<OpenTransaction> function) {
    runner = Thread.currentThread();
    try {
      for (int tries = 0; tries < TRIES_MAX; tries++) {
        OpenTransaction transaction = new OpenTransaction(replica, undoManagers);
        try {
          function.accept(transaction);
        } finally {
          transaction.end();
        }
        Optional<List<Cid>> commits = lane.await(() -> afterQueries(transaction));
        if (commits.isPresent()) {
          return commits.orElseThrow();
        }
      }
      throw ApiBridge.newTransactionConflictException();
    } finally {
      runner = null;
    }
  }

  /** Commits what a call does in one collection; it takes no turn, since it waits for nobody. */
  <T, R> CompletionStage<R> commitAsync(
      Function<OpenTransaction, CompletionStage<T>> call,
      BiFunction<T, List<Cid>, R> result,
      int triesLeft) {
    OpenTransaction transaction = new OpenTransaction(replica, undoManagers);
    return call.apply(transaction)
        .thenCompose(
            done ->
                afterQueries(transaction)
                    .thenCompose(
                        commits -> {
                          if (commits.isEmpty() && triesLeft == 1) {
                            throw ApiBridge.newTransactionConflictException();
                          }
                          return commits.isEmpty()
                              ? commitAsync(call, result, triesLeft - 1)
                              : CompletableFuture.completedFuture(
                                  result.apply(done, commits.orElseThrow()));
                        }));
  }

  private CompletionStage<Optional<List<Cid>>> afterQueries(OpenTransaction transaction) {
    CompletionStage<Void> quiet = CompletableFuture.completedFuture(null);
    for (CompletableFuture<Void> query : repeated) {
      quiet = quiet.thenCompose(before -> query);
    }
    return quiet.thenCompose(nothing -> transaction.commit());
  }

  /**
   * Runs a query so that the result contains each transaction completely or not at all.
   *
   * <p>The query is repeated if a transaction commits meanwhile. Local transactions wait for the
   * repeated runs, but transactions from peers do not wait. The last run therefore uses the engine
   * thread, where no commit can interleave.
   *
   * @param query must not block, except in its first run
   */
  <T> T whole(Supplier<T> query) {
    long before = replica.transactionStamp();
    T result = query.get();
    if (isSame(before) || lane.isCurrent()) {
      return result;
    }
    CompletableFuture<Void> end = new CompletableFuture<>();
    repeated.add(end);
    try {
      return repeat(query);
    } finally {
      repeated.remove(end);
      end.complete(null);
    }
  }

  private <T> T repeat(Supplier<T> query) {
    while (true) {
      for (int i = 0; i < QUERY_REPEATS_MAX; i++) {
        long before = lane.await(() -> lane.call(replica::transactionStamp));
        T result = query.get();
        if (isSame(before)) {
          return result;
        }
      }
      try {
        return lane.await(() -> lane.call(query));
      } catch (CorruptDataException e) {
        // The engine thread cannot wait for the repair of a view, but the caller's thread can.
        LOG.debug("a query has read a corrupt view, and is repeated", e);
      }
    }
  }

  private boolean isSame(long stamp) {
    return stamp >= 0 && stamp == replica.transactionStamp();
  }

  /**
   * A write beside the transaction would stay if that fails, and be made twice if it runs again.
   */
  @SuppressWarnings("ReferenceEquality")
  public void requireOutside() {
    if (runner == Thread.currentThread()) {
      throw new IllegalStateException(
          "within a transaction write through its own collections, transaction.collection(name),"
              + " and begin no other");
    }
  }
}
