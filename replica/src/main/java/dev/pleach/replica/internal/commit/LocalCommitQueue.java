package dev.pleach.replica.internal.commit;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.access.PendingMemberEntry;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Queues local edits and commits them as signed blocks. Requests that are queued at the same time
 * share one atomic, synced batch (group commit). Each request is atomic too: either all of its
 * edits are applied or none. No result, notification or block is sent before the batch is durable.
 */
public final class LocalCommitQueue {
  /** If a request has at least this many edits, its new documents are not cached. */
  private static final int BULK_EDITS_MIN = 64;

  private final EngineExecutor executor;
  private final ReplicaOptions options;
  private final DocumentCache documents;
  private final LocalStore local;
  private final Scopes scopes;
  private final LocalAuthor author;
  private final Committer committer;

  private final ArrayDeque<Request<?>> queue = new ArrayDeque<>();
  private final AtomicInteger queued = new AtomicInteger();
  private boolean draining;

  private volatile Optional<ReplicaClosedException> stopped = Optional.empty();

  public LocalCommitQueue(
      EngineExecutor executor,
      ReplicaOptions options,
      DocumentCache documents,
      LocalStore local,
      Scopes scopes,
      LocalAuthor author,
      Committer committer) {
    this.executor = executor;
    this.options = options;
    this.documents = documents;
    this.local = local;
    this.scopes = scopes;
    this.author = author;
    this.committer = committer;
  }

  /** Queues a request. May be called from any thread. */
  public <R> CompletionStage<List<R>> submit(List<LocalEdit<R>> edits) {
    Request<R> request = new Request<>(edits);
    if (queued.incrementAndGet() > options.editsQueuedMax()) {
      queued.decrementAndGet();
      request.result.completeExceptionally(
          new IllegalStateException(
              "more than "
                  + options.editsQueuedMax()
                  + " edits are queued; wait for some to finish"));
      return request.result;
    }
    executor.run(() -> enqueue(request));
    return request.result;
  }

  public int queued() {
    return queued.get();
  }

  /**
   * Queues a request, and drains the queue in a later task, so that requests that arrive in the
   * meantime share the disk sync.
   */
  private void enqueue(Request<?> request) {
    queue.add(request);
    if (stopped.isPresent()) {
      failQueued(stopped.get());
    } else if (!draining) {
      draining = true;
      executor.run(this::drain);
    }
  }

  /** Fails all queued and future requests. */
  public void stop(Throwable cause) {
    ReplicaClosedException reason = new ReplicaClosedException(cause);
    stopped = Optional.of(reason);
    failQueued(reason);
  }

  /**
   * Fails requests like {@link #stop}, but may be called from any thread. Queued requests fail when
   * the engine thread next processes the queue.
   */
  public void rejectAll() {
    stopped = Optional.of(new ReplicaClosedException());
  }

  private void failQueued(ReplicaClosedException reason) {
    while (!queue.isEmpty()) {
      queued.decrementAndGet();
      queue.remove().result.completeExceptionally(reason);
    }
  }

  private void drain() {
    draining = false;
    if (stopped.isPresent()) {
      failQueued(stopped.get());
      return;
    }
    WriteBatch writeBatch = committer.newWriteBatch();
    List<Request<?>> created = new ArrayList<>();
    try {
      fillBatch(writeBatch, created);
      committer.commit(writeBatch, Optional.empty());
    } catch (RuntimeException e) {
      created.forEach(request -> fail(request, e));
      scopes.invalidateMemberLogs();
      return;
    } catch (Error e) {
      created.forEach(request -> fail(request, e));
      throw e;
    }
    created.forEach(Request::complete);
  }

  /**
   * Commits edits and state records synchronously, in one atomic, durable batch.
   *
   * @throws RuntimeException if an edit or the store throws it
   */
  public void commitNow(List<LocalEdit<?>> edits, List<StateRecord> records) {
    List<LocalEdit<Boolean>> withoutResults = new ArrayList<>();
    edits.forEach(
        edit ->
            withoutResults.add(
                new LocalEdit<>(
                    edit.name(),
                    edit.change(),
                    (document, created) -> edit.result().apply(document, created) != null)));
    Request<Boolean> request = new Request<>(withoutResults);
    WriteBatch writeBatch = committer.newWriteBatch();
    try {
      Optional<BlockSigner> blocks = createBlocks(request, writeBatch);
      if (blocks.isPresent()) {
        blocks.get().addTo(writeBatch);
        records.forEach(writeBatch::put);
      }
      // Commit even if the edit failed, because the batch may contain member log entries.
      committer.commit(writeBatch, Optional.empty());
    } catch (RuntimeException e) {
      fail(request, e);
      scopes.invalidateMemberLogs();
    }
    if (request.failure.isPresent()) {
      throw request.failure.get() instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(request.failure.get());
    }
  }

