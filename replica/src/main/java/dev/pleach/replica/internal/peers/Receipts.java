package dev.pleach.replica.internal.peers;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.StoreTime;
import dev.pleach.replica.internal.turns.BackgroundJob;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.JobRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Waits until peers have stored documents in the state that they had here when the wait began.
 *
 * <p>Two events prove this, and peers report both only for durable data: an agreement on the scope
 * after the document's last change, which is remembered across restarts, and the end of an exchange
 * of the document. This class requests such exchanges, because a scope with continuous writes is
 * never agreed on. Must be used only on the engine thread.
 */
public final class Receipts implements ReplicaEvents.Listener {
  /**
   * The maximum number of documents that one peer is queried about at a time. An agreement on a
   * scope covers any number of documents.
   */
  private static final int ASKED_MAX = 128;

  private static final Duration AGAIN_FIRST = Duration.ofSeconds(1);
  private static final Duration AGAIN_MAX = Duration.ofSeconds(30);

  private final EngineExecutor lane;
  private final JobRunner jobs;
  private final Store store;
  private final StoredReplica replica;
  private final Function<Collection<ScopeId>, List<PeerLink>> links;
  private final Set<Wait> waits = new LinkedHashSet<>();
  private final Map<DocumentId, Set<Need>> byDocument = new HashMap<>();
  private final Map<ScopeId, Set<Need>> byScope = new LinkedHashMap<>();
  private Optional<Scheduler.Cancellation> asking = Optional.empty();
  private Duration again = AGAIN_FIRST;
  private boolean isAskedSoon;

  private static final class Wait {
    private final int peers;
    private final CompletableFuture<Boolean> result;
    private final List<Need> needs = new ArrayList<>();

    /** The number of requirements that each peer has met. */
    private final Map<PeerId, Integer> met = new HashMap<>();

    /** True once all requirements are known. */
    private boolean isListed;

    /** True if a document was removed from the store before the wait was satisfied. */
    private boolean isLost;

    Wait(int peers, CompletableFuture<Boolean> result) {
      this.peers = peers;
      this.result = result;
    }

    boolean isMet() {
      return isListed
          && !isLost
          && (needs.isEmpty()
              || met.values().stream().filter(count -> count == needs.size()).count() >= peers);
    }
  }

  /** The state that a document had when a wait began, which peers are required to have. */
  private static final class Need {
    private final Wait wait;
    private final DocumentId document;
    private final ScopeId scope;
    private final long blocks;
    private final Set<PeerId> holders = new HashSet<>(2);

    Need(Wait wait, DocumentId document, DocumentRows.Entry entry) {
      this.wait = wait;
      this.document = document;
      this.scope = entry.name().scope();
      this.blocks = entry.blockCount();
    }
  }

  Receipts(
      EngineExecutor lane,
      JobRunner jobs,
      Store store,
      StoredReplica replica,
      Function<Collection<ScopeId>, List<PeerLink>> links) {
    this.lane = lane;
    this.jobs = jobs;
    this.store = store;
    this.replica = replica;
    this.links = links;
  }

  /**
   * Completes the result with true if the given number of peers have a document before the timeout,
   * and with false otherwise.
   */
  public void await(
      DocumentId document, int peers, Duration timeout, CompletableFuture<Boolean> result) {
    Wait wait = begin(peers, result);
    inSlices(wait, () -> false, () -> list(wait, Set.of(document), timeout));
  }

  /**
   * Completes the result with true if the given number of peers have the documents of the commits
   * before the timeout, and with false otherwise.
   */
  public void await(
      List<Cid> commits, int peers, Duration timeout, CompletableFuture<Boolean> result) {
    Wait wait = begin(peers, result);
    CommitSearch search = new CommitSearch(store.blocks(), replica.rows().packs(), commits);
    inSlices(
        wait,
        search,
        () ->
            search
                .documents()
                .ifPresentOrElse(all -> list(wait, all, timeout), () -> end(wait, false)));
  }

  private Wait begin(int peers, CompletableFuture<Boolean> result) {
    if (peers < 1) {
      throw new IllegalArgumentException("the number of peers must be positive: " + peers);
    }
    Wait wait = new Wait(peers, result);
    waits.add(wait);
    var unused = result.whenComplete((any, failure) -> lane.run(() -> forget(wait)));
    return wait;
  }

  /** Runs a job and then an action, unless the wait ends first. */
  private void inSlices(Wait wait, BackgroundJob job, Runnable then) {
    BackgroundJob untilWaitEnds = () -> !wait.result.isDone() && job.step();
    var unused =
        jobs.runNow(JobRunner.Policy.CONTINUOUS, jobs.timeSliced(untilWaitEnds))
            .thenRun(
                () -> {
                  if (!wait.result.isDone()) {
                    then.run();
                  }
                })
            .exceptionally(
                failure -> {
                  wait.result.completeExceptionally(
                      Objects.requireNonNullElse(failure.getCause(), failure));
                  return null;
                });
  }

  private void list(Wait wait, Set<DocumentId> documents, Duration timeout) {
    Iterator<DocumentId> next = documents.iterator();
    inSlices(wait, () -> next.hasNext() && add(wait, next.next()), () -> listed(wait, timeout));
  }

