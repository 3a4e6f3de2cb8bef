package dev.pleach.replica.internal.commit;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerId;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.StoreTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Commits new blocks, both of local edits and from peers. The blocks and their index updates are
 * written in one atomic batch, and then subscribers and peers are notified. If a step fails, the
 * documents are evicted from the cache, so that memory is never ahead of the store. Must be used
 * only on the engine thread.
 */
public final class Committer {
  private final LocalStore local;
  private final Scopes scopes;
  private final StoredReplica replica;
  private final HotDocuments documents;
  private final OwnAuthor author;
  private final Forks forks;
  private final Holds gate;
  private final CommitPipeline pipeline;
  private final DerivedRows derived;
  private final ChangePublisher publisher;
  private final TransactionReleaser releaser;
  private final Reevaluator reevaluator;

  public Committer(
      LocalStore local,
      Scopes scopes,
      StoredReplica replica,
      HotDocuments documents,
      OwnAuthor author,
      Forks forks,
      Holds gate,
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

  public WriteUnit newUnit() {
    return new WriteUnit(local.store(), local.rows(), local.vouchers(), local.damage());
  }

  /**
   * Begins a commit that removes documents from the store.
   *
   * @param cause {@link ChangeCause#ERASED} or {@link ChangeCause#DISCARDED}
   */
  public Removal newRemoval(ChangeCause cause) {
    return new Removal(local, replica, documents, pipeline, derived, publisher, cause);
  }

  /**
   * Resolves in-doubt commits. A local request calls this method before it reads anything: an
   * in-doubt erasure changes the current name of a document, and recovery reloads cached documents.
   *
   * @throws StoreException if the store accepts no writes yet
   */
  void recoverInDoubtCommits() {
    pipeline.recoverInDoubtCommits();
  }

  /** Makes all stored blocks of a document visible before a local edit. */
  void prepareEdit(DocumentId document) {
    releaser.releaseForEdit(document);
  }

  /**
   * Runs {@link #prepare}, {@link #write}, {@link #publish} and {@link #trim} for one write batch.
   *
   * @param from the sender of the blocks; empty if this replica wrote them
   * @throws StoreException if the store fails; nothing is published then
   */
  public void commit(WriteUnit unit, Optional<PeerId> from) {
    try {
      prepare(unit);
      write(List.of(unit), from);
      publish(unit, from);
    } finally {
      trim();
    }
  }

  /** Completes a write batch, and records the current states of its watched documents. */
  public void prepare(WriteUnit unit) {
    evictOnFailure(
        List.of(unit),
        () -> {
          unit.keepVouchers();
          unit.drafts().forEach(publisher::beforeNewBlocks);
        });
  }

  /**
   * Writes prepared write batches in one atomic commit. A document must not appear in two of the
   * batches.
   */
  public void write(List<WriteUnit> units, Optional<PeerId> from) {
    List<WriteUnit> nonEmpty = units.stream().filter(unit -> !unit.isEmpty()).toList();
    if (!nonEmpty.isEmpty()) {
      evictOnFailure(nonEmpty, () -> pipeline.commit(new BlockCommit(nonEmpty, from)));
    }
  }

  /**
   * Merges the blocks of a stored write batch, and notifies subscribers and listeners. This step is
   * separate from {@link #write}, so that one document's failure does not affect the other batches.
   */
  public void publish(WriteUnit unit, Optional<PeerId> from) {
    if (unit.isEmpty()) {
      return;
    }
    evictOnFailure(
        List.of(unit),
        () -> {
          forks.found(unit.forks());
          unit.drafts()
              .forEach(
                  (id, draft) -> {
                    publish(id, draft, from);
                    documents.trimBytes();
                  });
        });
  }

  private void publish(DocumentId id, WriteUnit.Draft draft, Optional<PeerId> from) {
    publisher.afterNewBlocks(id, draft, from.isEmpty());
    if (from.isPresent()) {
      author.received(draft.blocks());
    }
    ScopeAccess access = scopes.access(draft.name().scope());
    if (access != ScopeAccess.PUBLIC
        && draft.blocks().stream().anyMatch(access::authorizesEarlierBlocks)) {
      reevaluator.reevaluate(List.of(id));
    }
    notifyListeners(id, draft, from);
  }

  /**
   * Shrinks the document cache to its limits. Call this method after all write batches are
   * published.
   */
  public void trim() {
    documents.trim();
  }

  private void notifyListeners(DocumentId id, WriteUnit.Draft draft, Optional<PeerId> from) {
    publisher.notifyListeners(
        new ChangeEvent(
            ChangeCause.COMMITTED,
            draft.name().scope(),
            List.of(id),
            List.copyOf(draft.added()),
            from));
  }

  private void evictOnFailure(List<WriteUnit> units, Runnable step) {
    boolean isDone = false;
    try {
      step.run();
      isDone = true;
    } finally {
      if (!isDone) {
        gate.failed();
        units.forEach(unit -> unit.drafts().keySet().forEach(documents::evict));
      }
    }
  }

  private final class BlockCommit implements PendingCommit {
    private final List<WriteUnit> units;
    private final Optional<PeerId> from;
    private Holds.Change gateChange = Holds.Change.NONE;

    /** The documents that an interrupted recovery has already published. */
    private final Set<DocumentId> recovered = new HashSet<>();

    BlockCommit(List<WriteUnit> units, Optional<PeerId> from) {
      this.units = units;
      this.from = from;
    }

    @Override
    public Batch toBatch() {
      replica.takeUnwritten().forEach(units.get(0)::put);
      author.unwritten().ifPresent(units.get(0)::put);
      StoreTime time = StoreTime.read(local.store().indexes()).next();
      List<Batch> parts = new ArrayList<>();
      units.forEach(unit -> parts.add(unit.toBatch(time)));
      gateChange = gate.plan(units, from);
      parts.addAll(
          derived.forNewBlocks(
              units, id -> !local.damage().isDamaged(id) && !gate.contains(id), from.isPresent()));
      if (!gateChange.records().isEmpty()) {
        parts.add(releaser.toBatch(gateChange, units));
      }
      return Batch.of(parts);
    }

    /** Peers compare the scope summaries, so the summaries are updated before any notification. */
    @Override
    public void publish() {
      author.written();
      units.forEach(unit -> unit.drafts().forEach(this::updateSummary));
      replica.allMoved();
      releaser.publish(gateChange);
    }

    @Override
    public void recover() {
      gate.failed();
      for (WriteUnit unit : units) {
        unit.drafts()
            .forEach(
                (id, draft) -> {
                  if (local.heads(id).equals(draft.heads()) && recovered.add(id)) {
                    updateSummary(id, draft);
                    notifyListeners(id, draft, Optional.empty());
                    publisher.reload(id);
                  }
                });
      }
      releaser.recover(gateChange);
      gateChange = Holds.Change.NONE;
    }

    private void updateSummary(DocumentId id, WriteUnit.Draft draft) {
      replica.moved(draft.name().scope(), id, draft.before(), draft.heads());
    }
  }
}
