package dev.pleach.replica.internal.kernel.read;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.StateRoot;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.HeadStore;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.pack.HistoryCompactor;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Computes the hashes by which replicas are compared ({@link ReplicaRoots}). Applications request
 * the hashes repeatedly, for monitoring or until two replicas are equal. The previous result is
 * therefore reused if nothing has changed, and otherwise only the changed documents are read. The
 * computation uses at most half of the engine thread's time. Must be used only on the engine
 * thread.
 */
public final class RootHashCalculator implements CommitListener {
  /**
   * The maximum size of the cached content hashes, enough for at most 400,000 documents. Other
   * documents are read every time.
   */
  private static final long CACHE_BYTES_MAX =
      Math.min(400_000L * ContentHashCache.ROW_BYTES, Runtime.getRuntime().maxMemory() / 10);

  /** The number of document ids that are read at a time. */
  private static final int PAGE_SIZE = 256;

  private final JobRunner jobs;
  private final HeadStore heads;
  private final LocalStore local;
  private final Scopes scopes;

  private final DocumentCache documents;
  private final HistoryCompactor compactor;
  private Map<ScopeId, byte[]> cachedHashes = new HashMap<>();
  private Optional<Computation> last = Optional.empty();

  public RootHashCalculator(
      JobRunner jobs,
      LocalStore local,
      Scopes scopes,
      DocumentCache documents,
      HistoryCompactor compactor) {
    this.jobs = jobs;
    this.heads = local.store().heads();
    this.local = local;
    this.scopes = scopes;

    this.documents = documents;
    this.compactor = compactor;
  }

  /** Computes the hashes over all documents, in time slices. */
  public CompletionStage<ReplicaRoots> compute() {
    Optional<Computation> reusable = last.filter(this::isCurrent);
    if (reusable.isPresent()) {
      return reusable.get().result;
    }
    Optional<Computation> running = last.filter(computation -> !computation.result.isDone());
    if (running.isPresent()) {
      // The running computation may have missed recent changes, so all callers share the next one.
      return running.get().result.handle((_, _) -> compute()).thenCompose(next -> next);
    }
    long commitNumber = currentCommitNumber();
    List<ScopeId> joined = scopes();
    Run run = new Run(joined);
    CompletableFuture<ReplicaRoots> result =
        jobs.runNow(JobRunner.Policy.THROTTLED, jobs.timeSliced(run::step))
            .thenApply(_ -> run.finish());
    last = Optional.of(new Computation(commitNumber, joined, result));
    return result;
  }

  private long currentCommitNumber() {
    return CommitSequence.read(local.store().indexes()).current();
  }

  private List<ScopeId> scopes() {
    return List.copyOf(scopes.all().keySet());
  }

  /**
   * A finished or running computation, and the commit sequence number and scopes for which the
   * result is valid.
   */
  private record Computation(
      long commitNumber, List<ScopeId> scopes, CompletableFuture<ReplicaRoots> result) {}

  /** Returns true if a new computation would give the same result. */
  private boolean isCurrent(Computation computation) {
    return !computation.result.isCompletedExceptionally()
        && computation.commitNumber == currentCommitNumber()
        && computation.scopes.equals(scopes());
  }

  /**
   * Clears the caches after a reevaluation, which changes the states of documents without changing
   * their heads.
   */
  @Override
  public void changed(CommitEvent change) {
    if (change.cause() == ChangeCause.REEVALUATED) {
      cachedHashes = new HashMap<>();
      last = Optional.empty();
    }
  }

  private final class Run {

    private final ArrayDeque<ScopeId> remaining;
    private final Map<ScopeId, byte[]> previousHashes = cachedHashes;
    private final Map<ScopeId, byte[]> newHashes = new HashMap<>();
    private final SortedMap<ScopeId, Digest> scopes = new TreeMap<>();
    private final ByteArrayOutputStream contents = new ByteArrayOutputStream();
    private int newHashBytes;
    private List<Digest> roots = new ArrayList<>();
    private ContentHashCache hashCache = new ContentHashCache(new byte[0]);
    private byte[] from = new byte[0];
    private final ArrayDeque<DocumentId> page = new ArrayDeque<>();

    Run(List<ScopeId> joined) {
      this.remaining = new ArrayDeque<>(joined);
    }

    boolean step() {
      if (!remaining.isEmpty()) {
        step(remaining.element());
      }
      return !remaining.isEmpty();
    }

    private void step(ScopeId scope) {
      if (from.length == 0) {
        hashCache = new ContentHashCache(previousHashes.getOrDefault(scope, new byte[0]));
        Backports.writeBytes(contents, scope.bytes());
      }
      if (page.isEmpty()) {
        readPage(scope);
      }
      if (page.isEmpty()) {
        scopes.put(scope, StateRoot.ofScope(scope, roots));
        newHashes.put(scope, hashCache.rows());
        newHashBytes += hashCache.bytes();
        roots = new ArrayList<>();
        from = new byte[0];
        remaining.remove();
      } else {
        addDocument(page.remove());
      }
    }

    private void readPage(ScopeId scope) {
      page.addAll(local.rows().pageOfScope(scope, from, PAGE_SIZE));
      byte[] lastId = page.isEmpty() ? from : page.getLast().bytes();
      from = Arrays.copyOf(lastId, 33);
    }

    private void addDocument(DocumentId id) {
      Frontier currentHeads = heads.heads(id);
      if (currentHeads.isEmpty() && local.rows().entry(id).isEmpty()) {
        return; // The document was erased after the page was read.
      }
      Digest content =
          hashCache.find(id, currentHeads).orElseGet(() -> readState(id).contentHash());
      if (newHashBytes + hashCache.bytes() < CACHE_BYTES_MAX) {
        hashCache.add(id, currentHeads, content);
      }
      if (!currentHeads.isEmpty()) {
        roots.add(StateRoot.ofDocument(id, currentHeads));
      }
      Backports.writeBytes(contents, id.bytes());
      Backports.writeBytes(contents, content.bytes());
    }

    @SuppressWarnings("ReferenceEquality") // Tests whether the cache was replaced.
    ReplicaRoots finish() {
      if (cachedHashes == previousHashes) { // Otherwise some hashes are stale.
        cachedHashes = newHashes;
      }
      return new ReplicaRoots(StateRoot.ofReplica(scopes), Digest.sha256(contents.toByteArray()));
    }
  }

  /**
   * Returns a document's state. A long document is cached, and gets a checkpoint. A short document
   * is merged without caching.
   */
  private DocumentSnapshot readState(DocumentId id) {
    DocumentRows.Entry entry = local.rows().entry(id).orElseThrow();
    if (documents.hasWaitingBlocks(id)) {
      return documents.openLatest(entry.name()).snapshot();
    }
    if (compactor.hasLongHistory(entry)) {
      documents.trim();
      return compactor.read(entry);
    }
    return documents.readWithoutCaching(entry.name());
  }
}
