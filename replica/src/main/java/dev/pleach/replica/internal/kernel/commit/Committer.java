package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.internal.Seen;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.kernel.access.RightsSnapshot;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PartialScopeRecord;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits new blocks, both of local edits and from peers. The blocks and their index updates are
 * written in one atomic batch, and then subscribers and peers are notified. If a step fails, the
 * documents are evicted from the cache, so that memory is never ahead of the store. Must be used
 * only on the engine thread.
 */
public final class Committer {
  private static final Logger LOG = LoggerFactory.getLogger(Committer.class);

  private final LocalStore local;
  private final Scopes scopes;
  private final StoredReplica replica;
  private final DocumentCache documents;
  private final LocalAuthor author;
  private final ForkTracker forks;
  private final TransactionGate gate;
  private final CommitPipeline pipeline;
  private final DerivedRows derived;
  private final ChangePublisher publisher;
  private final TransactionReleaser releaser;
  private final Reevaluator reevaluator;

  /** The write batches of the last commit, until all are published. */
  private List<WriteBatch> stored = List.of();

  public Committer(
      LocalStore local,
      Scopes scopes,
      StoredReplica replica,
      DocumentCache documents,
      LocalAuthor author,
      ForkTracker forks,
      TransactionGate gate,
      CommitPipeline pipeline,
      DerivedRows derived,
      ChangePublisher publisher,
      TransactionReleaser releaser,
      Reevaluator reevaluator) {
    this.local = local;
    this.scopes = scopes;
    this.replica = replica;
    this.documents = documents;
    this.author = author;
    this.forks = forks;
    this.gate = gate;
    this.pipeline = pipeline;
    this.derived = derived;
    this.publisher = publisher;
    this.releaser = releaser;
    this.reevaluator = reevaluator;
  }

  public WriteBatch newWriteBatch() {
    return new WriteBatch(local.store(), local.rows(), local.signatureBlocks(), local.corruption());
  }

  /** Begins a commit that removes documents from the store. */
  public DocumentRemoval newRemoval(DeletionPermit permit) {
    return new DocumentRemoval(local, replica, documents, pipeline, derived, publisher, permit);
  }

  /**
   * Begins a commit that applies purge records or restores originals.
   *
   * @throws StoreException if an earlier commit is in doubt, and the store accepts no writes yet
   */
  public PurgeCommit newPurgeCommit() {
    recoverInDoubtCommits();
    return new PurgeCommit(
        local, pipeline, derived, publisher, newRemoval(DeletionPermit.WithoutReceipt.ERASURE));
  }

  /**
   * Resolves in-doubt commits. A local request calls this method before it reads anything: an
   * in-doubt erasure changes the current name of a document, and recovery reloads cached documents.
   *
   * @throws StoreException if the store accepts no writes yet
   */
  public void recoverInDoubtCommits() {
    pipeline.recoverInDoubtCommits();
  }

  /** Resolves in-doubt commits, unless the store accepts no writes yet. */
  public void tryRecoverInDoubtCommits() {
    try {
      pipeline.recoverInDoubtCommits();
    } catch (StoreException e) {
      LOG.debug("a commit remains in doubt: {}", e.getMessage());
    }
  }

  /**
   * Runs several writes. If the store fails, the rollback is repeated until it succeeds, and no
   * document changes before then. A restart cancels the rollback.
   */
  public void runWithRollback(Runnable writes, Runnable rollback) {
    pipeline.runWithRollback(writes, rollback);
  }

  /**
   * Writes state records. A failed write may have reached the store, so the rollback then runs as
   * in {@link #runWithRollback}. Other state records may be written first, so the rollback must
   * store the state that is in memory at that time.
   */
  public void commitRecords(List<StateRecord> records, Runnable rollback) {
    try {
      local.store().commit(Batch.ofStates(records));
    } catch (StoreException e) {
      pipeline.recoverLater(rollback);
      throw e;
    }
  }

  DerivedRows derivedRows() {
    return derived;
  }

  boolean hasInvisibleParents(Block block) {
    return gate.hidesParentsOf(block);
  }

  /** Removes documents from the views, and keeps their blocks. */
  public void hide(List<DocumentName> names) {
    pipeline.commit(new HidingCommit(local.hidden(), documents, derived, publisher, names));
  }

