package dev.pleach.docdb;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.port.Entropy;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A collection on this node: creates, opens and closes the objects that serve the collection. */
final class LocalCollection {
  private static final Logger LOG = LoggerFactory.getLogger(LocalCollection.class);
  private static final Duration REPORT_AFTER = Duration.ofSeconds(5);

  private final CollectionScope scope;
  private final Holdings holdings;
  private final Replica replica;
  private final EngineLane lane;
  private final Entropy entropy;
  private final WallClock clock;
  private final Indexes indexes;
  private final CollectionSchema schema;
  private final CollectionObservers observers;
  private final OrderedIds orderedIds;
  private final DirectAccess access;

  LocalCollection(
      CollectionScope scope,
      Holdings holdings,
      Replica replica,
      EngineLane lane,
      Entropy entropy,
      WallClock clock,
      Executor events,
      Transactions transactions,
      UndoManagers undoManagers) {
    this.scope = scope;
    this.holdings = holdings;
    this.replica = replica;
    this.lane = lane;
    this.entropy = entropy;
    this.clock = clock;
    indexes = new Indexes(scope, replica);
    schema = new CollectionSchema(scope, replica, events);
    observers = new CollectionObservers(scope, replica, lane, events);
    orderedIds = new OrderedIds(scope, indexes, clock, entropy);
    access = new DirectAccess(scope, schema, indexes, replica, transactions, undoManagers);
  }

  CollectionScope scope() {
    return scope;
  }

  Indexes indexes() {
    return indexes;
  }

  CollectionSchema schema() {
    return schema;
  }

  CollectionObservers observers() {
    return observers;
  }

  OrderedIds orderedIds() {
    return orderedIds;
  }

  DirectAccess access() {
    return access;
  }

  Writer writer(CollectionAccess target) {
    return new Writer(scope, target, indexes, schema, entropy);
  }

  Updates updates(Writer writer) {
    return new Updates(writer, indexes, schema, clock);
  }

  Erasing erasing() {
    return new Erasing(scope, access, indexes, replica, lane);
  }

  SavedDocuments savedDocuments() {
    return new SavedDocuments(scope, replica, lane);
  }

  DocumentHistory history(Value id) {
    return new DocumentHistory(scope, replica, id);
  }

  Cursors cursors(Value id, FieldPath field) {
    return new Cursors(scope, replica, id, field);
  }

  /** Completes with true when enough peers have confirmed the current state of a document. */
  CompletionStage<Boolean> awaitPeers(DocumentId document, int peers, Duration timeout) {
    return replica.awaitPeers(document, peers, timeout);
  }

  /** Joins and opens the collection; completes when queries can find every stored document. */
  CompletionStage<LocalCollection> open() {
    CompletionStage<LocalCollection> opened =
        scope
            .open(observers::changed)
            .thenCompose(done -> indexes.open())
            .thenCompose(done -> schema.open())
            .thenApply(done -> this);
    logProgress(opened.toCompletableFuture());
    return opened;
  }

  /** Logs the progress of a slow opening, which reads every document to build the view. */
  private void logProgress(CompletableFuture<?> opening) {
    replica
        .scheduler()
        .runAfter(
            REPORT_AFTER,
            () -> {
              if (!opening.isDone() && !scope.isClosed()) {
                LOG.info(
                    "a collection is being laid out, which is done once: {} documents so far",
                    scope.derivedCount());
                logProgress(opening);
              }
            });
  }

  /** Closes the collection and deletes its views, indexes and schema, but not its documents. */
  CompletionStage<Void> forget() {
    scope.close();
    observers.notifyGone();
    holdings.forget(scope.id());
    return indexes
        .forget()
        .thenCompose(done -> schema.forget())
        .thenCompose(done -> AttachmentKeeper.forget(scope, replica))
        .thenCompose(done -> scope.dropView());
  }

  /** Closes the collection without notifying observers. Call this method on the engine thread. */
  void unload() {
    scope.close();
    observers.clear();
  }
}
