package dev.pleach.replica.internal.erasure;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.commit.DocumentRemoval;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.Arrivals;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.StoreSchema;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.JobRunner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
public final class ErasureLists implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ErasureLists.class);
  private static final String OBEYED = StoreSchema.Records.APPLIED_ERASURES;

  /**
   * The number of blocks that one step reads. A step also ends after {@link #DOCUMENTS_PER_STEP}
   * documents.
   */
  private static final int BLOCKS_PER_STEP = 64;

  static final int DOCUMENTS_PER_STEP = 32;

  private final EngineExecutor lane;
  private final LocalStore local;
  private final Scopes scopes;
  private final Committer committer;

  private final Consumer<ScopeId> leave;
  private final NextEditions editions;
  private final OwnEdits own;
  private final Discards discards;

  /**
   * The scopes whose lists have unapplied blocks, each with the predicate that selects the
   * authorized blocks.
   */
  private final Map<ScopeId, Predicate<Block>> dueLists = new LinkedHashMap<>();

  private final Set<ScopeId> lists = new HashSet<>();
  private final Set<DocumentId> dueEditions = new LinkedHashSet<>();
  private final JobRunner.Handle job;

  /**
   * Creates the applier and registers its background job.
   *
   * @param leave leaves a scope and drops its views
   */
  public ErasureLists(
      EngineExecutor lane,
      JobRunner jobs,
      LocalStore local,
      Scopes scopes,
      Committer committer,
      OwnEdits own,
      Consumer<ScopeId> leave) {
    this.lane = lane;
    this.job = jobs.register(JobRunner.Policy.RETRYING, this::runStep);
    this.local = local;
    this.scopes = scopes;
    this.committer = committer;

    this.leave = leave;
    this.editions = new NextEditions(local.store().indexes());
    this.own = own;
    this.discards = new Discards(local, committer);
  }

  public OwnEdits ownEdits() {
    return own;
  }

  /** Returns the history generations that erasure entries wait for, sorted. */
  public List<DocumentId> awaitedEditions() {
    return editions.awaited();
  }

  /** Resumes the work that was unfinished when the process ended. */
  public void resume() {
    dueEditions.addAll(editions.resume());
    discards.unfinished().forEach(this::beginDiscard);
    // Uses a copy, because a scope id caches the last document id derived from it, and the
    // originals stay in memory permanently.
    scopes.all().keySet().forEach(scope -> look(ScopeId.of(scope.bytes())));
    wake();
  }

  @Override
  public void joined(ScopeId scope) {
    discards.cancel(scope);
    look(scope);
  }

  @Override
  public void changed(ChangeEvent change) {
    switch (change.cause()) {
      case COMMITTED -> committed(change.scope(), change.document(), change.added());
      case REPAIRED -> mended(change.scope(), change.document());
      case REEVALUATED -> recount(change.scope(), change.document());
      default -> {}
    }
  }

  private void committed(ScopeId scope, DocumentId document, List<SignedBlock> added) {
    if (editions.isAwaited(document)) {
      dueEditions.add(document);
      wake();
    } else if (added.stream().anyMatch(one -> one.block().payloadType() == Block.TYPE_ERASURE)) {
      look(scope);
    }
  }

  /**
   * Handles a repaired document. The blocks that were received again may have lost their ordinals.
   */
  private void mended(ScopeId scope, DocumentId document) {
    recount(scope, document);
    dueEditions.add(document);
    local.rows().entry(document).ifPresent(entry -> awaitNext(entry.name()));
  }

  private void awaitNext(DocumentName name) {
    dueEditions.add(Erased.nextEdition(name).documentId());
    wake();
  }

  private static DocumentId list(ScopeId scope) {
    return ScopeMembership.erasureListName(scope).documentId();
  }

  /** Returns true if the erasure list of a scope contains erasures. */
  public boolean hasList(ScopeId scope) {
    return lists.contains(scope);
  }

  private void look(ScopeId scope) {
    if (local.rows().entry(list(scope)).isPresent()) {
      lists.add(scope);
      dueLists.put(scope, counting(scope));
      wake();
    }
  }

  private Predicate<Block> counting(ScopeId scope) {
    return scopes.access(scope).erasureFilter(() -> local.blocks().history(list(scope)));
  }

  /**
   * Handles a change in which blocks of a document are authorized. If the document is an erasure
   * list, undoes the effects of its unauthorized blocks and applies all other blocks again.
   */
  private void recount(ScopeId scope, DocumentId document) {
    Optional<ScopeMembership> membership = scopes.find(scope);
    if (membership.isEmpty() || !document.equals(list(scope))) {
      return;
    }
    try {
      ErasureStep step = new ErasureStep(local, committer, editions, own);
      Predicate<Block> counts = counting(scope);
      for (Block block : local.blocks().history(document)) {
        if (!counts.test(block)) {
          Erasure.of(block).ifPresent(one -> step.undo(one, one.scope(membership.get())));
        }
      }
      step.removal().put(StateRecord.delete(OBEYED + scope.hex()));
      step.commit(false);
    } finally {
      local.erased().settled();
    }
    look(scope);
  }

  /**
   * Leaves a scope and removes its documents from the store. The documents may be received again
   * later.
   */
  public void discard(ScopeId scope) {
    DocumentRemoval removal = committer.newRemoval(ChangeCause.DISCARDED);
    removal.updateRemovals(scope, Erased.Losses::withDiscard);
    removal.put(Discards.record(scope));
    removal.commit(true);
    beginDiscard(scope);
  }

  private void beginDiscard(ScopeId scope) {
    discards.begin(scope);
    leave.accept(scope);
    wake();
  }

  /**
   * Returns a stage that completes once all work that is possible with the stored blocks is done.
   * The stage fails if the store fails.
   */
  public CompletionStage<Void> done() {
    wake();
    return job.whenIdle();
  }

  private boolean isIdle() {
    return dueLists.isEmpty() && dueEditions.isEmpty() && discards.isIdle();
  }

  private void wake() {
    if (!isIdle()) {
      job.start();
    }
  }

  private boolean runStep() {
    try {
      step();
    } catch (StoreException e) {
      LOG.warn("erasing continues when the store can be written again: {}", e.getMessage());
      throw e;
    } finally {
      local.erased().settled();
      committer.trim();
    }
    return !isIdle();
  }

  private void step() {
    if (!dueLists.isEmpty()) {
      Map.Entry<ScopeId, Predicate<Block>> first = dueLists.entrySet().iterator().next();
      if (!obeyNext(first.getKey(), first.getValue())) {
        dueLists.remove(first.getKey());
      }
    } else if (!dueEditions.isEmpty()) {
      replaceNext();
    } else if (!discards.isIdle()) {
      discards.step();
    }
  }

  /** Applies the next blocks of an erasure list. Returns false if there are none. */
  private boolean obeyNext(ScopeId scope, Predicate<Block> counts) {
    Optional<ScopeMembership> membership = scopes.find(scope);
    long last = local.rows().entry(list(scope)).map(DocumentRows.Entry::ord).orElse(0L);
    Optional<byte[]> record = local.store().states().get(OBEYED + scope.hex());
    long obeyed = record.map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElse(0L);
    if (membership.isEmpty() || obeyed >= last || local.damage().isDamaged(list(scope))) {
      return false;
    }
    try {
      obey(membership.get(), obeyed, Math.min(last, obeyed + BLOCKS_PER_STEP), counts);
      return true;
    } catch (CorruptDataException e) {
      LOG.error("erasures will be applied once their list is repaired: {}", e.getMessage());
      local.damage().suspect(list(scope), e);
      return false;
    }
  }

  private void obey(ScopeMembership list, long obeyed, long last, Predicate<Block> counts) {
    ErasureStep step = new ErasureStep(local, committer, editions, own);
    long reached = last;
    int documents = 0;
    boolean isLocal = true;
    for (Arrivals.Arrived next : blocks(list.scopeId(), obeyed, last)) {
      Block block = next.block().block();
      Optional<Erasure> erasure =
          Erasure.of(block).map(one -> counts.test(block) ? one : one.uncounted());
      erasure.ifPresent(one -> step.obey(one, one.scope(list)));
      isLocal &= own.isOwn(block.author());
      documents += erasure.map(one -> one.entries().size()).orElse(0);
      if (documents >= DOCUMENTS_PER_STEP && next.ord() > 0) {
        reached = next.ord();
        break;
      }
    }
    byte[] ord = ByteBuffer.allocate(Long.BYTES).putLong(reached).array();
    step.removal().put(StateRecord.put(OBEYED + list.scopeId().hex(), ord));
    dueEditions.addAll(step.due());
    step.commit(isLocal);
    step.wholeScopes().forEach(this::beginDiscard);
  }

  /**
   * Returns the blocks of a list in a range of ordinals. Repaired blocks have the ordinal 0 and are
   * returned with the first range.
   */
  private List<Arrivals.Arrived> blocks(ScopeId scope, long after, long last) {
    List<Arrivals.Arrived> found =
        new ArrayList<>(
            new Arrivals(local.store().blocks(), local.rows())
                .next(
                    list(scope),
                    after == 0 ? 0 : after + 1,
                    (author, ord) -> ord <= last,
                    after == 0 ? Integer.MAX_VALUE : (int) (last - after),
                    Long.MAX_VALUE));
    found.sort(Comparator.comparingLong(Arrivals.Arrived::ord));
    return found;
  }

  private void replaceNext() {
    ErasureStep step = new ErasureStep(local, committer, editions, own);
    List<DocumentId> taken = new ArrayList<>();
    Iterator<DocumentId> next = dueEditions.iterator();
    List<DocumentId> some = new ArrayList<>();
    while (next.hasNext() && some.size() < DOCUMENTS_PER_STEP) {
      some.add(next.next());
    }
    for (DocumentId edition : some) {
      if (taken.isEmpty() || !lane.isTimeUp()) {
        step.replaceBy(edition);
        taken.add(edition);
      }
    }
    step.commit(false);
    taken.forEach(dueEditions::remove);
    taken.forEach(editions::settled);
    step.due().stream().filter(editions::isAwaited).forEach(dueEditions::add);
  }
}