  /** Checks that a document can be edited, and that the edit will not fork the local chain. */
  void prepareEdit(DocumentId document) {
    local.blocks().requireAppendable(document);
    releaser.releaseIfEvicted(document, author.id());
  }

  /**
   * Runs {@link #prepare}, {@link #write}, {@link #publish} and {@link #trim} for one write batch.
   *
   * @param from the sender of the blocks; empty if this replica wrote them
   * @throws StoreException if the store fails; nothing is published then
   */
  public void commit(WriteBatch writeBatch, Optional<PeerId> from) {
    try {
      prepare(writeBatch);
      write(List.of(writeBatch), from);
      publish(writeBatch, from);
    } finally {
      trim();
    }
  }

  /** Completes a write batch, and records the current states of its watched documents. */
  public void prepare(WriteBatch writeBatch) {
    evictOnFailure(
        List.of(writeBatch),
        () -> {
          if (!writeBatch.isEmpty()) {
            // Subscribers must know an in-doubt commit before its result becomes the earlier state.
            recoverInDoubtCommits();
          }
          writeBatch.addSignatureBlocks();
          writeBatch.documentWrites().forEach(this::recordFormerRights);
          writeBatch.documentWrites().forEach(publisher::beforeNewBlocks);
        });
  }

  /** A commit applies the current rights, which must reach the other parts of a transaction too. */
  private void recordFormerRights(DocumentId id, WriteBatch.DocumentWrite write) {
    ScopeId scope = write.name().scope();
    ScopeAccess access = scopes.access(scope);
    if (!write.isNew() && access.transition().isPresent()) {
      RightsSnapshot former = access.transition().orElseThrow().publishedRights(id);
      RightsSnapshot now = access.rights().orElseThrow();
      if (local.rows().tips(id).stream().anyMatch(tip -> former.mayDiffer(now, scope, tip))) {
        write.formerRights = Optional.of(former);
      }
    }
  }

  /**
   * Writes prepared write batches in one atomic commit. A document must not appear in two of the
   * batches.
   */
  public void write(List<WriteBatch> writeBatches, Optional<PeerId> from) {
    List<WriteBatch> nonEmpty =
        writeBatches.stream().filter(writeBatch -> !writeBatch.isEmpty()).toList();
    if (!nonEmpty.isEmpty()) {
      evictOnFailure(nonEmpty, new BlockCommit(nonEmpty, from)::commit);
    }
  }

  /**
   * Merges the blocks of a stored write batch, and notifies subscribers and listeners. This step is
   * separate from {@link #write}, so that one document's failure does not affect the other batches.
   */
  public void publish(WriteBatch writeBatch, Optional<PeerId> from) {
    if (writeBatch.isEmpty()) {
      return;
    }
    evictOnFailure(
        List.of(writeBatch),
        () -> {
          forks.recordForks(writeBatch.forks());
          writeBatch
              .documentWrites()
              .forEach(
                  (id, write) -> {
                    publish(id, write, from);
                    documents.trimBytes();
                  });
        });
  }

  @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
  private void publish(DocumentId id, WriteBatch.DocumentWrite write, Optional<PeerId> from) {
    publisher.afterNewBlocks(id, write, from.isEmpty());
    if (from.isPresent()) {
      author.onBlocksReceived(write.blocks(), () -> mayBeEvicted(write.name()));
    }
    ScopeAccess access = scopes.access(write.name().scope());
    write.formerRights.ifPresent(former -> reevaluate(id, from, block -> wasListed(former, block)));
    Optional<DocumentId> affected =
        access == ScopeAccess.PUBLIC ? Optional.empty() : reauthorizedBy(write, access);
    if (affected.isPresent()) {
      access.onReauthorized(affected.get());
      Set<Cid> added = write.blocks().stream().map(Block::cid).collect(Collectors.toSet());
      reevaluate(
          affected.get(),
          from,
          block -> {
            Seen listed = access.visibleWrites(block.author());
            return listed.isAll() || (listed.names(block.cid()) && !added.contains(block.cid()));
          });
    }
    notifyListeners(id, write, from);
  }

  private boolean wasListed(RightsSnapshot former, Block block) {
    ScopeId scope = local.name(block.document()).orElseThrow().scope();
    return former.counting(block.author(), scope).names(block.cid());
  }

