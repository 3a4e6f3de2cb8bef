package dev.pleach.replica.internal.kernel.pack;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import dev.pleach.port.Ticker;
import dev.pleach.replica.internal.kernel.checkpoint.CheckpointTable;
import dev.pleach.replica.internal.kernel.commit.CachedDocument;
import dev.pleach.replica.internal.kernel.commit.CheckpointBuilder;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.event.BlockReplacementListener;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Packs the blocks of documents some seconds after they were written, and advances their
 * checkpoints. The work runs one step per time slice. On close, the remaining work is done as far
 * as time allows. Must be used only on the engine thread.
 */
public final class HistoryCompactor implements BlockReplacementListener, CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryCompactor.class);

  /** The maximum time that closing spends on packing, in addition to finishing the last pack. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

  private final JobRunner.Handle packing;
  private final Ticker ticker;
  private final LocalStore local;
  private final Scopes scopes;
  private final DocumentCache documents;

  private final Packer packer;

  private final CheckpointBuilder checkpoints;
  private final Duration idleDelay;

  /** The documents with a long history that wait for the next round. */
  private final Set<DocumentId> changed = new LinkedHashSet<>();

  /** The documents whose blocks are being packed. */
  private final Set<DocumentId> queue = new LinkedHashSet<>();

  /** The packed documents whose checkpoints are being advanced. */
  private final Set<DocumentId> checkpointQueue = new LinkedHashSet<>();

  private boolean isPacking;

  public HistoryCompactor(
      EngineExecutor executor,
      JobRunner jobs,
      Ticker ticker,
      LocalStore local,
      Scopes scopes,
      DocumentCache documents,
      CheckpointBuilder checkpoints) {
    this.checkpoints = checkpoints;
    this.idleDelay = local.thresholds().compactionDelay();
    this.packing = jobs.register(JobRunner.Policy.CONTINUOUS, this::packStep);
    this.ticker = ticker;
    this.local = local;
    this.scopes = scopes;
    this.documents = documents;

    this.packer =
        new Packer(local.store(), local.rows(), executor, local.thresholds().packBlocksMin());
  }

  @Override
  public void changed(CommitEvent change) {
    boolean mayBeLong = false;
    for (SignedBlock signed : change.added()) {
      mayBeLong = mayBeLong || packer.mayBeEnough(signed.block());
    }
    // Nearly all documents are short and cost nothing here. An archive may contain documents that
    // cannot be read yet.
    if (mayBeLong && scopes.find(change.scope()).isPresent()) {
      markChanged(change.document());
    }
  }

  @Override
  public void beforeBlocksReplaced(DocumentId document) {
    packer.restart(document);
  }

  /** Stubs of unpacked blocks take five times as much space as packed ones. */
  @Override
  public void blocksReplaced(ScopeId scope, List<Block> before, List<Block> after) {
    if (after.stream().anyMatch(packer::mayBeEnough)) {
      markChanged(after.get(0).document());
    }
  }

  private void markChanged(DocumentId document) {
    changed.add(document);
    packing.startAfter(idleDelay);
  }

  /** Packs the documents that had changed when the round began, and then plans the next round. */
  private boolean packStep() {
    if (!isPacking) {
      queue.addAll(changed);
      changed.clear();
    }
    isPacking = workNext();
    if (!isPacking && !changed.isEmpty()) {
      packing.startAfter(idleDelay);
    }
    return isPacking;
  }

  /**
   * Performs the next step of packing, or else of a checkpoint. Returns false if nothing is left to
   * do.
   */
  private boolean workNext() {
    if (queue.isEmpty()) {
      checkpointQueue.stream()
          .findFirst()
          .filter(document -> !attempt(document, checkpoints::advance))
          .ifPresent(checkpointQueue::remove);
    } else {
      packNext();
    }
    return !queue.isEmpty() || !checkpointQueue.isEmpty();
  }

  /**
   * Performs one packing step now, so that a caller can have a document packed without the usual
   * delay. Documents that were queued earlier are packed first.
   *
   * @return false once the document is packed, or packing the document has failed
   */
  public boolean packNow(DocumentId document) {
    queue.add(document);
    packNext();
    return queue.contains(document);
  }

  /** Performs the next packing step. Returns false if nothing is left to do. */
  private boolean packNext() {
    Optional<DocumentId> next = queue.stream().findFirst();
    next.filter(document -> !attempt(document, packer::packNext)).ifPresent(this::onPacked);
    return !queue.isEmpty();
  }

  /**
   * Performs one step for a document. Returns false if nothing is left to do or the step failed.
   */
  private boolean attempt(DocumentId document, Predicate<DocumentId> step) {
    try {
      return !local.corruption().isCorrupt(document) && step.test(document);
    } catch (CorruptDataException e) {
      local.corruption().reportSuspect(document, e);
    } catch (StoreException e) {
      LOG.debug("the compaction of {} is postponed", document, e);
    } catch (RuntimeException e) { // a bug must not affect other documents
      LOG.error("the blocks of {} cannot be compacted and are left unchanged", document, e);
    }
    return false;
  }

  private void onPacked(DocumentId document) {
    queue.remove(document);
    checkpointQueue.add(document);
  }

  /** Returns true if a document has enough blocks for a pack. */
  public boolean hasLongHistory(DocumentRows.Entry entry) {
    return entry.blockCount() >= local.thresholds().packBlocksMin();
  }

  /** Returns the state of a document. A missing or outdated checkpoint is built later. */
  public DocumentSnapshot read(DocumentRows.Entry entry) {
    DocumentId id = entry.name().documentId();
    boolean isLongLoad = hasLongHistory(entry) && !documents.contains(id);
    CachedDocument document = documents.openLatest(entry.name());
    if (isLongLoad && document.restoredEvents() < entry.blockCount()) {
      markChanged(id);
    }
    return document.snapshot();
  }

  /**
   * Returns the rows that delete the checkpoint of a document whose blocks change their effect. A
   * new checkpoint is built later.
   */
  public List<IndexRow> stateDeletions(DocumentId document) {
    List<IndexRow> rows = new CheckpointTable(local.store().indexes()).deleteAll(document);
    if (!rows.isEmpty()) {
      markChanged(document);
    }
    return rows;
  }

  /** Packs the remaining documents, as far as time allows. */
  public void close() {
    queue.addAll(changed);
    long end = ticker.nanos() + CLOSE_TIMEOUT.toNanos();
    while ((ticker.nanos() < end || packer.isBuilding()) && workNext()) {
      LOG.trace("packed while closing");
    }
  }
}
