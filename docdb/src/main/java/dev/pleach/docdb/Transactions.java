package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.internal.lane.EngineLane;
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

/** Runs the transactions of a node, and runs them again if their documents change meanwhile. */
final class Transactions {
  static final int TRIES_MAX = 100;
  private static final int QUERY_REPEATS_MAX = 4;

  private final Replica replica;
  private final EngineLane lane;

  private volatile @Nullable Thread runner;

  /** Complete when queries end that transactions have come between. */
  private final List<CompletableFuture<Void>> repeated = new CopyOnWriteArrayList<>();

  Transactions(Replica replica, EngineLane lane) {
    this.replica = replica;
    this.lane = lane;
  }

  List<Cid> commit(Function<String, CollectionScope> scopes, Consumer<Transaction> function) {
    lane.requireOutside();
    requireOutside();
    return inTurn(scopes, function);
  }

  /** Without turns some of many transactions on one document would lose every time. */
  private synchronized List<Cid> inTurn(
      Function<String, CollectionScope> scopes, Consumer<Transaction> function) {
    runner = Thread.currentThread();
    try {
      for (int tries = 0; tries < TRIES_MAX; tries++) {
        Transaction transaction = new Transaction(replica, scopes);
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
      throw new TransactionConflictException();
    } finally {
      runner = null;
    }
  }

  /** Commits what a call does in one collection; it takes no turn, since it waits for nobody. */
  <T, R> CompletionStage<R> commit(
      CollectionScope scope,
      Function<Collection, CompletionStage<T>> call,
      BiFunction<T, List<Cid>, R> result,
      int triesLeft) {
    Transaction transaction = new Transaction(replica, name -> scope);
    return call.apply(transaction.collection(scope))
        .thenCompose(
            done ->
                afterQueries(transaction)
                    .thenCompose(
                        commits -> {
                          if (commits.isEmpty() && triesLeft == 1) {
                            throw new TransactionConflictException();
                          }
                          return commits.isEmpty()
                              ? commit(scope, call, result, triesLeft - 1)
                              : CompletableFuture.completedFuture(
                                  result.apply(done, commits.orElseThrow()));
                        }));
  }

  private CompletionStage<Optional<List<Cid>>> afterQueries(Transaction transaction) {
    CompletionStage<Void> quiet = CompletableFuture.completedFuture(null);
    for (CompletableFuture<Void> query : repeated) {
      quiet = quiet.thenCompose(before -> query);
    }
    return quiet.thenCompose(nothing -> transaction.commit());
  }

  /**
   * Runs a query so that it sees no transaction in part. A long one would never find a gap between
   * the commits of a busy program, so these wait for it from its second run on. Those of peers do
   * not: the sync waits for nobody.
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
      for (int i = 0; i < QUERY_REPEATS_MAX; i++) {
        before = lane.await(() -> lane.call(replica::transactionStamp));
        result = query.get();
        if (isSame(before)) {
          break;
        }
      }
      return result;
    } finally {
      repeated.remove(end);
      end.complete(null);
    }
  }

  private boolean isSame(long stamp) {
    return stamp >= 0 && stamp == replica.transactionStamp();
  }

  /**
   * A write beside the transaction would stay if that fails, and be made twice if it runs again.
   */
  @SuppressWarnings("ReferenceEquality")
  void requireOutside() {
    if (runner == Thread.currentThread()) {
      throw new IllegalStateException(
          "within a transaction write through its own collections, transaction.collection(name),"
              + " and begin no other");
    }
  }
}
