package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the transactions of a node, and runs them again if their documents change meanwhile. */
final class Transactions {
  static final int TRIES_MAX = 100;

  private final Replica replica;
  private final EngineLane lane;

  private volatile @Nullable Thread runner;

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
        Optional<List<Cid>> commits = lane.await(transaction::commit);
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
                transaction
                    .commit()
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
