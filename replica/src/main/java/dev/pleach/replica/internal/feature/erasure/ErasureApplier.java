package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.commit.Committer;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.ScopeListener;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.ArrivalOrderReader;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the erasure lists of the joined scopes in small steps, so that other work can run between
 * the steps.
 *
 * <p>A state record named {@code obeyed/} and the id of the list's scope in hexadecimal contains
 * the ordinal (8 bytes) up to which the list's blocks have been applied. The record is written with
 * each step. All stored blocks of a list are therefore applied after the next start at the latest,
 * even if an earlier release or an archive import stored them.
 *
 * <p>Must be used only on the engine thread.
 */
public final class ErasureApplier implements CommitListener, ScopeListener {
  private static final Logger LOG = LoggerFactory.getLogger(ErasureApplier.class);
  private static final String APPLIED_PREFIX = StoreSchema.Records.APPLIED_ERASURES;

  /**
   * The number of blocks that one step reads. A step also ends after {@link #DOCUMENTS_PER_STEP}
   * documents.
   */
  private static final int BLOCKS_PER_STEP = 64;

  static final int DOCUMENTS_PER_STEP = 32;

  private final LocalStore local;
  private final Scopes scopes;
  private final Committer committer;
  private final LocalCommitQueue commits;
  private final Consumer<ScopeId> leave;
  private final UnseenEditFinder finder;
  private final LostEditsReporter lostEdits;
  private final GenerationHandler generations;
  private final ScopeDiscarder discarder;
  private final HiddenEdits hiddenEdits;

  /**
   * The scopes whose lists have unapplied blocks, each with the predicate that selects the
   * authorized blocks.
   */
  private final Map<ScopeId, Predicate<Block>> pendingLists = new LinkedHashMap<>();

  private final Set<ScopeId> scopesWithList = new HashSet<>();
  private final JobRunner.Handle job;

  /** True if the pending lists are known to contain an erasure of this device. */
  private boolean hasLocalErasure;

  /**
   * The scopes that the last batch erases, each with the scope of the erasure list. A store failure
   * can postpone their discards.
   */
  private final Map<ScopeId, ScopeMembership> scopesToDiscard = new LinkedHashMap<>();

  /**
   * Creates the applier and registers its background job.
   *
   * @param leave leaves a scope and drops its views
   * @param releaseQuota releases the size of a discarded document from the quota of a scope
   */
  public ErasureApplier(
      JobRunner jobs,
      LocalStore local,
      Scopes scopes,
      Committer committer,
      LocalCommitQueue commits,
      UnseenEditFinder finder,
      LocalEditRebaser rebaser,
      WallClock clock,
      ReplicaEvents events,
      GenerationHandler generations,
      Consumer<ScopeId> leave,
      BiConsumer<ScopeMembership, DocumentName> releaseQuota) {
    this.job = jobs.register(JobRunner.Policy.RETRYING, this::runStep);
    this.local = local;
    this.scopes = scopes;
    this.committer = committer;
    this.commits = commits;
    this.leave = leave;
    this.finder = finder;
    this.lostEdits = new LostEditsReporter(local, finder, clock);
    this.generations = generations;
    this.discarder = new ScopeDiscarder(local, committer, releaseQuota);
    this.hiddenEdits = new HiddenEdits(local, scopes, finder, rebaser, events);
  }

  /**
   * Returns the job that rebases the edits of a hidden scope.
   *
   * @param list the scope whose list contains the revoked erasure
   * @param targetOf returns the name in the restored scope for a hidden document and its history
   */
  public ScopeRebase newScopeRebase(
      ScopeId list,
      ScopeMembership hidden,
      ScopeId restored,
      BiFunction<DocumentId, List<Block>, Optional<DocumentName>> targetOf) {
    return new ScopeRebase(
        local,
        scopes,
        finder,
        hiddenEdits,
        hidden.scopeId(),
        restored,
        targetOf,
        new LaterErasures(local, scopes, this, list, hidden, restored));
  }

  /** Returns the listener that checks the documents of revoked erasures after each sync. */
  public RestoredDocumentChecker newChecker(
      JobRunner jobs, ReplicaEvents events, RestoredDocumentChecker.Source source) {
    return new RestoredDocumentChecker(
        jobs, local, scopes, events, finder, hiddenEdits, this, source);
  }

  public LostEditsReporter lostEditsReporter() {
    return lostEdits;
  }

  /** Returns the history generations that erasure entries wait for, sorted. */
  public List<DocumentId> awaitedGenerations() {
    return generations.awaitedGenerations();
  }

  /** Resumes the work that was unfinished when the process ended. */
  public void resume() {
    generations.resume();
    discarder.unfinished().forEach(scope -> beginDiscard(scope, scopes.find(scope)));
    // Uses a copy, because a scope id caches the last document id derived from it, and the
    // originals stay in memory permanently.
    scopes.all().keySet().forEach(scope -> enqueueList(ScopeId.of(scope.bytes())));
    scopesWithList.forEach(generations::requestValidation);
    startIfNeeded();
  }

