package dev.pleach.browser.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.PartialSync;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Holds the leases of the current call of a {@link CallQueue}. A blocking call in a web page cannot
 * wait for the network, so the documents of a write are fetched and leased before the call runs.
 */
public final class CallLeases {
  private final PartialSync sync;
  private final List<PartialSync.Lease> held = new ArrayList<>();
  private final Set<DocumentName> leased = new HashSet<>();
  private boolean isRepeatable;

  /** Aborts a call that has not written yet. The call is repeated with leases of the documents. */
  static final class MissingLeaseException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final transient List<DocumentName> names;

    MissingLeaseException(List<DocumentName> names) {
      this.names = names;
    }
  }

  CallLeases(PartialSync sync) {
    this.sync = sync;
  }

  /** Fetches the absent documents, and leases all documents until {@link #releaseAll}. */
  CompletionStage<Void> acquire(List<DocumentName> names) {
    leased.addAll(names);
    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
    for (ScopeId scope : names.stream().map(DocumentName::scope).distinct().toList()) {
      List<DocumentName> inScope = names.stream().filter(one -> one.scope().equals(scope)).toList();
      CompletionStage<Set<PeerId>> sources = sync.sources(scope);
      all = all.thenCompose(_ -> sync.lease(scope, inScope, true, sources)).thenAccept(held::add);
    }
    return all;
  }

  void releaseAll() {
    held.forEach(PartialSync.Lease::release);
    held.clear();
    leased.clear();
  }

  /**
   * Runs a write whose arguments do not name its documents. The write must request all its leases
   * before changing anything.
   *
   * @throws MissingLeaseException if the write requests a document that is not leased yet
   */
  <T> T runRepeatable(Supplier<T> write) {
    isRepeatable = true;
    try {
      return write.get();
    } finally {
      isRepeatable = false;
    }
  }

  /**
   * Grants the lease that a running write requests, without waiting for the network.
   *
   * @param isEngineTask true if a task of the engine requests the lease; a task is never aborted
   */
  public CompletionStage<PartialSync.Lease> grant(
      ScopeId scope, List<DocumentName> names, boolean isEngineTask) {
    if (leased.containsAll(names)) {
      List<PartialSync.Lease> outer = List.copyOf(held);
      return sync.lease(scope, names, false).thenApply(inner -> new NestedLease(outer, inner));
    }
    if (isRepeatable && !isEngineTask) {
      throw new MissingLeaseException(names);
    }
    return sync.lease(scope, names, false);
  }

  /**
   * The lease of one write within a call. Only the outer leases reflect the responses of peers, and
   * only the inner lease reflects the earlier writes of the call.
   */
  private record NestedLease(List<PartialSync.Lease> outer, PartialSync.Lease inner)
      implements PartialSync.Lease {
    @Override
    public PartialSync.History history(DocumentId document) {
      return outer.stream().allMatch(one -> one.history(document) == PartialSync.History.AVAILABLE)
          ? PartialSync.History.AVAILABLE
          : inner.history(document);
    }

    @Override
    public boolean isUnknown(DocumentId document) {
      return outer.stream().anyMatch(one -> one.isUnknown(document));
    }

    @Override
    public boolean isUnanswered(DocumentId document) {
      return isUnknown(document)
          || (history(document) != PartialSync.History.SUPERSEDED
              && outer.stream().anyMatch(one -> one.isUnanswered(document)));
    }

    @Override
    public boolean isUndelivered(DocumentId document) {
      return outer.stream().anyMatch(one -> one.isUndelivered(document));
    }

    @Override
    public void recordAssignments(DocumentId document, List<List<String>> paths) {
      inner.recordAssignments(document, paths);
    }

    @Override
    public void release() {
      inner.release();
    }
  }
}
