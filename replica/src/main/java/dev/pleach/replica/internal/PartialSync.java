package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.ScanProgress;
import dev.pleach.replica.internal.feature.partial.PartialSyncService;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Limits the documents of a scope that this device stores, or syncs with one peer
 * (docs/design/0028-subscriptions.md). Thread-safe. Results complete on the engine thread.
 */
public final class PartialSync {
  private final EngineExecutor executor;
  private final PartialSyncService service;

  /**
   * The durable limits of one scope.
   *
   * @param stored the documents that this device stores, or empty if the device stores all
   *     documents
   * @param cacheSize the number of fetched documents that are stored in addition
   * @param byPeer the documents that are synced with individual peers
   */
  public record Limits(
      Optional<DocumentSelection> stored, int cacheSize, Map<PeerId, DocumentSelection> byPeer) {
    public static final Limits NONE = new Limits(Optional.empty(), 0, Map.of());

    /** Copies the map. */
    public Limits {
      byPeer = Map.copyOf(byPeer);
    }
  }

  /**
   * The result of a request.
   *
   * @param release evicts the documents that are no longer wanted, as far as that is safe now; must
   *     be called, on any thread
   */
  public record Answer(Coverage coverage, Supplier<CompletionStage<Void>> release) {}

  PartialSync(EngineExecutor executor, PartialSyncService service) {
    this.executor = executor;
    this.service = service;
  }

  /**
   * Sets the limits of a scope, which need not be joined yet. Leaving the scope deletes its limits.
   * Must be called on the engine thread.
   */
  public void setLimitsOnEngineThread(ScopeId scope, Limits limits) {
    service.setLimits(scope, limits);
  }

  /** Returns the current coverage of the documents that a partial scope stores. */
  public CompletionStage<Coverage> coverage(ScopeId scope) {
    return executor.call(() -> service.requests().coverage(scope));
  }

  /** Returns the progress of the scan of a host, or empty if no scan is downloading documents. */
  public CompletionStage<Optional<ScanProgress>> scanProgress(ScopeId scope) {
    return executor.call(() -> service.scans().progress(scope));
  }

  /** Returns true if partial scopes scan the hosts that cannot read. */
  public CompletionStage<Boolean> scansHosts() {
    return executor.call(service.scans()::isEnabled);
  }

  /**
   * Sets the result of {@link #scansHosts} durably. Completes with false if nothing has changed.
   */
  public CompletionStage<Boolean> setScansHosts(boolean isEnabled) {
    return executor.call(() -> service.scans().setEnabled(isEnabled));
  }

  /**
   * Asks the peers for the stored documents of a partial scope and for further documents. Completes
   * when the coverage is complete and all connected peers have answered, or when the deadline
   * completes.
   */
  public CompletionStage<Answer> request(
      ScopeId scope, DocumentSelection further, CompletionStage<?> deadline) {
    return executor.startWait(
        result -> service.requests().request(scope, further, deadline, result));
  }

  /**
   * Requests one document of a partial scope, and keeps the document as the most recently fetched
   * one. Once the document is stored, the call waits only while the coverage is {@link
   * Coverage#SYNCING}.
   */
  public CompletionStage<Answer> fetch(DocumentName name, CompletionStage<?> deadline) {
    return executor.startWait(result -> service.requests().fetch(name, deadline, result));
  }

  /** Whether this device has its own earlier writes of a document. */
  public enum History {
    /** The device has its writes, or has never written the document. */
    AVAILABLE,
    /** The document existed at its eviction, and no peer has sent the document again. */
    EVICTED,
    /**
     * Like {@link #EVICTED}, but the document was deleted at its eviction, or has since been
     * deleted or replaced here.
     */
    SUPERSEDED
  }

  /** Prevents the eviction of some documents. Thread-safe. */
  public interface Lease {
    /** Returns the state of a document at the start of the lease. */
    History history(DocumentId document);

    /** Returns true if a connected peer may have a missing document, but has not answered. */
    boolean isUnknown(DocumentId document);

    /**
     * Returns true if a missing document may exist, because it {@link #isUnknown}, or because no
     * peer with the whole scope is connected.
     */
    boolean isUnanswered(DocumentId document);

    /** Returns true if a document {@link #isUnknown}, although a peer has reported a copy. */
    boolean isUndelivered(DocumentId document);

    /**
     * Records that a durable write has set or removed fields of a document with the state {@link
     * History#EVICTED}.
     *
     * @param paths the keys of each field; the empty path stands for all fields
     */
    void recordAssignments(DocumentId document, List<List<String>> paths);

    /** Requests the missing documents from all current and later peers, until the lease ends. */
    default void requestMissing() {}

    /** Ends the lease. Idempotent. */
    void release();
  }

  /**
   * Returns true if a scope may lack documents because of its limits, so that writes need a {@link
   * #lease}.
   */
  public boolean needsLeases(ScopeId scope) {
    return service.needsLeases(scope);
  }

  /**
   * Makes documents local and visible, and prevents their eviction. Never waits without a connected
   * peer that stores the whole scope.
   *
   * @param names the original names
   * @param asksPeers false to use only the documents that are stored
   */
  public CompletionStage<Lease> lease(ScopeId scope, List<DocumentName> names, boolean asksPeers) {
    return lease(scope, names, asksPeers, CompletableFuture.completedFuture(Set.of()));
  }

  /**
   * Leases documents for a call that has started earlier.
   *
   * @param earlierSources the {@link #sources} at the start of the call; a peer that has since
   *     disconnected counts as a peer that has not answered
   */
  public CompletionStage<Lease> lease(
      ScopeId scope,
      List<DocumentName> names,
      boolean asksPeers,
      CompletionStage<Set<PeerId>> earlierSources) {
    return executor.startWait(
        result -> service.leases().acquire(scope, names, asksPeers, earlierSources, result));
  }

  /** Returns the connected peers that a lease would ask. */
  public CompletionStage<Set<PeerId>> sources(ScopeId scope) {
    return executor.call(() -> service.leases().sources(scope));
  }
}