  @Override
  public void scopeJoined(ScopeId scope) {
    enqueueList(scope);
    if (hasList(scope) || local.tombstones().mayHaveTombstones(scope)) {
      generations.requestValidation(scope);
      startIfNeeded();
    }
  }

  @Override
  public void changed(CommitEvent change) {
    switch (change.cause()) {
      case COMMITTED -> onCommitted(change);
      // The blocks that a repair has received again may have lost their ordinals.
      case REPAIRED, REEVALUATED -> onReevaluated(change.scope(), change.document());
      default -> {}
    }
    boolean wasIdle = generations.isIdle();
    generations.onChanged(change);
    if (wasIdle && !generations.isIdle()) {
      job.start();
    }
  }

  private void onCommitted(CommitEvent change) {
    if (change.addsBlockOfType(Block.TYPE_ERASURE)) {
      enqueueList(change.scope());
    }
  }

  private static DocumentId erasureListId(ScopeId scope) {
    return ScopeMembership.erasureListName(scope).documentId();
  }

  /** Returns true if the erasure list of a scope contains erasures. */
  public boolean hasList(ScopeId scope) {
    return scopesWithList.contains(scope);
  }

  private void enqueueList(ScopeId scope) {
    if (local.rows().entry(erasureListId(scope)).isPresent()) {
      scopesWithList.add(scope);
      pendingLists.put(scope, erasureFilter(scope));
      startIfNeeded();
    }
  }

  private Predicate<Block> erasureFilter(ScopeId scope) {
    return scopes.access(scope).erasureFilter(() -> local.blocks().history(erasureListId(scope)));
  }

  /**
   * Handles a change in which blocks of a document are authorized. If the document is an erasure
   * list, undoes the effects of its unauthorized blocks and applies all other blocks again.
   */
  private void onReevaluated(ScopeId scope, DocumentId document) {
    Optional<ScopeMembership> membership = scopes.find(scope);
    if (membership.isEmpty() || !document.equals(erasureListId(scope))) {
      return;
    }
    try {
      ErasureBatch batch = newBatch();
      Predicate<Block> isAuthorized = erasureFilter(scope);
      Map<Boolean, List<Erasure>> byAuthorization =
          local.blocks().history(document).stream()
              .collect(
                  Collectors.partitioningBy(
                      isAuthorized,
                      Collectors.flatMapping(
                          block -> Erasure.of(block).stream(), Collectors.toList())));
      batch.undo(
          Objects.requireNonNull(byAuthorization.get(false)),
          Objects.requireNonNull(byAuthorization.get(true)),
          membership.get(),
          hiddenEdits);
      batch.removal().put(StateRecord.delete(APPLIED_PREFIX + scope.hex()));
      batch.commit(false);
    } finally {
      local.tombstones().clearPending();
    }
    generations.requestValidation(scope);
    enqueueList(scope);
  }

  /**
   * Leaves a scope and removes its documents from the store. The documents may be received again
   * later.
   */
  public void discard(ScopeId scope, DeletionPermit permit) {
    permit.requireCovers(scope.bytes());
    committer.runWithRollback(
        () -> {
          DocumentRemoval removal = committer.newRemoval(permit);
          removal.updateRemovals(scope, Tombstones.Removals::withDiscard);
          removal.put(ScopeDiscarder.record(scope));
          removal.commit(true);
          discarder.beginAndLeave(scope, scopes.find(scope), leave);
        },
        () -> discarder.rollBack(scope, scopes.find(scope).map(Scopes::record)));
    startIfNeeded();
  }

  /** Stops discarding a scope durably. This method must succeed before the scope is joined. */
  public void cancelDiscard(ScopeId scope) {
    discarder.cancel(scope);
  }

  private void beginDiscard(ScopeId scope, Optional<ScopeMembership> quotaScope) {
    discarder.begin(scope, quotaScope);
    leave.accept(scope);
    startIfNeeded();
  }

  /**
   * Returns a stage that completes once all work that is possible with the stored blocks is done.
   * The stage fails if the store fails.
   */
  public CompletionStage<Void> whenIdle() {
    startIfNeeded();
    return job.whenIdle();
  }

  boolean isIdle() {
    return pendingLists.isEmpty() && generations.isIdle() && discarder.isIdle();
  }

  private void startIfNeeded() {
    if (!isIdle()) {
      job.start();
    }
  }

  /** Commits edits that append erasures of this device to a list. */
  void commitErasures(List<LocalEdit<?>> edits) {
    try {
      commits.commitNow(edits, List.of());
      hasLocalErasure = !pendingLists.isEmpty();
    } catch (StoreException e) {
      commits.setPrerequisite(this::applyPendingLists);
      throw e;
    }
  }

