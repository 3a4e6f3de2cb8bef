package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes documents visible that no longer wait for the rest of a transaction. The {@link
 * TransactionGate} decides which documents wait. Must be used only on the engine thread.
 */
public final class TransactionReleaser implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionReleaser.class);
  private static final Duration EXPIRY_CHECK_INTERVAL = Duration.ofHours(1);

  private final LocalStore local;
  private final TransactionGate gate;
  private final CommitPipeline pipeline;
  private final DerivedRows derived;
  private final ChangePublisher publisher;
  private final SplitPartMonitor splits;
  private final JobRunner.Handle expiryCheck;
  private final JobRunner.Handle dependentsCheck;

  /** Releases the documents whose transaction has lost or gained effect. */
  private final JobRunner.Handle rightsCheck;

  public TransactionReleaser(
      LocalStore local,
      TransactionGate gate,
      CommitPipeline pipeline,
      DerivedRows derived,
      ChangePublisher publisher,
      SplitPartMonitor splits,
      JobRunner jobs) {
    this.local = local;
    this.gate = gate;
    this.pipeline = pipeline;
    this.derived = derived;
    this.publisher = publisher;
    this.splits = splits;
    this.rightsCheck =
        jobs.register(
            JobRunner.Policy.CONTINUOUS,
            () -> {
              gate.invalidate();
              releaseExpired();
              return false;
            });
    BackgroundJob check =
        () -> {
          releaseExpired();
          return false;
        };
    this.expiryCheck = jobs.register(JobRunner.Policy.CONTINUOUS, check);
    this.dependentsCheck = jobs.register(JobRunner.Policy.CONTINUOUS, check);
  }

  /** Shows the latest states of documents that a subscriber writes outside its subscriptions. */
  public void releaseUnsubscribed(List<DocumentId> documents) {
    if (documents.stream().anyMatch(gate::hidesBlocksOf)) {
      commit(() -> gate.planRelease(documents, true, Optional.empty()));
    }
  }

  /**
   * Shows the latest state of a document whose visible version an author cannot continue: the
   * document is hidden, or the author's evicted blocks have returned and wait.
   */
  void releaseIfEvicted(DocumentId document, AuthorId author) {
    if (local.hidden().contains(document) || gate.hidesLastBlockOf(document, author)) {
      // Other documents may have unwritten local blocks now, so they follow in a later task.
      dependentsCheck.start();
      commit(() -> gate.planRelease(List.of(document), false, Optional.of(author)));
    }
  }

  /** Shows hidden documents. The gate decides about a waiting document when its wait ends. */
  public void reveal(List<DocumentId> documents) {
    releaseUnsubscribed(documents.stream().filter(one -> !gate.contains(one)).toList());
  }

  /** Waits for other parts instead of parts that this device will not receive. */
  public void replaceMissingParts(
      Map<TransactionMarker.Dependency, List<TransactionMarker.Part>> replacements) {
    commit(() -> gate.planReplacement(replacements));
  }

  /**
   * Releases documents that have waited too long, or that wait for an erased document or a left
   * scope.
   */
  public void releaseExpired() {
    if (!gate.isEmpty()) {
      try {
        commit(gate::planExpiry);
      } catch (StoreException e) {
        LOG.warn("documents continue to wait for their transactions: {}", e.getMessage());
        expiryCheck.startAfter(EXPIRY_CHECK_INTERVAL);
      }
    }
  }

  /** Stops waiting for the missing parts that documents refer to. */
  public void abandonMissingParts(List<DocumentId> documents) {
    commit(() -> gate.planAbandonment(documents));
  }

  @Override
  public void changed(CommitEvent change) {
    if (change.isRemoval()) {
      releaseExpired();
    } else if (change.cause() == ChangeCause.REEVALUATED
        && (gate.contains(change.document()) || gate.isReferenced(change.document()))) {
      rightsCheck.start();
    }
  }

  /**
   * Returns the writes for a change of the gate. The write batches contain the rows of their own
   * documents.
   */
  Batch toBatch(TransactionGate.Change change, List<WriteBatch> writeBatches) {
    if (change.released().isEmpty()) {
      return Batch.ofStates(change.records());
    }
    Set<DocumentId> others = new LinkedHashSet<>(change.released().keySet());
    writeBatches.forEach(
        writeBatch -> writeBatch.documentWrites().keySet().forEach(others::remove));
    List<DocumentName> names = others.stream().flatMap(id -> local.name(id).stream()).toList();
    List<IndexRow> rows = new ChangeLog(local.store().indexes()).listAgain(others);
    Batch own = new Batch(List.of(), List.of(), rows, change.records());
    return Batch.of(List.of(own, derived.forVisibilityChange(List.of(), names)));
  }

  /** Publishes the released documents after the batch has become durable. */
  void publish(TransactionGate.Change change) {
    gate.onWritten();
    change
        .revealed()
        .forEach(
            id ->
                publisher
                    .events()
                    .notifyDocumentRemovalListeners(listener -> listener.hiddenChanged(id)));
    change
        .released()
        .forEach(
            (id, former) -> local.name(id).ifPresent(name -> publisher.afterRelease(name, former)));
    splits.onReleased(change.incomplete());
    if (!gate.isEmpty()) {
      expiryCheck.startAfter(EXPIRY_CHECK_INTERVAL);
    }
  }

  /** Publishes a change whose write failed, if the change reached the store. */
  void recover(TransactionGate.Change change) {
    publish(gate.recover(change) ? change : TransactionGate.Change.NONE);
  }

  private void commit(Supplier<TransactionGate.Change> plan) {
    try {
      pipeline.commit(new Release(plan));
    } catch (RuntimeException e) {
      gate.onFailed();
      throw e;
    }
  }

  private final class Release implements PendingCommit {
    private final Supplier<TransactionGate.Change> plan;
    private TransactionGate.Change change = TransactionGate.Change.NONE;

    Release(Supplier<TransactionGate.Change> plan) {
      this.plan = plan;
    }

    @Override
    public Batch toBatch() {
      change = plan.get();
      return TransactionReleaser.this.toBatch(change, List.of());
    }

    @Override
    public void publish() {
      TransactionReleaser.this.publish(change);
    }

    @Override
    public void recover() {
      TransactionReleaser.this.recover(change);
    }
  }
}