  /** Creates the blocks of as many queued requests as may share one batch. */
  private void fillBatch(WriteBatch writeBatch, List<Request<?>> created) {
    try {
      while (!queue.isEmpty()
          && created.size() < options.groupCommitMax()
          && (created.isEmpty() || !executor.isTimeUp())) {
        Request<?> request = queue.remove();
        queued.decrementAndGet();
        Optional<BlockSigner> blocks = createBlocks(request, writeBatch);
        if (blocks.isPresent()) {
          created.add(request);
          blocks.get().addTo(writeBatch);
        }
      }
    } finally {
      if (!queue.isEmpty()) {
        draining = true;
        executor.run(this::drain);
      }
    }
  }

  /**
   * Fails a request and evicts its documents, which may have merged some of the request's blocks.
   */
  private void fail(Request<?> request, Throwable cause) {
    for (LocalEdit<?> edit : request.edits) {
      scopes.access(edit.name().scope()).onWriteFailed();
    }
    request.opened.forEach(documents::evict);
    request.failure = Optional.of(cause);
    request.result.completeExceptionally(cause);
  }

  /**
   * Creates the blocks of a request. Any exception or error from an edit fails only that request,
   * because none of its blocks is in the write batch yet.
   */
  private <R> Optional<BlockSigner> createBlocks(Request<R> request, WriteBatch writeBatch) {
    BlockSigner blocks = new BlockSigner(executor, author.key());
    try {
      committer.recoverInDoubtCommits();
      for (LocalEdit<R> edit : request.edits) {
        scopes.require(edit.name().scope());
        ScopeAccess access = scopes.access(edit.name().scope());
        access.requireWrite();
        addRequiredLogEntries(access, writeBatch);
        DocumentName name = local.tombstones().current(edit.name());
        committer.prepareEdit(name.documentId());
        CachedDocument document = open(name, writeBatch, blocks);
        request.opened.add(document.id());
        boolean isBulkInsert = request.edits.size() >= BULK_EDITS_MIN && document.isEmpty();
        request.results.add(apply(edit, document, blocks));
        if (isBulkInsert) {
          documents.detachNew(document).ifPresent(state -> blocks.retainState(name, state));
        }
        documents.trimBytes(); // A request may exceed the cache size.
      }
      return Optional.of(blocks.signAll());
    } catch (RuntimeException e) {
      fail(request, e);
    } catch (Error e) {
      documents.evictAll();
      fail(request, e);
    }
    return Optional.empty();
  }

  /**
   * Opens a document. If the document was evicted after an earlier edit of the same request, merges
   * that edit's blocks again.
   */
  private CachedDocument open(DocumentName name, WriteBatch writeBatch, BlockSigner created) {
    if (documents.findCached(name.documentId()).isPresent()) {
      return documents.open(name, writeBatch);
    }
    CachedDocument reloaded = documents.open(name, writeBatch);
    reloaded.merge(created.blocksOf(name));
    return reloaded;
  }

  /**
   * Adds the member log entries that must precede any write. They are written even if the edit
   * fails.
   */
  private void addRequiredLogEntries(ScopeAccess access, WriteBatch writeBatch) {
    Optional<PendingMemberEntry> required = access.pendingEntry();
    while (required.isPresent()) {
      PendingMemberEntry entry = required.get();
      Block block =
          documents
              .open(entry.log(), writeBatch)
              .appendMemberLogEntry(entry.payload(), entry.parents());
      writeBatch.add(entry.log(), SignedBlock.sign(notifyAccess(entry.log(), block), author.key()));
      required = access.pendingEntry();
    }
  }

  private Block notifyAccess(DocumentName name, Block block) {
    scopes.access(name.scope()).onAccepted(block);
    return block;
  }

  private <R> R apply(LocalEdit<R> edit, CachedDocument document, BlockSigner blocks) {
    List<Block> created = edit.change().apply(document);
    for (Block block : created) {
      blocks.add(document.name(), notifyAccess(document.name(), block));
    }
    return edit.result().apply(document, created);
  }

  private static final class Request<R> {
    private final List<LocalEdit<R>> edits;
    private final List<R> results = new ArrayList<>();
    private final CompletableFuture<List<R>> result = new CompletableFuture<>();
    private final List<DocumentId> opened = new ArrayList<>();
    private Optional<Throwable> failure = Optional.empty();

    Request(List<LocalEdit<R>> edits) {
      this.edits = edits;
    }

    void complete() {
      result.complete(results);
    }
  }
}