  private boolean add(Wait wait, DocumentId document) {
    Optional<DocumentRows.Entry> entry = replica.rows().entry(document);
    if (entry.isEmpty()) {
      end(wait, false);
      return true;
    }
    Need need = new Need(wait, document, entry.get());
    wait.needs.add(need);
    byDocument.computeIfAbsent(document, any -> new LinkedHashSet<>()).add(need);
    byScope.computeIfAbsent(need.scope, any -> new LinkedHashSet<>()).add(need);
    long moved = entry.get().moved();
    // A document without a recorded change was written before changes were recorded.
    long time = moved > 0 ? moved : StoreTime.read(store.indexes()).since();
    replica.agreedSince(need.scope, time).forEach(peer -> agreed(need, peer));
    return true;
  }

  /**
   * Starts the timeout once all requirements are known, so that existing acknowledgements count
   * even with a very short timeout.
   */
  private void listed(Wait wait, Duration timeout) {
    wait.isListed = true;
    if (wait.isMet()) {
      end(wait, true);
      return;
    }
    Scheduler.Cancellation timer = lane.runAfter(bounded(timeout), () -> end(wait, false));
    var unused = wait.result.whenComplete((any, failure) -> timer.cancel());
    if (!isAskedSoon) {
      isAskedSoon = true;
      again = AGAIN_FIRST;
      askAfter(Duration.ZERO);
    }
  }

  /**
   * Limits a timeout, because schedulers count in nanoseconds and an infinite timeout would
   * overflow.
   */
  private static Duration bounded(Duration timeout) {
    Duration most = Duration.ofDays(36_500);
    if (timeout.isNegative()) {
      return Duration.ZERO;
    }
    return timeout.compareTo(most) > 0 ? most : timeout;
  }

  private void askAfter(Duration delay) {
    asking.ifPresent(Scheduler.Cancellation::cancel);
    asking = Optional.of(lane.runAfter(delay, this::ask));
  }

  private void ask() {
    isAskedSoon = false;
    if (!waits.isEmpty()) {
      askAfter(again);
      Duration doubled = again.multipliedBy(2);
      again = doubled.compareTo(AGAIN_MAX) > 0 ? AGAIN_MAX : doubled;
      links.apply(byScope.keySet()).forEach(link -> unproven(link).forEach(link::ask));
    }
  }

  private Set<DocumentId> unproven(PeerLink link) {
    Set<DocumentId> some = new LinkedHashSet<>();
    byScope.forEach(
        (scope, needs) -> {
          if (link.shares(scope) && link.flow(scope).sends()) {
            for (Iterator<Need> all = needs.iterator();
                all.hasNext() && some.size() < ASKED_MAX; ) {
              Need need = all.next();
              if (!need.holders.contains(link.peer())) {
                some.add(need.document);
              }
            }
          }
        });
    return some;
  }

  @Override
  public void held(PeerId peer, ScopeId scope) {
    byScope.getOrDefault(scope, Set.of()).forEach(need -> agreed(need, peer));
  }

  /**
   * Counts an agreement on a scope for one document, unless the document is corrupt. Agreements do
   * not cover corrupt documents.
   */
  private void agreed(Need need, PeerId peer) {
    if (!replica.damage().isDamaged(need.document)) {
      meet(need, peer);
    }
  }

  @Override
  public void held(PeerId peer, DocumentId document, long blocks) {
    for (Need need : byDocument.getOrDefault(document, Set.of())) {
      if (need.blocks <= blocks) {
        meet(need, peer);
      }
    }
  }

  private void meet(Need need, PeerId peer) {
    Wait wait = need.wait;
    if (need.holders.add(peer)
        && wait.met.merge(peer, 1, Integer::sum) == wait.needs.size()
        && wait.isMet()) {
      again = AGAIN_FIRST;
      lane.run(() -> end(wait, true)); // not in the middle of a session's step
    }
  }

  /**
   * Ends the waits for removed documents. A later agreement on the scope would not prove that any
   * peer has them.
   */
  @Override
  public void changed(ChangeEvent change) {
    if (!change.isRemoval()) {
      return;
    }
    for (DocumentId document : change.documents()) {
      for (Need need : List.copyOf(byDocument.getOrDefault(document, Set.of()))) {
        forget(need.wait);
        need.wait.isLost = !need.wait.isMet();
        lane.run(() -> end(need.wait, !need.wait.isLost));
      }
    }
  }

  private static void end(Wait wait, boolean isMet) {
    wait.result.complete(isMet);
  }

  private void forget(Wait wait) {
    waits.remove(wait);
    for (Need need : wait.needs) {
      remove(byDocument, need.document, need);
      remove(byScope, need.scope, need);
    }
  }

  private static <K> void remove(Map<K, Set<Need>> all, K key, Need need) {
    Set<Need> needs = all.get(key);
    if (needs != null && needs.remove(need) && needs.isEmpty()) {
      all.remove(key);
    }
  }

  void close() {
    asking.ifPresent(Scheduler.Cancellation::cancel);
    List.copyOf(waits)
        .forEach(wait -> wait.result.completeExceptionally(new ReplicaClosedException()));
  }
}
