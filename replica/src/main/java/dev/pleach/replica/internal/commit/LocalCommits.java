package dev.pleach.replica.internal.commit;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.access.Access;
import dev.pleach.replica.internal.access.OwnEntry;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Turns edits into signed blocks. Requests that wait at one time share one atomic, synced batch
 * (group commit), and each is atomic in itself: all its edits or none. Nothing is reported, told or
 * sent before the batch is durable.
 */
public final class LocalCommits {
  /** The new documents of a request with so many edits do not stay in memory. */
  private static final int MANY = 64;

  private final EngineExecutor scheduler;
  private final ReplicaOptions options;
  private final HotDocuments documents;
  private final LocalStore local;
  private final Scopes scopes;
  private final OwnAuthor author;
  private final Committer committer;

  private final ArrayDeque<Request<?>> queue = new ArrayDeque<>();
  private final AtomicInteger queued = new AtomicInteger();
  private boolean draining;

  private volatile Optional<ReplicaClosedException> stopped = Optional.empty();

  public LocalCommits(
      EngineExecutor scheduler,
      ReplicaOptions options,
      HotDocuments documents,
      LocalStore local,
      Scopes scopes,
      OwnAuthor author,
      Committer committer) {
    this.scheduler = scheduler;
    this.options = options;
    this.documents = documents;
    this.local = local;
    this.scopes = scopes;
    this.author = author;
    this.committer = committer;
  }

  /** Takes a request from any thread. */
  public <R> CompletionStage<List<R>> submit(List<LocalEdit<R>> edits) {
    Request<R> request = new Request<>(edits);
    if (queued.incrementAndGet() > options.editsQueuedMax()) {
      queued.decrementAndGet();
      request.result.completeExceptionally(
          new IllegalStateException(
              "more than " + options.editsQueuedMax() + " edits wait; wait for some to finish"));
      return request.result;
    }
    scheduler.run(() -> enqueue(request));
    return request.result;
  }

  public int queued() {
    return queued.get();
  }

  /** Waits one turn of the lane before draining, so that whoever comes now shares the disk sync. */
  private void enqueue(Request<?> request) {
    queue.add(request);
    if (stopped.isPresent()) {
      failQueued(stopped.get());
    } else if (!draining) {
      draining = true;
      scheduler.run(this::drain);
    }
  }

  /** Fails what waits and all that comes. */
  public void stop(Throwable cause) {
    ReplicaClosedException reason = new ReplicaClosedException(cause);
    stopped = Optional.of(reason);
    failQueued(reason);
  }

  /** As {@link #stop}, from any thread: what waits fails at the lane's next turn. */
  public void refuse() {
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
    WriteUnit unit = committer.newUnit();
    List<Request<?>> made = new ArrayList<>();
    try {
      fill(unit, made);
      committer.commit(unit, Optional.empty());
    } catch (RuntimeException e) {
      made.forEach(request -> fail(request, e));
      scopes.failed();
      return;
    } catch (Error e) {
      made.forEach(request -> fail(request, e));
      throw e;
    }
    made.forEach(Request::complete);
  }

  /**
   * Makes edits at once, all or none, in one durable batch with state records.
   *
   * @throws RuntimeException what an edit or the store has thrown
   */
  public void commitNow(List<LocalEdit<?>> edits, List<StateRecord> records) {
    List<LocalEdit<Boolean>> untold = new ArrayList<>();
    edits.forEach(
        edit ->
            untold.add(
                new LocalEdit<>(
                    edit.name(),
                    edit.change(),
                    (document, made) -> edit.result().apply(document, made) != null)));
    Request<Boolean> request = new Request<>(untold);
    WriteUnit unit = committer.newUnit();
    try {
      Optional<MadeBlocks> blocks = make(request, unit);
      if (blocks.isPresent()) {
        blocks.get().addTo(unit);
        records.forEach(unit::put);
      }
      committer.commit(unit, Optional.empty()); // the member log may have had to say something
    } catch (RuntimeException e) {
      fail(request, e);
      scopes.failed();
    }
    if (request.failure.isPresent()) {
      throw request.failure.get() instanceof RuntimeException known
          ? known
          : new IllegalStateException(request.failure.get());
    }
  }

  /** Makes the blocks of what waits, as far as it may share a batch. */
  private void fill(WriteUnit unit, List<Request<?>> made) {
    try {
      while (!queue.isEmpty()
          && made.size() < options.groupCommitMax()
          && (made.isEmpty() || !scheduler.isTimeUp())) {
        Request<?> request = queue.remove();
        queued.decrementAndGet();
        Optional<MadeBlocks> blocks = make(request, unit);
        if (blocks.isPresent()) {
          made.add(request);
          blocks.get().addTo(unit);
        }
      }
    } finally {
      if (!queue.isEmpty()) {
        draining = true;
        scheduler.run(this::drain);
      }
    }
  }

  /** The documents may have taken some of it in: they are read again. */
  private void fail(Request<?> request, Throwable cause) {
    for (LocalEdit<?> edit : request.edits) {
      scopes.access(edit.name().scope()).failed();
    }
    request.opened.forEach(documents::evict);
    request.failure = Optional.of(cause);
    request.result.completeExceptionally(cause);
  }

  /**
   * Makes a request's blocks. Whatever an edit throws, an error too, fails that request alone:
   * nothing of it is in the unit yet.
   */
  private <R> Optional<MadeBlocks> make(Request<R> request, WriteUnit unit) {
    MadeBlocks blocks = new MadeBlocks(scheduler, author.key());
    try {
      for (LocalEdit<R> edit : request.edits) {
        scopes.require(edit.name().scope());
        Access access = scopes.access(edit.name().scope());
        access.requireWrite();
        writeDue(access, unit);
        DocumentName name = local.erased().current(edit.name());
        committer.prepareEdit(name.documentId());
        HotDocument document = open(name, unit, blocks);
        request.opened.add(document.id());
        boolean isOneOfMany = request.edits.size() >= MANY && document.isBlank();
        request.results.add(apply(edit, document, blocks));
        if (isOneOfMany) {
          documents.pass(document).ifPresent(state -> blocks.leave(name, state));
        }
        documents.trimBytes(); // a request may change more documents than memory is to hold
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

  /** A document that has left memory since an edit of the same request is read with its blocks. */
  private HotDocument open(DocumentName name, WriteUnit unit, MadeBlocks made) {
    if (documents.ifHot(name.documentId()).isPresent()) {
      return documents.open(name, unit);
    }
    HotDocument read = documents.open(name, unit);
    read.merge(made.of(name));
    return read;
  }

  /** What the member log must say first is written whatever becomes of the edit. */
  private void writeDue(Access access, WriteUnit unit) {
    Optional<OwnEntry> due = access.due();
    while (due.isPresent()) {
      OwnEntry entry = due.get();
      Block block = documents.open(entry.log(), unit).write(entry.payload(), entry.upon());
      unit.add(entry.log(), SignedBlock.sign(entered(entry.log(), block), author.key()));
      due = access.due();
    }
  }

  private Block entered(DocumentName name, Block block) {
    scopes.access(name.scope()).entered(block);
    return block;
  }

  private <R> R apply(LocalEdit<R> edit, HotDocument document, MadeBlocks blocks) {
    List<Block> made = edit.change().apply(document);
    for (Block block : made) {
      blocks.add(document.name(), entered(document.name(), block));
    }
    return edit.result().apply(document, made);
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
