package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Queues local edits and commits them as signed blocks. Requests that are queued at the same time
 * share one atomic, synced batch (group commit). Each request is atomic too: either all of its
 * edits are applied or none. No result, notification or block is sent before the batch is durable.
 *
 * <p>A {@link SteppedEdits} request runs in several tasks and has its own batch. Requests for its
 * scopes wait for its end, in their order. Requests for other scopes do not wait.
 */
public final class LocalCommitQueue {
  /** Only one request with more edits runs at a time, because each may need most of the memory. */
  private static final int CONCURRENT_EDITS_MAX = 1_000;

  private final EngineExecutor executor;
  private final ReplicaOptions options;
  private final Scopes scopes;
  private final Committer committer;
  private final BlockCreator creator;
  private final SteppedCommit.Context context;

  private final ArrayDeque<Request> queue = new ArrayDeque<>();
  private final List<SteppedRequest<?>> running = new ArrayList<>();
  private final AtomicInteger queued = new AtomicInteger();
  private boolean draining;
  private Optional<Runnable> prerequisite = Optional.empty();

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
    this.scopes = scopes;
    this.committer = committer;
    this.creator = new BlockCreator(executor, documents, local, scopes, author, committer);
    this.context =
        new SteppedCommit.Context(executor, documents, local, scopes, author, committer, creator);
  }

  /** Queues a request. May be called from any thread. */
  public <R> CompletionStage<List<R>> submit(List<LocalEdit<R>> edits) {
    GroupedRequest<R> request = new GroupedRequest<>(edits);
    submit(request);
    return request.result;
  }

  /**
   * Queues a request that runs in several tasks. May be called from any thread.
   *
   * @return the results; empty if nothing was written because of a conflict
   */
  public <R> CompletionStage<Optional<List<R>>> submit(SteppedEdits<R> edits) {
    SteppedRequest<R> request = new SteppedRequest<>(edits);
    submit(request);
    return request.result;
  }

  private void submit(Request request) {
    if (!executor.isOpen()) {
      request.fail(new ReplicaClosedException());
    } else if (queued.incrementAndGet() > options.editsQueuedMax()) {
      queued.decrementAndGet();
      request.fail(
          new IllegalStateException(
              "more than "
                  + options.editsQueuedMax()
                  + " edits are queued; wait for some to finish"));
    } else {
      executor.run(() -> enqueue(request));
    }
  }

  /** Returns the number of requests that wait, or that run in several tasks. */
  public int queued() {
    return queued.get();
  }

  private void enqueue(Request request) {
    queue.add(request);
    stopped.ifPresentOrElse(this::failQueued, this::scheduleDrain);
  }

  /**
   * Drains the queue in a later task, so that requests that arrive meanwhile share the disk sync.
   */
  private void scheduleDrain() {
    if (!draining && !queue.isEmpty()) {
      draining = true;
      executor.run(this::drain);
    }
  }

  /** Fails all queued and future requests. */
  public void stop(Throwable cause) {
    ReplicaClosedException reason = new ReplicaClosedException(cause);
    stopped = Optional.of(reason);
    failQueued(reason);
    List.copyOf(running).forEach(request -> request.end().completeExceptionally(reason));
  }

  /**
   * Fails requests like {@link #stop}, but may be called from any thread. Queued requests fail when
   * the engine thread next processes the queue.
   */
  public void rejectAll() {
    stopped = Optional.of(new ReplicaClosedException());
  }

  private void failQueued(RuntimeException reason) {
    while (!queue.isEmpty()) {
      queued.decrementAndGet();
      queue.remove().fail(reason);
    }
  }

  /** Resolves in-doubt commits, unless the store accepts no writes yet. */
  public void tryRecoverInDoubtCommits() {
    committer.tryRecoverInDoubtCommits();
  }

  /**
   * Sets the work that must be done before the next queued request starts. The queued requests fail
   * for as long as the store fails the work.
   */
  public void setPrerequisite(Runnable work) {
    prerequisite = Optional.of(work);
  }

  private void runPrerequisite() {
    try {
      prerequisite.ifPresent(Runnable::run);
    } catch (StoreException e) {
      failQueued(e);
      return;
    } catch (RuntimeException e) {
      failQueued(e);
    }
    prerequisite = Optional.empty();
  }

  private void drain() {
    draining = false;
    if (stopped.isPresent()) {
      failQueued(stopped.get());
      return;
    }
    runPrerequisite();
    WriteBatch writeBatch = committer.newWriteBatch();
    List<GroupedRequest<?>> created = new ArrayList<>();
    try {
      fillBatch(writeBatch, created);
      committer.commit(writeBatch, Optional.empty());
    } catch (RuntimeException e) {
      created.forEach(request -> request.fail(e));
      scopes.invalidateMemberLogs();
      return;
    } catch (Error e) {
      created.forEach(request -> request.fail(e));
      throw e;
    }
    created.forEach(GroupedRequest::complete);
  }

  /**
   * Commits edits and state records synchronously, in one atomic, durable batch.
   *
   * @throws RuntimeException if an edit or the store throws it
   */
  public void commitNow(List<LocalEdit<?>> edits, List<StateRecord> records) {
    commitNow(edits, records, Optional.empty());
  }

  /**
   * Does what {@link #commitNow(List, List)} does, for edits of a member log. The log is read from
   * the store after a failure, so the documents must follow an in-doubt entry at once.
   */
  public void commitMemberEntries(List<LocalEdit<?>> edits, List<StateRecord> records) {
    try {
      commitNow(edits, records);
    } catch (RuntimeException e) {
      executor.run(this::tryRecoverInDoubtCommits);
      throw e;
    }
  }

  /** Commits edits synchronously, of whose blocks a single-use author key signs some. */
  public void commitNow(List<LocalEdit<?>> edits, SigningKey singleUse) {
    commitNow(edits, LocalAuthor.recordsOfSingleUse(singleUse), Optional.of(singleUse));
  }

  private void commitNow(
      List<LocalEdit<?>> edits, List<StateRecord> records, Optional<SigningKey> singleUse) {
    List<LocalEdit<Boolean>> withoutResults = new ArrayList<>();
    edits.forEach(
        edit ->
            withoutResults.add(
                new LocalEdit<>(
                    edit.name(),
                    edit.change(),
                    (document, created) -> edit.result().apply(document, created) != null)));
    GroupedRequest<Boolean> request = new GroupedRequest<>(withoutResults);
    WriteBatch writeBatch = committer.newWriteBatch();
    try {
      if (request.createBlocks(writeBatch, singleUse)) {
        request.addBlocksTo(writeBatch);
        records.forEach(writeBatch::put);
      }
      // Commit even if the edit failed, because the batch may contain member log entries.
      committer.commit(writeBatch, Optional.empty());
    } catch (RuntimeException e) {
      request.fail(e);
      scopes.invalidateMemberLogs();
    }
    if (request.failure.isPresent()) {
      throw request.failure.get() instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(request.failure.get());
    }
  }

  /** Starts queued requests, and creates the blocks of as many as may share one batch. */
  private void fillBatch(WriteBatch writeBatch, List<GroupedRequest<?>> created) {
    Set<ScopeId> blocked = new HashSet<>();
    running.forEach(request -> blocked.addAll(request.scopes()));
    List<Request> waiting = new ArrayList<>();
    try {
      while (!queue.isEmpty()
          && created.size() < options.groupCommitMax()
          && (created.isEmpty() || !executor.isTimeUp())) {
        Request request = queue.remove();
        if (!blocked.isEmpty() && mustWait(request, blocked)) {
          waiting.add(request);
          blocked.addAll(request.scopes());
        } else if (!mayStart(request)) {
          queued.decrementAndGet();
        } else if (request instanceof SteppedRequest<?> stepped) {
          running.add(stepped);
          blocked.addAll(stepped.scopes());
          executor.run(stepped::step);
        } else if (request instanceof GroupedRequest<?> grouped) {
          queued.decrementAndGet();
          if (grouped.createBlocks(writeBatch, Optional.empty())) {
            created.add(grouped);
            grouped.addBlocksTo(writeBatch);
          }
        }
      }
    } finally {
      scheduleDrain(); // The waiting requests need no drain until a running request ends.
      for (int i = waiting.size() - 1; i >= 0; i--) {
        queue.addFirst(waiting.get(i));
      }
    }
  }

  /** Fails a request that starts after this device has given up the right to write. */
  private boolean mayStart(Request request) {
    try {
      for (ScopeId scope : request.scopes()) {
        if (scopes.find(scope).isPresent()) {
          scopes.access(scope).requireNoResignation();
        }
      }
      return true;
    } catch (RuntimeException e) {
      request.fail(e);
      return false;
    }
  }

  /** Returns true if a request that runs in several tasks is writing to one of some scopes. */
  public boolean isRunningIn(List<ScopeId> all) {
    return running.stream().anyMatch(request -> !Collections.disjoint(request.scopes(), all));
  }

  private boolean mustWait(Request request, Set<ScopeId> blocked) {
    return !Collections.disjoint(blocked, request.scopes())
        || (request.isHuge() && running.stream().anyMatch(Request::isHuge));
  }

  private interface Request {
    Set<ScopeId> scopes();

    int size();

    void fail(Throwable cause);

    default boolean isHuge() {
      return size() > CONCURRENT_EDITS_MAX;
    }
  }

  /** A request whose blocks are created in one task, and may share a batch with other requests. */
  private final class GroupedRequest<R> implements Request {
    private final List<LocalEdit<R>> edits;
    private final CompletableFuture<List<R>> result = new CompletableFuture<>();
    private Optional<BlockCreator.Run<R>> run = Optional.empty();
    private Optional<Throwable> failure = Optional.empty();

    GroupedRequest(List<LocalEdit<R>> edits) {
      this.edits = edits;
    }

    @Override
    public Set<ScopeId> scopes() {
      return LocalEdit.scopesOf(edits);
    }

    @Override
    public int size() {
      return edits.size();
    }

    /**
     * Creates the blocks, and returns false if the request has failed. Any exception or error from
     * an edit fails only this request, because none of its blocks is in the write batch yet.
     */
    boolean createBlocks(WriteBatch writeBatch, Optional<SigningKey> singleUse) {
      try {
        committer.recoverInDoubtCommits();
        BlockCreator.Run<R> started = creator.newRun(edits);
        singleUse.ifPresent(started.blocks()::addKey);
        run = Optional.of(started);
        while (started.hasNext()) {
          started.applyNext(writeBatch);
        }
        return started.blocks().signUntil(() -> false);
      } catch (RuntimeException | Error e) {
        fail(e);
        return false;
      }
    }

    void addBlocksTo(WriteBatch writeBatch) {
      run.orElseThrow().addTo(writeBatch);
    }

    void complete() {
      result.complete(run.orElseThrow().results());
    }

    @Override
    public void fail(Throwable cause) {
      run.ifPresent(started -> started.discard(cause));
      failure = Optional.of(cause);
      result.completeExceptionally(cause);
    }
  }

  private final class SteppedRequest<R> implements Request {
    private final SteppedEdits<R> edits;
    private final SteppedCommit<R> commit;
    private final CompletableFuture<Optional<List<R>>> result = new CompletableFuture<>();

    SteppedRequest(SteppedEdits<R> edits) {
      this.edits = edits;
      this.commit = new SteppedCommit<>(context, edits);
    }

    @Override
    public Set<ScopeId> scopes() {
      return edits.scopes();
    }

    @Override
    public int size() {
      return edits.size();
    }

    @Override
    public void fail(Throwable cause) {
      result.completeExceptionally(cause);
    }

    void step() {
      if (stopped.isPresent() || !executor.isOpen()) {
        end().completeExceptionally(stopped.orElseGet(ReplicaClosedException::new));
        return;
      }
      try {
        Optional<List<R>> results = commit.step();
        if (results.isPresent()) {
          end().complete(results);
        } else {
          executor.run(this::step);
        }
      } catch (SteppedEdits.ConflictException _) {
        end().complete(Optional.empty());
      } catch (VirtualMachineError e) {
        end().completeExceptionally(e);
        throw e;
      } catch (RuntimeException | Error e) {
        end().completeExceptionally(e);
      }
    }

    /** Lets the waiting requests proceed, and returns the future for the outcome. */
    CompletableFuture<Optional<List<R>>> end() {
      if (running.remove(this)) {
        queued.decrementAndGet();
        scheduleDrain();
      }
      return result;
    }
  }
}
