package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Merges documents again after the set of their authorized or decryptable blocks has changed. Must
 * be used only on the engine thread.
 */
public final class Reevaluator {
  private final LocalStore local;
  private final DocumentCache documents;
  private final TransactionGate gate;
  private final CommitPipeline pipeline;
  private final DerivedRows derived;
  private final ChangePublisher publisher;

  public Reevaluator(
      LocalStore local,
      DocumentCache documents,
      TransactionGate gate,
      CommitPipeline pipeline,
      DerivedRows derived,
      ChangePublisher publisher) {
    this.local = local;
    this.documents = documents;
    this.gate = gate;
    this.pipeline = pipeline;
    this.derived = derived;
    this.publisher = publisher;
  }

  /** Enters the documents in the change log, deletes their checkpoints, and publishes them. */
  public void reevaluate(List<DocumentId> changed) {
    pipeline.commit(new Reevaluation(changed, _ -> Map.of()));
    documents.trim();
  }

  /**
   * Reevaluates documents after a change of write access or of keys. The documents of the
   * transactions that the change leaves incomplete begin to wait.
   *
   * @param wasListed tests whether a block and its earlier chain had effect before the change
   * @param checked the parts that earlier calls for the same change have checked; this call adds to
   *     the set
   */
  public void reevaluate(List<DocumentId> changed, Set<Cid> checked, Predicate<Block> wasListed) {
    Set<DocumentId> exposed = new LinkedHashSet<>();
    try {
      pipeline.commit(
          new Reevaluation(changed, all -> gate.planWaits(all, wasListed, checked, exposed)));
    } catch (RuntimeException e) {
      checked.clear(); // A retry must plan the waits again.
      throw e;
    }
    exposed.stream()
        .flatMap(id -> local.name(id).stream())
        .forEach(name -> SplitTransactions.report(publisher, name));
    documents.trim();
  }

  private final class Reevaluation implements PendingCommit {
    private final Set<DocumentId> changed;
    private final Function<Set<DocumentId>, Map<DocumentId, StateRecord>> planWaits;
    private Map<DocumentId, StateRecord> waits = Map.of();
    private final Map<DocumentName, Frontier> formerHeads = new LinkedHashMap<>();
    private long commitNumber;

    Reevaluation(
        List<DocumentId> changed,
        Function<Set<DocumentId>, Map<DocumentId, StateRecord>> planWaits) {
      this.changed = new LinkedHashSet<>(changed);
      this.planWaits = planWaits;
    }

    @Override
    public Batch toBatch() {
      waits = planWaits.apply(changed);
      changed.addAll(waits.keySet());
      changed.forEach(
          id -> local.name(id).ifPresent(name -> formerHeads.put(name, gate.visibleHeads(id))));
      commitNumber = CommitSequence.read(local.store().indexes()).next().current();
      List<IndexRow> rows =
          new ArrayList<>(new ChangeLog(local.store().indexes()).listAgain(changed));
      changed.forEach(document -> rows.addAll(derived.stateDeletions(document)));
      // A value may have been visible until now, so its retention period begins again.
      formerHeads.keySet().stream()
          .map(name -> new PurgeIndex.Target(name.scope(), name.documentId()))
          .forEach(target -> rows.addAll(local.arrivals().deletions(target)));
      return new Batch(List.of(), List.of(), rows, List.copyOf(waits.values()));
    }

    /** A view reads all changed documents, so all are reloaded first. */
    @Override
    public void publish() {
      if (!waits.isEmpty()) {
        gate.invalidate();
      }
      formerHeads.forEach(publisher::afterReevaluation);
      derived.refresh(formerHeads.keySet());
      for (DocumentName name : formerHeads.keySet()) {
        publisher.notifyListeners(
            CommitEvent.of(ChangeCause.REEVALUATED, name.scope(), List.of(name.documentId())));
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
