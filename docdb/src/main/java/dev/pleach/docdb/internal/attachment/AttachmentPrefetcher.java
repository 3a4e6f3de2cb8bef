package dev.pleach.docdb.internal.attachment;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ExponentialBackoff;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Attachments;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.CollectionView;
import dev.pleach.docdb.internal.store.DocumentMaterializer;
import dev.pleach.docdb.internal.store.OpenResources;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.UnknownScopeException;
import dev.pleach.replica.ViewFunction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the attachments of all documents to this device, one at a time, on a dedicated thread. A
 * view of each collection lists the referenced attachments, so startup does not read documents that
 * have no attachment.
 */
public final class AttachmentPrefetcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AttachmentPrefetcher.class);
  private static final String VIEW = "attachments";
  private static final int VERSION = 1;

  /**
   * The delay before the first retry of an attachment that was not available. The delay doubles for
   * each further retry.
   */
  private static final long RETRY_DELAY_MILLIS_MIN = 60_000;

  private static final long RETRY_DELAY_MILLIS_MAX = 16 * RETRY_DELAY_MILLIS_MIN;

  private final Replica replica;
  private final EngineInvoker executor;
  private final Attachments attachments;
  private final Scheduler worker;
  private final Lock lock = new ReentrantLock();
  private volatile boolean isClosed;

  /** The scheduled fetch of each attachment, so that closing releases the worker's thread. */
  private final Map<Digest, Scheduler.Cancellation> scheduled = new HashMap<>();

  /** The attachments that are not stored locally, with the documents that have referenced them. */
  private final Map<Digest, Missing> missing = new ConcurrentHashMap<>();

  private final BooleanSupplier hasCapacity;

  /**
   * A missing attachment. The database stays loaded until {@code finished} completes, so that the
   * next startup detects which attachments are missing.
   */
  private static final class Missing {
    final Attachment attachment;
    final ScopeMembership scope;
    final Set<DocumentId> documents = ConcurrentHashMap.newKeySet();
    final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** Completes after the next attempt that begins. Guarded by the prefetcher's lock. */
    Optional<CompletableFuture<Void>> requested = Optional.empty();

    Missing(Attachment attachment, ScopeMembership scope) {
      this.attachment = attachment;
      this.scope = scope;
    }
  }

  /** The unfinished startup scans and first fetches, each with the scope that has caused it. */
  private final Map<CompletableFuture<?>, ScopeMembership> running = new ConcurrentHashMap<>();

  /** Creates a prefetcher that fetches nothing while there is no free storage capacity. */
  public AttachmentPrefetcher(
      Replica replica,
      EngineInvoker executor,
      Attachments attachments,
      Scheduler worker,
      BooleanSupplier hasCapacity) {
    this.replica = replica;
    this.executor = executor;
    this.attachments = attachments;
    this.worker = worker;
    this.hasCapacity = hasCapacity;
    var unused = replica.syncStates().watchSources(this::retry);
  }

  /** Starts to fetch the current and future attachments of a joined collection. */
  public void track(CollectionScope scope, OpenResources resources) {
    DocumentMaterializer materializer = new DocumentMaterializer(scope.idMapper());
    scan(
        scope,
        resources,
        materializer,
        resources.subscribe(
            scope.id(), change -> onChange(resources, scope.membership(), materializer, change)));
  }

  /** Enqueues the attachments of the stored documents once the subscription has started. */
  private void scan(
      CollectionScope scope,
      OpenResources resources,
      DocumentMaterializer materializer,
      CompletionStage<Void> subscribed) {
    CompletableFuture<Void> scanned = new CompletableFuture<>();
    markRunning(scanned, scope.membership());
    CompletionStage<CollectionView> opened =
        subscribed.thenCompose(done -> scope.openView(VIEW, VERSION, new Rows(materializer)));
    scope.retryOnStoreFailure(opened, () -> scan(scope, resources, materializer, subscribed));
    resources
        .keepLoadedDuring(
            opened.thenAcceptAsync(
                view -> enqueueAll(resources, scope.membership(), view), worker::run))
        .whenComplete((done, failure) -> scanned.complete(null))
        .exceptionally(
            failure -> {
              boolean wasLeft = failure.getCause() instanceof UnknownScopeException;
              if (!wasLeft && !isClosed) {
                LOG.error(
                    "could not start to fetch the attachments of '{}'", scope.name(), failure);
              }
              return null;
            });
  }

  private void markRunning(CompletableFuture<?> work, ScopeMembership scope) {
    running.put(work, scope);
    replica.syncStates().trackDownload(scope.scopeId(), work);
    var unused = work.thenRun(() -> running.remove(work));
  }

  /** Returns true if a matching scope may have a missing attachment that was not tried yet. */
  public boolean isFetching(Predicate<ScopeMembership> scopes) {
    return running.values().stream().distinct().anyMatch(scopes);
  }

  /** Returns true if an attachment is being fetched, or waits for a retry. */
  public boolean hasMissing() {
    return !missing.isEmpty() || !running.isEmpty();
  }

  /** Deletes the view that this class maintains for a collection. */
  public static CompletionStage<Void> dropView(CollectionScope scope, Replica replica) {
    return replica.dropView(scope.id(), VIEW);
  }

  /**
   * Derives one row for each attachment of a visible document. The key is the hash of the root
   * chunk, and the value is the attachment value.
   */
  private record Rows(DocumentMaterializer materializer) implements ViewFunction {
    @Override
    public void derive(DocumentId document, DocumentSnapshot state, ViewFunction.Rows rows) {
      derive(document, state, List::of, rows);
    }

    @Override
    public void derive(
        DocumentId document,
        DocumentSnapshot state,
        Supplier<List<Block>> history,
        ViewFunction.Rows rows) {
      for (Attachment item :
          attachmentsOf(state, () -> materializer.find(document, state, history))) {
        rows.put(ApiBridge.chunk(item).bytes(), DagCbor.encode(ApiBridge.toValue(item)));
      }
    }
  }

  private void enqueueAll(OpenResources resources, ScopeMembership scope, CollectionView view) {
    view.scan(
        new byte[0],
        row -> {
          Attachment.of(DagCbor.decode(row.value(), IndexRow.VALUE_BYTES_MAX).orThrow())
              .ifPresent(item -> enqueue(resources, scope, row.document(), item));
          return true;
        });
  }

  private void onChange(
      OpenResources resources,
      ScopeMembership scope,
      DocumentMaterializer materializer,
      DocumentChange change) {
    DocumentId document = change.document();
    Supplier<List<Block>> history = () -> replica.historyOnLane(document);
    attachmentsOf(change.after(), () -> materializer.find(document, change.after(), history))
        .forEach(item -> enqueue(resources, scope, document, item));
  }

  /**
   * Returns the attachments of a document, or an empty list if the document is not visible.
   * Visibility is checked last, because most documents have no attachment and the check is slower
   * than the search.
   */
  private static List<Attachment> attachmentsOf(
      DocumentSnapshot state, Supplier<Optional<Document>> materializer) {
    List<Attachment> found = new ArrayList<>();
    forEach(state.toValue(), found::add);
    return found.isEmpty() || materializer.get().isPresent() ? found : List.of();
  }

  private static void forEach(Value value, Consumer<Attachment> consumer) {
    if (value instanceof Value.ListValue list) {
      list.values().forEach(item -> forEach(item, consumer));
    } else if (value instanceof Value.MapValue map) {
      Attachment.of(value)
          .ifPresentOrElse(
              consumer, () -> map.entries().values().forEach(field -> forEach(field, consumer)));
    }
  }

  private void enqueue(
      OpenResources resources, ScopeMembership scope, DocumentId document, Attachment attachment) {
    Missing created = new Missing(attachment, scope);
    created.documents.add(document);
    Missing existing = missing.putIfAbsent(ApiBridge.chunk(attachment), created);
    var unused = resources.keepLoadedDuring((existing == null ? created : existing).finished);
    if (existing == null) {
      fetchNow(created);
    } else {
      existing.documents.add(document);
    }
  }

  private void retry(Predicate<ScopeId> scopes) {
    missing.values().stream()
        .filter(item -> scopes.test(item.scope.scopeId()))
        .forEach(this::fetchNow);
  }

  private void fetchNow(Missing item) {
    lock.lock();
    try {
      if (item.requested.isEmpty() && !isClosed) {
        CompletableFuture<Void> attempted = new CompletableFuture<>();
        item.requested = Optional.of(attempted);
        markRunning(attempted, item.scope);
        Optional.ofNullable(scheduled.remove(ApiBridge.chunk(item.attachment)))
            .ifPresent(Scheduler.Cancellation::cancel);
        worker.run(() -> fetch(item, RETRY_DELAY_MILLIS_MIN));
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of attachments of the matching scopes that are not known to be stored. */
  public long countMissing(Predicate<ScopeId> scopes) {
    return missing.values().stream().filter(item -> scopes.test(item.scope.scopeId())).count();
  }

  private void dequeue(Attachment attachment) {
    Optional.ofNullable(missing.remove(ApiBridge.chunk(attachment)))
        .ifPresent(item -> item.finished.complete(null));
  }

  /**
   * Returns true if the attachment is still needed. An attachment that was erased in the meantime,
   * directly or together with its documents, must not be fetched again.
   */
  private boolean isNeeded(Attachment attachment) {
    return !ApiBridge.isErased(attachments, attachment)
        && Optional.ofNullable(missing.get(ApiBridge.chunk(attachment))).stream()
            .flatMap(item -> item.documents.stream())
            .anyMatch(item -> !executor.await(() -> replica.heads(item)).isEmpty());
  }

  /**
   * Fetches an attachment after a delay.
   *
   * @param retryMillis the delay before the next attempt if the attachment is not available
   */
  private void fetchAfter(long millis, Missing item, long retryMillis) {
    lock.lock();
    try {
      if (!isClosed && item.requested.isEmpty()) {
        scheduled.put(
            ApiBridge.chunk(item.attachment),
            worker.runAfter(Duration.ofMillis(millis), () -> fetch(item, retryMillis)));
      }
    } finally {
      lock.unlock();
    }
  }

  private void fetch(Missing item, long waitMillis) {
    Attachment attachment = item.attachment;
    Optional<CompletableFuture<Void>> attempted;
    lock.lock();
    try {
      attempted = item.requested;
      item.requested = Optional.empty();
      scheduled.remove(ApiBridge.chunk(attachment));
    } finally {
      lock.unlock();
    }
    try {

      if (!isClosed && !attachments.isLocal(attachment) && isNeeded(attachment)) {
        ApiBridge.prefetch(attachments, attachment, hasCapacity);
      }
      dequeue(attachment);
    } catch (IOException e) {
      LOG.debug("could not fetch an attachment, will retry later: {}", e.getMessage());
      long next = ExponentialBackoff.next(waitMillis, RETRY_DELAY_MILLIS_MAX);
      fetchAfter(waitMillis, item, next);
    } catch (RuntimeException e) {
      dequeue(attachment);
      if (!isClosed) {
        LOG.error("could not fetch an attachment, will retry after the next start", e);
      }
    } finally {
      attempted.ifPresent(one -> one.complete(null));
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      scheduled.values().forEach(Scheduler.Cancellation::cancel);
      scheduled.clear();
    } finally {
      lock.unlock();
    }
  }
}
