package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.store.BlockReplacement;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.Heights;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Replaces blocks with their stubs or their originals, changes the states of purge records and
 * deletes records, in one atomic batch. The caller must commit in the task that began the commit.
 * Must be used only on the engine thread.
 */
public final class PurgeCommit {
  private final LocalStore local;
  private final CommitPipeline pipeline;
  private final DerivedRows derived;
  private final ChangePublisher publisher;
  private final DocumentRemoval removal;
  private final Map<DocumentName, BlockReplacement> replacements = new LinkedHashMap<>();

  /** The documents to merge again. */
  private final Set<DocumentName> reevaluated = new LinkedHashSet<>();

  private long bytesRead;

  PurgeCommit(
      LocalStore local,
      CommitPipeline pipeline,
      DerivedRows derived,
      ChangePublisher publisher,
      DocumentRemoval removal) {
    this.local = local;
    this.pipeline = pipeline;
    this.derived = derived;
    this.publisher = publisher;
    this.removal = removal;
  }

  /** Returns the part of the commit that deletes records and writes rows. */
  public DocumentRemoval removal() {
    return removal;
  }

  /**
   * Replaces the next blocks of a document, as {@link BlockReplacement#of} describes. A commit may
   * contain one replacement for each document.
   */
  public BlockReplacement replace(
      DocumentName name, Heights heights, long from, UnaryOperator<SignedBlock> replace) {
    BlockReplacement replacement =
        BlockReplacement.of(local, name.documentId(), heights, from, replace);
    bytesRead += replacement.bytesRead();
    if (!replacement.after().isEmpty()) {
      publisher.retainState(name);
      replacements.put(name, replacement);
      // The counters tell the remote storages to delete originals, or to be checked for missing
      // originals.
      removal.updateRemovals(
          name.scope(),
          replacement.after().get(0).isStub()
              ? Tombstones.Removals::withErasure
              : Tombstones.Removals::withDiscard);
    }
    return replacement;
  }

  /** Returns the size of the blocks that the replacements have read, in bytes. */
  public long bytesRead() {
    return bytesRead;
  }

  /** Merges a stored document again after the commit, and updates its views and subscribers. */
  public void reevaluate(DocumentName name) {
    publisher.retainState(name);
    reevaluated.add(name);
  }

  /**
   * Writes the batch, and notifies subscribers and listeners.
   *
   * @throws StoreException if the store fails
   */
  public void commit() {
    if (removal.isEmpty() && reevaluated.isEmpty()) {
      return;
    }
    replacements
        .keySet()
        .forEach(
            name ->
                publisher
                    .events()
                    .notifyBlockReplacementListeners(
                        listener -> listener.beforeBlocksReplaced(name.documentId())));
    try {
      pipeline.commit(new Pending(removal.toCommit(false)));
    } catch (RuntimeException e) {
      invalidatePacks();
      throw e;
    }
  }

  private void invalidatePacks() {
    replacements.keySet().forEach(name -> local.rows().packs().invalidate(name.documentId()));
  }

  private final class Pending implements PendingCommit {
    private final PendingCommit removalCommit;
    private long commitNumber;

    Pending(PendingCommit removalCommit) {
      this.removalCommit = removalCommit;
    }

    @Override
    public Batch toBatch() {
      commitNumber = CommitSequence.read(local.store().indexes()).next().current();
      List<DocumentId> ids = reevaluated.stream().map(DocumentName::documentId).toList();
      List<IndexRow> rows = new ArrayList<>(new ChangeLog(local.store().indexes()).listAgain(ids));
      ids.forEach(id -> rows.addAll(derived.stateDeletions(id)));
      rows.addAll(derived.closedViewDeletions(reevaluated));
      List<Batch> parts =
          new ArrayList<>(
              List.of(new Batch(List.of(), List.of(), rows, List.of()), removalCommit.toBatch()));
      replacements
          .values()
          .forEach(replacement -> parts.add(replacement.toBatch(local.rows().unpacked())));
      return Batch.of(parts);
    }

    @Override
    public void publish() {
      replacements.values().forEach(replacement -> replacement.onWritten(local.rows().packs()));
      notifyListeners();
    }

    @Override
    public void recover() {
      invalidatePacks();
      if (CommitSequence.read(local.store().indexes()).current() >= commitNumber) {
        notifyListeners();
      }
    }

    /** The first event makes a view read all changed documents, so all are evicted first. */
    private void notifyListeners() {
      reevaluated.forEach(publisher::afterPurge);
      removalCommit.publish();
      replacements.forEach(
          (name, one) ->
              publisher
                  .events()
                  .notifyBlockReplacementListeners(
                      listener ->
                          listener.blocksReplaced(name.scope(), one.before(), one.after())));
      reevaluated.forEach(
          name ->
              publisher.notifyListeners(
                  CommitEvent.of(
                      ChangeCause.REEVALUATED, name.scope(), List.of(name.documentId()))));
    }
  }
}