  /**
   * Applies the stored erasures at once. After a failed call, the application may write the erased
   * documents again, and a retry in the background would erase those writes too.
   */
  private void applyPendingLists() {
    committer.recoverInDoubtCommits();
    while (!pendingLists.isEmpty()) {
      runStep();
    }
  }

  private boolean runStep() {
    try {
      step();
    } catch (StoreException e) {
      LOG.warn("erasing continues when the store can be written again: {}", e.getMessage());
      if (hasLocalErasure) {
        commits.setPrerequisite(this::applyPendingLists);
      }
      throw e;
    } finally {
      local.tombstones().clearPending();
      committer.trim();
    }
    return !isIdle();
  }

  private void step() {
    discardErasedScopes();
    if (!pendingLists.isEmpty()) {
      Map.Entry<ScopeId, Predicate<Block>> first = pendingLists.entrySet().iterator().next();
      if (!applyNextBlocks(first.getKey(), first.getValue())) {
        pendingLists.remove(first.getKey());
        hasLocalErasure &= !pendingLists.isEmpty();
      }
    } else if (!discarder.isIdle()) {
      discarder.step();
    } else if (!generations.isIdle()) {
      generations.step(newBatch());
    }
  }

  private ErasureBatch newBatch() {
    finder.refreshAuthors();
    return new ErasureBatch(local.tombstones(), committer, generations, lostEdits);
  }

  /** Applies the next blocks of an erasure list. Returns false if there are none. */
  private boolean applyNextBlocks(ScopeId scope, Predicate<Block> isAuthorized) {
    Optional<ScopeMembership> membership = scopes.find(scope);
    long last =
        local.rows().entry(erasureListId(scope)).map(DocumentRows.Entry::ordinal).orElse(0L);
    Optional<byte[]> record = local.store().states().get(APPLIED_PREFIX + scope.hex());
    long applied = record.map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElse(0L);
    if (membership.isEmpty()
        || applied >= last
        || local.corruption().isCorrupt(erasureListId(scope))) {
      return false;
    }
    try {
      applyBlocks(
          membership.get(), applied, Math.min(last, applied + BLOCKS_PER_STEP), isAuthorized);
      return true;
    } catch (CorruptDataException e) {
      LOG.error("erasures will be applied once their list is repaired: {}", e.getMessage());
      local.corruption().reportSuspect(erasureListId(scope), e);
      return false;
    }
  }

  private void applyBlocks(
      ScopeMembership list, long applied, long last, Predicate<Block> isAuthorized) {
    ErasureBatch batch = newBatch();
    long reached = last;
    int documents = 0;
    boolean isLocal = true;
    for (ArrivalOrderReader.OrderedBlock next : blocks(list.scopeId(), applied, last)) {
      Block block = next.block().block();
      Optional<Erasure> erasure = Erasure.of(block);
      erasure.ifPresent(one -> batch.apply(one, one.scope(list), isAuthorized.test(block)));
      boolean isLocalBlock = finder.isLocalAuthor(block.author());
      isLocal &= isLocalBlock;
      hasLocalErasure |= isLocalBlock;
      documents += erasure.map(one -> one.entries().size()).orElse(0);
      if (documents >= DOCUMENTS_PER_STEP && next.ordinal() > 0) {
        reached = next.ordinal();
        break;
      }
    }
    byte[] ord = ByteBuffer.allocate(Long.BYTES).putLong(reached).array();
    batch.removal().put(StateRecord.put(APPLIED_PREFIX + list.scopeId().hex(), ord));
    batch.erasedScopes().forEach(scope -> scopesToDiscard.put(scope, list));
    batch.commit(isLocal);
    discardErasedScopes();
  }

  private void discardErasedScopes() {
    if (!scopesToDiscard.isEmpty()) {
      committer.recoverInDoubtCommits();
      scopesToDiscard.forEach(
          (scope, list) -> {
            if (local.tombstones().isScopeErased(scope)) {
              beginDiscard(scope, Optional.of(list));
            }
          });
      scopesToDiscard.clear();
    }
  }

  /**
   * Returns the blocks of a list in a range of ordinals. Repaired blocks have the ordinal 0 and are
   * returned with the first range.
   */
  private List<ArrivalOrderReader.OrderedBlock> blocks(ScopeId scope, long after, long last) {
    List<ArrivalOrderReader.OrderedBlock> found =
        new ArrayList<>(
            new ArrivalOrderReader(local.rows())
                .next(
                    erasureListId(scope),
                    after == 0 ? 0 : after + 1,
                    (_, ord) -> ord <= last,
                    after == 0 ? Integer.MAX_VALUE : (int) (last - after),
                    Long.MAX_VALUE));
    found.sort(Comparator.comparingLong(ArrivalOrderReader.OrderedBlock::ordinal));
    return found;
  }
}