  private void reevaluate(DocumentId id, Optional<PeerId> from, Predicate<Block> wasListed) {
    try {
      notifySubscribersOfWholeCommit(from);
      reevaluator.reevaluate(List.of(id), new HashSet<>(), wasListed);
    } catch (StoreException e) { // The blocks are durable, so listeners must still be notified.
      LOG.warn("the reevaluation of document {} has failed: {}", id, e.getMessage());
    }
  }

  /**
   * Shrinks the document cache to its limits. Call this method after all write batches are
   * published.
   */
  public void trim() {
    stored = List.of();
    documents.trim();
  }

  /**
   * A reevaluation may concern any document of the commit, so its events must follow all events of
   * the commit.
   */
  private void notifySubscribersOfWholeCommit(Optional<PeerId> from) {
    List<WriteBatch> writeBatches = stored;
    stored = List.of();
    for (WriteBatch writeBatch : writeBatches) {
      writeBatch
          .documentWrites()
          .forEach(
              (id, write) -> {
                if (write.stateBefore().isPresent() || write.isStateBeforeDropped()) {
                  publisher.afterNewBlocks(id, write, from.isEmpty());
                  documents.trimBytes();
                }
              });
    }
  }

  /** Returns the document in which new blocks may give earlier blocks effect. */
  private Optional<DocumentId> reauthorizedBy(WriteBatch.DocumentWrite write, ScopeAccess access) {
    if (write.blocks().stream().anyMatch(access::authorizesEarlierBlocks)) {
      return Optional.of(write.name().documentId());
    }
    // A further purge record may list stubs that only revoked records have listed so far.
    return local
        .purges()
        .read(write.name())
        .map(PurgeRecord::target)
        .filter(target -> local.name(target).isPresent())
        .filter(
            target ->
                local.purges().entries(new PurgeIndex.Target(write.name().scope(), target)).stream()
                    .anyMatch(entry -> entry.state() == PurgeIndex.State.REVOKED));
  }

  private boolean mayBeEvicted(DocumentName name) {
    return PartialScopeRecord.exists(local.store(), name.scope())
        || local.evictedWrites().find(name.scope(), name.documentId()).isPresent();
  }

  private void notifyListeners(
      DocumentId id, WriteBatch.DocumentWrite write, Optional<PeerId> from) {
    publisher.notifyListeners(
        new CommitEvent(
            ChangeCause.COMMITTED,
            write.name().scope(),
            List.of(id),
            List.copyOf(write.added()),
            write.readableBlocks(),
            from));
  }

  private void evictOnFailure(List<WriteBatch> writeBatches, Runnable step) {
    boolean isDone = false;
    try {
      step.run();
      isDone = true;
    } finally {
      if (!isDone) {
        gate.onFailed();
        writeBatches.forEach(
            writeBatch -> writeBatch.documentWrites().keySet().forEach(documents::evict));
      }
    }
  }

  private final class BlockCommit implements PendingCommit {
    private final List<WriteBatch> writeBatches;
    private final Optional<PeerId> from;
    private TransactionGate.Change gateChange = TransactionGate.Change.NONE;

    /** The stored writes that recovery has not published yet. Recovery may be interrupted. */
    private final Deque<WriteBatch.DocumentWrite> unpublished = new ArrayDeque<>();

    private boolean isResolved;

    BlockCommit(List<WriteBatch> writeBatches, Optional<PeerId> from) {
      this.writeBatches = writeBatches;
      this.from = from;
    }

    void commit() {
      try {
        pipeline.commit(this);
      } catch (RuntimeException e) {
        writeBatches.forEach(WriteBatch::onWriteFailed);
        throw e;
      }
    }

