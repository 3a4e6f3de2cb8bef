package dev.pleach.replica.internal.ledger;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import dev.pleach.port.Ticker;
import dev.pleach.replica.ChunkHold;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.RoomUsage;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.scope.HistoryReader;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.turns.BackgroundJob;
import dev.pleach.replica.internal.turns.JobRunner;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects unreferenced attachments, and keeps their reference counts up to date, one step per time
 * slice. A sweep runs a step only when the reference counts reflect every commit.
 *
 * <p>Must be used only on the engine thread, except for the methods for leases and {@link
 * #isErased}.
 */
public final class Collector implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Collector.class);

  /**
   * The delay before the reference counts are updated, so that the changes in this period share one
   * batch.
   */
  private static final Duration LOOK_AFTER = Duration.ofSeconds(1);

  private static final Duration FIRST_SWEEP = Duration.ofMinutes(1);
  private static final Duration NEXT_SWEEP = Duration.ofMinutes(15);

  private record Job(BackgroundJob work, CompletableFuture<Void> done) {}

  private final Scheduler lane;
  private final Ticker ticker;
  private final Ledger ledger;
  private final Members members;
  private final Namers namers;
  private final Sweeps sweeps;
  private final boolean hasLimit;
  private final Set<Hold> holds = ConcurrentHashMap.newKeySet();
  private final Deque<Job> jobs = new ArrayDeque<>();

  /** The chunk sets that were read since their last use was persisted, most recent last. */
  private final Set<Digest> read = new LinkedHashSet<>();

  private Scheduler.Cancellation nextSweep;
  private final JobRunner.Handle runner;
  private boolean isLookDue;
  private boolean isRoomDue;
  private boolean isClosed;

  /**
   * Creates and starts the collector. The caller must register it for all subsequent events.
   *
   * @param states returns the state of a document in the cheapest available way
   * @param limit the maximum size of the store in bytes
   */
  public Collector(
      ReplicaPorts ports,
      JobRunner jobRunner,
      LocalStore local,
      Scopes scopes,
      HistoryReader histories,
      Function<DocumentId, Optional<DocumentSnapshot>> states,
      ChunkSet.Finder finder,
      OptionalLong limit) {
    lane = ports.scheduler();
    ticker = ports.ticker();
    ledger = new Ledger(ports.store(), ticker);
    members = new Members(ledger, new ChunkTable(ports.store()));
    namers = new Namers(ledger, members, local, scopes, histories, states, finder);
    sweeps = new Sweeps(ports.store(), ledger, members, holds, limit);
    hasLimit = limit.isPresent();
    runner = jobRunner.register(JobRunner.Policy.CONTINUOUS, this::step);
    nextSweep = lane.runAfter(FIRST_SWEEP, () -> sweep(true));
    lookSoon();
  }

  // ---- events

  @Override
  public void changed(ChangeEvent change) {
    switch (change.cause()) {
      case COMMITTED -> namers.committed(change.scope(), change.document(), change.added());
      case ERASED, DISCARDED -> change.documents().forEach(namers::moved);
      case REPAIRED, REEVALUATED -> namers.again(change.document());
      case RELEASED,
          REPLACED -> {} // References are counted in the latest state, whether visible or not.
    }
    lookSoon();
  }

  @Override
  public void removing(DocumentName document) {
    namers.removing(document);
  }

  @Override
  public void chunksRestored() {
    namers.lookAtAll();
    lookSoon();
  }

  public Hold hold(Digest id, ChunkHold.Purpose purpose) {
    Hold hold = new Hold(id, purpose, ticker);
    holds.add(hold);
    if (purpose == ChunkHold.Purpose.READ) {
      lane.run(
          () -> {
            read.remove(id);
            read.add(id);
          });
    }
    return hold;
  }

  public void release(Hold hold) {
    if (holds.remove(hold) && hasLimit) {
      lane.run(this::lookSoon);
    }
  }

  public void put(Hold hold, List<Digest> names, List<byte[]> chunks) {
    hold.renew();
    members.put(hold, names, chunks);
    namers.chunksCame();
    lookSoon();
  }

  // ---- queries and commands

  public RoomUsage usage() {
    try {
      namers.step(); // so that the result includes the caller's latest changes
    } catch (StoreException e) {
      LOG.debug("cannot update the disk usage; reporting the previous values", e);
    }
    return sweeps.usage();
  }

  public boolean hasRoomFor(long bytes) {
    return sweeps.hasRoomFor(bytes);
  }

  public boolean isErased(Digest id) {
    try {
      return ledger.find(id).filter(set -> set.isAny(SetRow.ERASED)).isPresent();
    } catch (CorruptDataException e) {
      return false; // an attachment that is corrupt here may still be read from peers
    }
  }

  public CompletableFuture<Void> collect() {
    return begin(BackgroundJob.inOrder(List.of(checking(), sweeps.unnamed(true), makingRoom())));
  }

  public CompletableFuture<Void> erase(ChunkSet set) {
    Ledger.Edit edit = ledger.edit();
    edit.set(set.id()).set(SetRow.ERASED);
    edit.write();
    members.adoptIfHere(set);
    return begin(() -> !sweeps.deleteSome(set.id()));
  }

  // ---- steps

  private BackgroundJob checking() {
    return BackgroundJob.inOrder(
        List.of(
            BackgroundJob.scanning(from -> namers.check(Namers.NAMED, from)),
            BackgroundJob.scanning(from -> namers.check(Namers.UNREAD, from))));
  }

  private BackgroundJob makingRoom() {
    BackgroundJob work = sweeps.makingRoom();
    boolean[] isBegun = {false};
    return () -> {
      if (!isBegun[0] && sweeps.isCrowded()) {
        isBegun[0] = true;
        writeDown();
      }
      return isBegun[0] && work.step();
    };
  }

  private void lookSoon() {
    if (!isLookDue && !isClosed && (hasLimit || namers.isBehind())) {
      isLookDue = true;
      var unused = lane.runAfter(LOOK_AFTER, this::look);
    }
  }

  private void look() {
    isLookDue = false;
    if (hasLimit && !isRoomDue) {
      isRoomDue = true;
      var unused = begin(makingRoom()).whenComplete((done, failure) -> isRoomDue = false);
    }
    stepSoon();
  }

  /** Starts a periodic sweep. The first sweep also finds work that a crash has left unfinished. */
  private void sweep(boolean isFirst) {
    nextSweep = lane.runAfter(NEXT_SWEEP, () -> sweep(false));
    holds.stream().filter(Hold::isLeft).forEach(this::forget);
    BackgroundJob unnamed = sweeps.unnamed(false);
    var unused =
        begin(
            BackgroundJob.inOrder(
                List.of(
                    isFirst ? checking() : () -> false,
                    () -> (isFirst || ledger.totals().unnamedBytes() != 0) && unnamed.step(),
                    () -> {
                      writeDown();
                      return false;
                    })));
  }

  /**
   * Removes an expired lease. A lease for writing stays valid: a locally created attachment that
   * was never referenced is never deleted, so its writer may take any amount of time.
   */
  private void forget(Hold hold) {
    hold.isBroken |= hold.purpose != ChunkHold.Purpose.PUT;
    holds.remove(hold);
  }

  private CompletableFuture<Void> begin(BackgroundJob work) {
    if (isClosed) {
      return CompletableFuture.failedFuture(new ReplicaClosedException());
    }
    Job job = new Job(work, new CompletableFuture<>());
    jobs.add(job);
    stepSoon();
    return job.done();
  }

  private boolean isBehind() {
    return namers.isBehind() || members.isAdopting();
  }

  private boolean hasWork() {
    return isBehind() || !jobs.isEmpty();
  }

  private void stepSoon() {
    if (hasWork()) {
      runner.start();
    }
  }

  /** Runs one step. Work that fails is retried with the next commit or sweep. */
  private boolean step() {
    try {
      if (members.isAdopting()) {
        members.adoptSome();
      } else if (namers.isBehind()) {
        namers.step();
      }
      if (!isBehind() && !jobs.isEmpty() && !jobs.element().work().step()) {
        jobs.removeFirst().done().complete(null);
      }
      return hasWork();
    } catch (StoreException e) {
      LOG.debug("attachment garbage collection is postponed", e);
      failJobs(e);
    } catch (RuntimeException e) {
      LOG.error("attachment garbage collection is postponed", e);
      failJobs(e);
    }
    return false;
  }

  private void failJobs(RuntimeException failure) {
    List<Job> failed = List.copyOf(jobs);
    jobs.clear();
    failed.forEach(job -> job.done().completeExceptionally(failure));
  }

  /**
   * Persists the values that do not justify a batch of their own: last uses, scan progress and
   * uptime.
   */
  private void writeDown() {
    Ledger.Totals totals = ledger.totals();
    Ledger.Edit edit = ledger.edit();
    long uses = totals.uses();
    for (Digest id : read) {
      edit.set(id).used = ++uses;
    }
    namers.progress().ifPresent(edit::add);
    if (totals.unnamedBytes() > 0) {
      edit.writeAnyway();
    } else {
      edit.write();
    }
    read.clear();
  }

  public void close() {
    isClosed = true;
    nextSweep.cancel();
    failJobs(new ReplicaClosedException());
    try {
      namers.step();
      writeDown();
    } catch (StoreException e) {
      LOG.debug("the next start will scan these documents for attachments", e);
    }
  }
}
