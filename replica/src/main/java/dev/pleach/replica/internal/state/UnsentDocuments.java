package dev.pleach.replica.internal.state;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.ChangeLog;
import dev.pleach.replica.internal.store.CommitEvent;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the documents with local edits that no complete peer or remote storage has confirmed. The
 * first query of a scope reads its change log, and later commits update the result. Must be used
 * only on the engine thread.
 */
final class UnsentDocuments implements ReplicaEvents.Listener {
  /**
   * The maximum number of documents of one scope. The most recently edited documents are tracked.
   */
  static final int DOCUMENTS_MAX = 10_000;

  private static final int PAGE_SIZE = 256;

  private static final class Tracked {
    /** The commit of the last local edit of each document. */
    final Map<DocumentId, Long> edits = new LinkedHashMap<>();

    CompletableFuture<Void> loaded = new CompletableFuture<>();
    boolean isOutdated;

    void put(DocumentId document, long sequence) {
      edits.remove(document);
      edits.put(document, sequence);
      if (edits.size() > DOCUMENTS_MAX) {
        edits.remove(edits.keySet().iterator().next());
      }
    }
  }

  private final JobRunner jobs;
  private final LocalStore local;
  private final StoredReplica stored;
  private final DeletionPolicy policy;
  private final Inquiries inquiries;
  private final Map<ScopeId, Tracked> scopes = new HashMap<>();

  UnsentDocuments(
      JobRunner jobs,
      LocalStore local,
      StoredReplica stored,
      DeletionPolicy policy,
      Inquiries inquiries) {
    this.inquiries = inquiries;
    this.jobs = jobs;
    this.local = local;
    this.stored = stored;
    this.policy = policy;
  }

  /** Completes when {@link #in} may be called for the scopes. */
  CompletableFuture<Void> load(java.util.Collection<ScopeId> all) {
    CompletableFuture<Void> result = CompletableFuture.completedFuture(null);
    for (ScopeId scope : all) {
      Tracked known = scopes.get(scope);
      Tracked tracked =
          known == null || known.isOutdated || known.loaded.isCompletedExceptionally()
              ? scan(scope)
              : known;
      result = result.thenCompose(previous -> tracked.loaded);
    }
    return result;
  }

  private Tracked scan(ScopeId scope) {
    Tracked tracked = new Tracked();
    scopes.put(scope, tracked);
    ChangeLog log = new ChangeLog(local.store().indexes());
    Position[] position = {
      stored.sentUpTo(scope).map(ChangeLog::positionAfter).orElse(Position.START)
    };
    // The documents of a restored backup have other authors, but may exist nowhere else.
    boolean isRestored =
        stored.completeness().hasRecord(scope)
            && stored.completeness().isComplete(scope)
            && stored.lastSyncTime(scope).isEmpty();
    tracked.loaded =
        jobs.runNow(
            JobRunner.Policy.CONTINUOUS,
            () -> {
              Changes page = log.changes(scope, position[0], PAGE_SIZE);
              position[0] = page.next();
              page.documents().stream()
                  .filter(document -> isRestored || policy.hasLocalEdits(document))
                  .forEach(document -> add(tracked, document));
              return !page.documents().isEmpty();
            });
    return tracked;
  }

  private void add(Tracked tracked, DocumentId document) {
    local.rows().entry(document).ifPresent(entry -> tracked.put(document, entry.lastChange()));
  }

  Set<DocumentId> in(ScopeId scope) {
    Tracked tracked = scopes.get(scope);
    if (tracked == null) {
      return Set.of();
    }
    stored
        .sentUpTo(scope)
        .ifPresent(sent -> tracked.edits.values().removeIf(sequence -> sequence <= sent));
    return tracked.edits.keySet();
  }

  @Override
  public void changed(CommitEvent change) {
    Tracked tracked = scopes.get(change.scope());
    if (tracked != null && change.isRemoval()) {
      change.documents().forEach(tracked.edits::remove);
    } else if (tracked != null
        && change.cause() == ChangeCause.COMMITTED
        && change.from().isEmpty()) {
      add(tracked, change.document());
      inquiries.confirmSoon(change.scope());
    }
  }

  @Override
  public void peerAcknowledged(PeerId peer, DocumentId document, long blocks) {
    if (!scopes.isEmpty()) {
      local
          .rows()
          .entry(document)
          .filter(entry -> entry.blockCount() <= blocks)
          .map(entry -> scopes.get(entry.name().scope()))
          .filter(tracked -> tracked.edits.size() < DOCUMENTS_MAX)
          .ifPresent(tracked -> tracked.edits.remove(document));
    }
  }

  @Override
  public void scopeLeft(ScopeId scope) {
    scopes.remove(scope);
  }

  @Override
  public void agreementWithdrawn(ScopeId scope) {
    Optional.ofNullable(scopes.get(scope)).ifPresent(tracked -> tracked.isOutdated = true);
  }
}
