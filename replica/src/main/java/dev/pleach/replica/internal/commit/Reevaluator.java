package dev.pleach.replica.internal.commit;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.ChangeLog;
import dev.pleach.replica.internal.store.CommitSequence;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.PurgeIndex;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges documents again after the set of their authorized or decryptable blocks has changed. Must
 * be used only on the engine thread.
 */
public final class Reevaluator {
  private final LocalStore local;
  private final DocumentCache documents;
  private final CommitPipeline pipeline;
  private final DerivedRows derived;
  private final ChangePublisher publisher;

  public Reevaluator(
      LocalStore local,
      DocumentCache documents,
      CommitPipeline pipeline,
      DerivedRows derived,
      ChangePublisher publisher) {
    this.local = local;
    this.documents = documents;
    this.pipeline = pipeline;
    this.derived = derived;
    this.publisher = publisher;
  }

  /** Enters the documents in the change log, deletes their cached snapshots, and publishes them. */
  public void reevaluate(List<DocumentId> changed) {
    pipeline.commit(new Reevaluation(changed));
    documents.trim();
  }

  private final class Reevaluation implements PendingCommit {
    private final List<DocumentId> changed;
    private long commitNumber;

    Reevaluation(List<DocumentId> changed) {
      this.changed = changed;
    }

    @Override
    public Batch toBatch() {
      commitNumber = CommitSequence.read(local.store().indexes()).next().current();
      List<IndexRow> rows =
          new ArrayList<>(new ChangeLog(local.store().indexes()).listAgain(changed));
      changed.forEach(document -> rows.addAll(derived.snapshotDeletions(document)));
      // A value may have been visible until now, so its retention period begins again.
      changed.stream()
          .flatMap(document -> local.name(document).stream())
          .map(name -> new PurgeIndex.Target(name.scope(), name.documentId()))
          .forEach(target -> rows.addAll(local.arrivals().deletions(target)));
      return new Batch(List.of(), List.of(), rows, List.of());
    }

    /** The first event makes a view read all changed documents, so all are reloaded first. */
    @Override
    public void publish() {
      changed.forEach(publisher::reload);
      for (DocumentId document : changed) {
        local
            .name(document)
            .ifPresent(
                name ->
                    publisher.notifyListeners(
                        ChangeEvent.of(ChangeCause.REEVALUATED, name.scope(), List.of(document))));
      }
    }

    @Override
    public void recover() {
      if (CommitSequence.read(local.store().indexes()).current() >= commitNumber) {
        publish();
      }
    }
  }
}
