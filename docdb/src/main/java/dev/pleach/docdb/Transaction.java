package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What the function of {@link Database#commit} reads and writes through. It ends with that
 * function; until then several threads may use it.
 */
public final class Transaction {
  private final dev.pleach.replica.Transaction edits;
  private final Function<String, CollectionScope> scopes;
  private final Map<ScopeId, Uncommitted> collections = new ConcurrentHashMap<>();
  private final AtomicInteger underWay = new AtomicInteger();
  private final AtomicLong documentCount = new AtomicLong();
  private final Recording recording = new Recording();
  private volatile boolean isOver;

  Transaction(Replica replica, Function<String, CollectionScope> scopes) {
    this.edits = replica.transaction();
    this.scopes = scopes;
  }

  /**
   * Returns a collection whose writes are part of this transaction, and whose queries see them.
   * Their results have no commits yet. Histories, conflicts, cursors, watches, indexes and schemas
   * know nothing of the transaction; erasing is refused.
   *
   * @throws UnknownCollectionException as {@link Database#collection(String)}
   */
  public Collection collection(String name) {
    return collection(scopes.apply(name));
  }

  /** As {@link #collection(String)}, for documents that are objects of a class. */
  public <T> TypedCollection<T> collection(String name, Class<T> type) {
    return new TypedCollection<>(collection(name), type);
  }

  Collection collection(CollectionScope scope) {
    requireOpen();
    return new Collection(
        scope,
        Optional.of(collections.computeIfAbsent(scope.id(), id -> new Uncommitted(this, scope))),
        this::collection);
  }

  void requireOpen() {
    if (isOver) {
      throw new IllegalStateException(
          "the transaction has ended: outside its function take collections from the database");
    }
  }

  /** Tries edits that are the first of so many documents. */
  CompletionStage<List<EditResult>> edit(
      List<DocumentEdit> some, int firsts, Consumer<List<EditResult>> tried) {
    requireOpen();
    Writer.requireFewEnough(documentCount.addAndGet(firsts), 2); // each is in memory twice
    underWay.incrementAndGet();
    return EditHooks.addTo(edits, some)
        .whenComplete(
            (results, failure) -> {
              try {
                Optional.ofNullable(results).ifPresent(tried);
              } finally {
                underWay.decrementAndGet();
              }
            });
  }

  Recording recording() {
    return recording;
  }

  void end() {
    isOver = true;
  }

  /** Returns the blocks; empty, with nothing written, if what it relies on has changed. */
  CompletionStage<Optional<List<Cid>>> commit() {
    end();
    if (underWay.get() > 0) {
      throw new IllegalStateException(
          "nothing is committed, since a write of the transaction is still under way: wait for"
              + " each Async call before the function returns");
    }
    return edits
        .commit(
            () -> {
              recording.clear();
              return collections.values().stream().allMatch(Uncommitted::isValid);
            })
        .thenApply(
            commits -> {
              commits.ifPresent(any -> recording.tell(true));
              return commits;
            });
  }
}
