package dev.pleach.docdb.internal.history;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.executor.Tasks;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.update.UpdateTarget;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.write.CollectionWriter;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Changes;
import dev.pleach.replica.MissingData;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the change log of a collection, and resolves the conflicts of one field. A watch would
 * not suffice, because a losing value does not change the visible document. Thread-safe.
 */
public final class ConflictResolver {
  private static final Logger LOG = LoggerFactory.getLogger(ConflictResolver.class);
  private static final int PAGE_SIZE = 256;
  private static final long DELAY_STEP_MILLIS = 4;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  private final Replica replica;
  private final CollectionScope scope;
  private final CollectionWriter writer;
  private final Entropy entropy;
  private final FieldPath field;
  private final Path path;
  private final ValidatedConflictHandler handler;
  private final Scheduler worker;
  private volatile CompletableFuture<Changes> nextPage = new CompletableFuture<>();
  private volatile boolean isClosed;

  public ConflictResolver(
      Replica replica,
      CollectionScope scope,
      CollectionWriter writer,
      Entropy entropy,
      FieldPath field,
      ValidatedConflictHandler handler) {
    this.replica = replica;
    this.scope = scope;
    this.writer = writer;
    this.entropy = entropy;
    this.field = field;
    this.path = new Path(field.parts());
    this.handler = handler;
    this.worker = Tasks.newWorker(replica.scheduler(), "pleach-conflicts");
  }

  /** Resolves the existing conflicts, and then each new conflict until the result is closed. */
  public Watch start(Runnable onClose) {
    follow(Position.START);
    return () -> close(onClose);
  }

  private synchronized void close(Runnable onClose) {
    if (!isClosed) {
      isClosed = true;
      nextPage.cancel(false);
      onClose.run();
    }
  }

  private boolean isActive() {
    return !isClosed && !scope.isClosed();
  }

  private void follow(Position after) {
    if (!isActive()) {
      return;
    }
    nextPage = replica.awaitChanges(scope.id(), after, PAGE_SIZE).toCompletableFuture();
    var unused =
        nextPage
            .thenCompose(page -> resolveAll(page.documents()).thenApply(done -> page.next()))
            .whenComplete(
                (next, failure) -> {
                  if (failure == null) {
                    replica.scheduler().run(() -> follow(next));
                  } else if (isActive()) {
                    LOG.debug(
                        "resolving conflicts in '{}' is retried later", scope.name(), failure);
                    replica.scheduler().runAfter(RETRY_DELAY, () -> follow(after));
                  }
                });
  }

  private CompletionStage<Void> resolveAll(List<DocumentId> documents) {
    List<DocumentId> conflicted = new ArrayList<>();
    return SequentialRunner.run(
            documents,
            document ->
                skipOnFailure(
                    document,
                    readIfConflicted(document)
                        .thenAccept(state -> state.ifPresent(any -> conflicted.add(document)))))
        .thenCompose(read -> conflicted.isEmpty() ? done() : waitRandomly())
        .thenCompose(
            waited ->
                SequentialRunner.run(
                    conflicted, document -> skipOnFailure(document, resolve(document))));
  }

  /**
   * Waits for up to a second, so that usually one device resolves a conflict for all devices.
   * Without the wait, devices with different handlers could answer each other's results forever.
   */
  private CompletionStage<Void> waitRandomly() {
    byte[] random = new byte[1];
    entropy.fill(random);
    CompletableFuture<Void> elapsed = new CompletableFuture<>();
    replica
        .scheduler()
        .runAfter(
            Duration.ofMillis((random[0] & 0xff) * DELAY_STEP_MILLIS),
            () -> elapsed.complete(null));
    return elapsed;
  }

  /** Logs a failure that concerns one document. A failure of the store makes the page fail. */
  private CompletionStage<Void> skipOnFailure(DocumentId document, CompletionStage<Void> work) {
    return work.exceptionally(
        failure -> {
          Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
          if (!isActive()
              || cause instanceof ReplicaClosedException
              || (cause instanceof StoreException && !(cause instanceof CorruptDataException))) {
            throw Tasks.unwrapped(failure);
          }
          LOG.warn(
              "the conflict at '{}' of document {} in '{}' stays unresolved",
              field,
              document,
              scope.name(),
              cause);
          return null;
        });
  }

  private CompletionStage<Optional<DocumentSnapshot>> readIfConflicted(DocumentId document) {
    return replica
        .read(document)
        .thenApply(
            found ->
                found.filter(state -> isActive() && state.exists() && valuesIn(state).size() > 1));
  }

  private List<Value> valuesIn(DocumentSnapshot state) {
    return state.conflicts(path).stream().distinct().toList();
  }

  private CompletionStage<Void> resolve(DocumentId document) {
    return readIfConflicted(document)
        .thenCompose(
            found ->
                found.map(state -> resolve(document, state)).orElseGet(ConflictResolver::done));
  }

  private CompletionStage<Void> resolve(DocumentId document, DocumentSnapshot state) {
    Optional<Value> id = scope.idMapper().findIdInState(document, state);
    if (id.isEmpty()) {
      return done();
    }
    List<Value> values = valuesIn(state);
    return replica
        .history(document)
        .thenCompose(
            history ->
                replica
                    .hidden(document)
                    .thenCompose(
                        excluded ->
                            CompletableFuture.supplyAsync(
                                () -> merge(values, history, excluded), worker::run)))
        .thenCompose(merged -> write(document, id.get(), values, merged));
  }

  private Value merge(List<Value> values, List<Block> history, Set<Cid> excluded) {
    Optional<Value> base = new MergeBaseFinder(path, excluded).find(history);
    return values.stream()
        .reduce((ours, theirs) -> handler.merge(base, ours, theirs))
        .orElseThrow();
  }

  /**
   * Writes the result, unless the values have changed, or unless the edit would reveal a part of a
   * transaction. The change log lists the document again in both cases.
   */
  private CompletionStage<Void> write(
      DocumentId document, Value id, List<Value> values, Value merged) {
    CollectionWriter.Change change =
        (editor, state, current) -> {
          if (isActive() && valuesIn(state).equals(values)) {
            new UpdateTarget(editor, state, current.toValue(), field)
                .resolveConflict(all -> merged);
          }
        };
    return replica
        .missingData(document)
        .thenCompose(
            missing ->
                missing.filter(MissingData::awaitsTransaction).isPresent()
                    ? done()
                    : writer
                        .changeOne(Filter.eq(Document.ID, id), Sort.BY_ID, change)
                        .thenAccept(result -> {}));
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