    @Override
    public Batch toBatch() {
      if (from.isPresent()) {
        decryptBlocks();
      }
      writeBatches.forEach(
          writeBatch -> writeBatch.documentWrites().forEach(publisher::beforeWrite));
      writeBatches.forEach(writeBatch -> writeBatch.packLongRuns(local));
      replica.drainUnwritten().forEach(writeBatches.get(0)::put);
      author.unwrittenRecord().ifPresent(writeBatches.get(0)::put);
      CommitSequence sequence = CommitSequence.read(local.store().indexes()).next();
      List<Batch> parts = new ArrayList<>();
      parts.add(WriteBatch.toBatch(writeBatches, sequence));
      gateChange = gate.plan(writeBatches, from);
      writeBatches.forEach(
          writeBatch ->
              writeBatch
                  .documentWrites()
                  .forEach((id, write) -> publisher.recordStateAfter(id, write, gateChange)));
      parts.addAll(derived.forNewBlocks(writeBatches, this::changesVisibleState, from.isPresent()));
      if (!gateChange.records().isEmpty()) {
        parts.add(releaser.toBatch(gateChange, writeBatches));
      }
      if (from.isEmpty()) {
        attachmentRows().ifPresent(parts::add);
      }
      return Batch.of(parts);
    }

    private void decryptBlocks() {
      for (WriteBatch writeBatch : writeBatches) {
        for (WriteBatch.DocumentWrite write : writeBatch.documentWrites().values()) {
          write.decrypt(scopes.access(write.name().scope()));
        }
      }
    }

    @SuppressWarnings("ReferenceEquality") // PUBLIC is a singleton.
    private Optional<Batch> attachmentRows() {
      List<IndexRow> rows = new ArrayList<>();
      for (WriteBatch writeBatch : writeBatches) {
        for (WriteBatch.DocumentWrite write : writeBatch.documentWrites().values()) {
          if (scopes.access(write.name().scope()) != ScopeAccess.PUBLIC) {
            replica
                .events()
                .notifyAttachmentListeners(
                    listener ->
                        listener.beforePrivateWrite(
                            write.name(), write.readableBlocks(), rows::add));
          }
        }
      }
      return rows.isEmpty()
          ? Optional.empty()
          : Optional.of(new Batch(List.of(), List.of(), rows, List.of()));
    }

    private boolean changesVisibleState(DocumentId id) {
      return !local.corruption().isCorrupt(id)
          && !local.hidden().contains(id)
          && (from.isEmpty() || !gate.contains(id) || gateChange.released().containsKey(id));
    }

    /** Peers compare the scope summaries, so the summaries are updated before any notification. */
    @Override
    public void publish() {
      stored = writeBatches;
      writeBatches.forEach(WriteBatch::onWritten);
      author.onRecordWritten();
      writeBatches.forEach(writeBatch -> writeBatch.documentWrites().forEach(this::updateSummary));
      replica.onBatchRecorded();
      releaser.publish(gateChange);
    }

    @Override
    public void recover() {
      if (!isResolved) {
        resolve();
      }
      replica.onBatchRecorded();
      releaser.recover(gateChange);
      gateChange = TransactionGate.Change.NONE;
      while (!unpublished.isEmpty()) {
        publishRecovered(unpublished.element());
        unpublished.remove();
      }
      stored = List.of();
    }

    /** Finds out whether the batch was stored, and updates the state in memory accordingly. */
    private void resolve() {
      List<WriteBatch.DocumentWrite> writes =
          writeBatches.stream().flatMap(batch -> batch.documentWrites().values().stream()).toList();
      boolean isStored =
          writes.stream()
              .allMatch(write -> local.heads(write.name().documentId()).equals(write.heads()));
      isResolved = true;
      if (isStored) {
        stored = writeBatches;
        unpublished.addAll(writes);
        for (WriteBatch writeBatch : writeBatches) {
          writeBatch.documentWrites().keySet().forEach(documents::evict);
          writeBatch.documentWrites().forEach(this::updateSummary);
          forks.recordForks(writeBatch.forks());
        }
      }
    }

    /** Throws only if a retry may succeed, because all later commits wait for the recovery. */
    private void publishRecovered(WriteBatch.DocumentWrite write) {
      DocumentId id = write.name().documentId();
      try {
        publisher.beforeRecoveredBlocks(id, write);
        Committer.this.publish(id, write, from);
        documents.trimBytes();
      } catch (RuntimeException e) {
        documents.evict(id);
        if (e instanceof StoreException && !(e instanceof CorruptDataException)) {
          throw e;
        }
        LOG.error("the recovered commit of document {} cannot be published", id, e);
      }
    }

    private void updateSummary(DocumentId id, WriteBatch.DocumentWrite write) {
      replica.onHeadsChanged(write.name().scope(), id, write.headsBefore(), write.heads());
    }
  }
}
