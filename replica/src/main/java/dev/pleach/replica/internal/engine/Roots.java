package dev.pleach.replica.internal.engine;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.StateRoot;
import dev.pleach.port.HeadStore;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.internal.commit.DocumentCache;
import dev.pleach.replica.internal.pack.RestingDocuments;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.StoreTime;
import dev.pleach.replica.internal.turns.JobRunner;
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
final class Roots implements ReplicaEvents.Listener {
  /**
   * The maximum size of the cached content hashes, enough for at most 400,000 documents. Other
   * documents are read every time.
   */
  private static final long REMEMBERED_BYTES_MAX =
      Math.min(400_000L * KnownContents.ROW, Runtime.getRuntime().maxMemory() / 10);

  /** The number of document ids that are read at a time. */
  private static final int PAGE = 256;

  private final JobRunner jobs;
  private final HeadStore heads;
  private final LocalStore local;
  private final Scopes scopes;

  private final DocumentCache documents;
  private final RestingDocuments resting;
  private Map<ScopeId, byte[]> remembered = new HashMap<>();
  private Optional<Answer> last = Optional.empty();

  Roots(
      JobRunner jobs,
      LocalStore local,
      Scopes scopes,
      DocumentCache documents,
      RestingDocuments resting) {
    this.jobs = jobs;
    this.heads = local.store().heads();
    this.local = local;
    this.scopes = scopes;

    this.documents = documents;
    this.resting = resting;
  }

  /** Computes the hashes over all documents, in time slices. */
  CompletionStage<ReplicaRoots> compute() {
    Optional<Answer> same = last.filter(this::isCurrent);
    if (same.isPresent()) {
      return same.get().result;
    }
    Optional<Answer> busy = last.filter(answer -> !answer.result.isDone());
    if (busy.isPresent()) {
      // The running computation may have missed recent changes, so all callers share the next one.
      return busy.get().result.handle((roots, failure) -> compute()).thenCompose(next -> next);
    }
    long time = now();
    List<ScopeId> joined = scopes();
    Run run = new Run(joined);
    CompletableFuture<ReplicaRoots> result =
        jobs.runNow(JobRunner.Policy.THROTTLED, jobs.timeSliced(run::step))
            .thenApply(done -> run.end());
    last = Optional.of(new Answer(time, joined, result));
    return result;
  }

  private long now() {
    return StoreTime.read(local.store().indexes()).now();
  }

  private List<ScopeId> scopes() {
    return List.copyOf(scopes.all().keySet());
  }

  /**
   * A finished or running computation, and the commit sequence number and scopes for which the
   * result is valid.
   */
  private record Answer(long time, List<ScopeId> scopes, CompletableFuture<ReplicaRoots> result) {}

  /** Returns true if a new computation would give the same result. */
  private boolean isCurrent(Answer answer) {
    return !answer.result.isCompletedExceptionally()
        && answer.time == now()
        && answer.scopes.equals(scopes());
  }

  /**
   * Clears the caches after a reevaluation, which changes the states of documents without changing
   * their heads.
   */
  @Override
  public void changed(ChangeEvent change) {
    if (change.cause() == ChangeCause.REEVALUATED) {
      remembered = new HashMap<>();
      last = Optional.empty();
    }
  }

  private final class Run {

    private final ArrayDeque<ScopeId> left;
    private final Map<ScopeId, byte[]> before = remembered;
    private final Map<ScopeId, byte[]> seen = new HashMap<>();
    private final SortedMap<ScopeId, Digest> scopes = new TreeMap<>();
    private final ByteArrayOutputStream contents = new ByteArrayOutputStream();
    private int bytesSeen;
    private List<Digest> roots = new ArrayList<>();
    private KnownContents known = new KnownContents(new byte[0]);
    private byte[] from = new byte[0];
    private final ArrayDeque<DocumentId> page = new ArrayDeque<>();

    Run(List<ScopeId> joined) {
      this.left = new ArrayDeque<>(joined);
    }

    boolean step() {
      if (!left.isEmpty()) {
        step(left.element());
      }
      return !left.isEmpty();
    }

    private void step(ScopeId scope) {
      if (from.length == 0) {
        known = new KnownContents(before.getOrDefault(scope, new byte[0]));
        contents.writeBytes(scope.bytes());
      }
      if (page.isEmpty()) {
        readPage(scope);
      }
      if (page.isEmpty()) {
        scopes.put(scope, StateRoot.ofScope(scope, roots));
        seen.put(scope, known.rows());
        bytesSeen += known.bytes();
        roots = new ArrayList<>();
        from = new byte[0];
        left.remove();
      } else {
        document(page.remove());
      }
    }

    private void readPage(ScopeId scope) {
      page.addAll(local.rows().pageOfScope(scope, from, PAGE));
      byte[] behind = page.isEmpty() ? from : page.getLast().bytes();
      from = Arrays.copyOf(behind, 33);
    }

    private void document(DocumentId id) {
      Frontier now = heads.heads(id);
      if (now.isEmpty() && local.rows().entry(id).isEmpty()) {
        return; // The document was erased after the page was read.
      }
      Digest content = known.find(id, now).orElseGet(() -> shown(id).contentHash());
      if (bytesSeen + known.bytes() < REMEMBERED_BYTES_MAX) {
        known.add(id, now, content);
      }
      if (!now.isEmpty()) {
        roots.add(StateRoot.ofDocument(id, now));
      }
      contents.writeBytes(id.bytes());
      contents.writeBytes(content.bytes());
    }

    ReplicaRoots end() {
      if (remembered == before) { // Otherwise some hashes are stale.
        remembered = seen;
      }
      return new ReplicaRoots(StateRoot.ofReplica(scopes), Digest.sha256(contents.toByteArray()));
    }
  }

  /**
   * Returns a document's state. A long document may have a stored snapshot. A short document is
   * merged without caching.
   */
  private DocumentSnapshot shown(DocumentId id) {
    DocumentRows.Entry entry = local.rows().entry(id).orElseThrow();
    if (RestingDocuments.isLong(entry)) {
      documents.trim();
      return resting.read(id).orElseThrow();
    }
    return documents.readWithoutCaching(entry.name());
  }
}
