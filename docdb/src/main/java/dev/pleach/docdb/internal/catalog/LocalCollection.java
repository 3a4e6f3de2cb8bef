package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.FeedEntry;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.access.DirectAccess;
import dev.pleach.docdb.internal.access.TransactionRunner;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.WriteSequencer;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.history.DocumentArchiver;
import dev.pleach.docdb.internal.history.DocumentEraser;
import dev.pleach.docdb.internal.history.DocumentHistory;
import dev.pleach.docdb.internal.history.TextCursors;
import dev.pleach.docdb.internal.limit.QueryRun;
import dev.pleach.docdb.internal.query.CollectionIndexes;
import dev.pleach.docdb.internal.query.OrderedIdGenerator;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.docdb.internal.store.CallPeers;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.OpenResources;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.watch.CollectionObservers;
import dev.pleach.docdb.internal.watch.FeedFollowers;
import dev.pleach.docdb.internal.watch.FeedPage;
import dev.pleach.docdb.internal.write.CollectionWriter;
import dev.pleach.docdb.internal.write.DocumentLocks;
import dev.pleach.docdb.internal.write.UpdateRunner;
import dev.pleach.docdb.internal.write.WriteSubmitter;
import dev.pleach.port.Entropy;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Replica;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A collection on this node: creates, opens and closes the objects that serve the collection. */
public final class LocalCollection {
  private static final Logger LOG = LoggerFactory.getLogger(LocalCollection.class);
  private static final Duration REPORT_AFTER = Duration.ofSeconds(5);

  private final CollectionScope scope;
  private final OpenResources resources;
  private final Replica replica;
  private final EngineInvoker executor;
  private final Entropy entropy;
  private final WallClock clock;
  private final Ticker ticker;
  private final CollectionIndexes indexes;
  private final CollectionSchema schema;
  private final CollectionObservers observers;
  private final OrderedIdGenerator orderedIds;
  private final DirectAccess access;
  private final Supplier<CompletionStage<?>> beforeWrite;
  private final DocumentLocks locks = new DocumentLocks();

  private final FeedFollowers followers = new FeedFollowers();

  LocalCollection(
      CollectionScope scope,
      OpenResources resources,
      Replica replica,
      EngineInvoker executor,
      Entropy entropy,
      WallClock clock,
      Ticker ticker,
      Executor events,
      TransactionRunner transactions,
      UndoManagers undoManagers,
      Supplier<CompletionStage<?>> beforeWrite) {
    this.beforeWrite = beforeWrite;
    this.scope = scope;
    this.resources = resources;
    this.replica = replica;
    this.executor = executor;
    this.entropy = entropy;
    this.clock = clock;
    this.ticker = ticker;
    indexes = new CollectionIndexes(scope, replica, clock);
    schema = new CollectionSchema(scope, replica, events);
    observers = new CollectionObservers(scope, replica, executor, events);
    orderedIds = new OrderedIdGenerator(scope, indexes, clock, entropy);
    access = new DirectAccess(scope, schema, indexes, replica, transactions, undoManagers);
  }

  public CollectionScope scope() {
    return scope;
  }

  public CollectionIndexes indexes() {
    return indexes;
  }

  public CollectionSchema schema() {
    return schema;
  }

  public CollectionObservers observers() {
    return observers;
  }

  public OrderedIdGenerator orderedIds() {
    return orderedIds;
  }

  /** Returns the context of a query that starts now. */
  public QueryContext newQueryContext() {
    return QueryContext.at(clock.millis());
  }

  /** Starts the limits of a query. A time limit of zero means no limit. */
  public QueryRun newQueryRun(Duration maxTime) {
    return new QueryRun(ticker, maxTime, executor::isInterruptible);
  }

  /** Returns a random number from 0 up to 1. */
  public double random() {
    byte[] bytes = new byte[Long.BYTES];
    entropy.fill(bytes);
    return (ByteBuffer.wrap(bytes).getLong() >>> 11) * 0x1p-53;
  }

  public DirectAccess access() {
    return access;
  }

  /** Returns a writer for the calls of the application, which keep the order of their thread. */
  public CollectionWriter orderedWriter(CollectionAccess target) {
    return newWriter(target, Optional.of(executor.writes()), CallPeers.NONE);
  }

  /** Returns a writer for background work, which starts at once. */
  public CollectionWriter writer(CollectionAccess target) {
    return stepWriter(target, CallPeers.NONE);
  }

  /** Returns a writer for the steps of a call, which start at once. */
  public CollectionWriter stepWriter(CollectionAccess target, CallPeers peers) {
    return newWriter(target, Optional.empty(), peers);
  }

  private CollectionWriter newWriter(
      CollectionAccess target, Optional<WriteSequencer> sequencer, CallPeers peers) {
    WriteSubmitter submitter =
        new WriteSubmitter(
            scope,
            target,
            resources,
            replica.internal().partialSync(),
            orderedIds::takeIfFresh,
            beforeWrite,
            sequencer,
            peers);
    return new CollectionWriter(
        scope, target, indexes, schema, entropy, submitter, executor, locks);
  }

  public UpdateRunner updates(CollectionWriter writer) {
    return new UpdateRunner(writer, indexes, schema, clock);
  }

  public DocumentEraser eraser() {
    return eraser(CallPeers.NONE);
  }

  public DocumentEraser eraser(CallPeers peers) {
    return new DocumentEraser(scope, access, indexes, replica, executor, peers);
  }

  public CompletionStage<List<FeedEntry>> changes(String position, int limit, Duration timeout) {
    return resources
        .keepLoadedDuring(FeedPage.read(scope, replica, position, limit, timeout))
        .thenApply(page -> followers.onRead(position, page));
  }

  /** Returns true if the collection is erased, and a follower has not read its reset yet. */
  boolean hasUnreadReset() {
    return !followers.isEmpty() && scope.isErased();
  }

  public DocumentArchiver archiver() {
    return new DocumentArchiver(scope, replica, executor);
  }

  public DocumentHistory history(Value id) {
    return new DocumentHistory(scope, replica, id);
  }

  public TextCursors cursors(Value id, FieldPath field) {
    return new TextCursors(scope, replica, id, field);
  }

  /** Completes with true when enough peers have confirmed the current state of a document. */
  public CompletionStage<Boolean> awaitPeers(DocumentId document, int peers, Duration timeout) {
    return replica.awaitPeers(document, peers, timeout);
  }

  /** Joins and opens the collection; completes when queries can find every stored document. */
  CompletionStage<LocalCollection> open() {
    CompletionStage<LocalCollection> opened =
        scope
            .open(observers)
            .thenCompose(_ -> indexes.open())
            .thenCompose(_ -> schema.open())
            .thenApply(_ -> this);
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
                    "building the view of a collection, which happens only once:"
                        + " {} documents so far",
                    scope.derivedCount());
                logProgress(opening);
              }
            });
  }

  /** Closes the collection and deletes its views, indexes and schema, but not its documents. */
  CompletionStage<Void> deleteDerivedData() {
    close();
    return indexes.dropAll().thenCompose(_ -> schema.delete()).thenCompose(_ -> scope.dropView());
  }

  /** Closes the collection and its views, and notifies its observers of the removal. */
  void close() {
    scope.close();
    observers.notifyCollectionRemoved();
    resources.release(scope.id());
  }

  /** Closes the collection without notifying observers. Call this method on the engine thread. */
  void unload() {
    scope.close();
    observers.clear();
  }
}
