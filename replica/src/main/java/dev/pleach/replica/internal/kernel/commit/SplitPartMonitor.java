package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Ticker;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.SyncRequestListener;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reports the documents that have become visible without another part of their transaction, and
 * lists such documents. Must be used only on the engine thread.
 */
public final class SplitPartMonitor implements CommitListener, SyncRequestListener {
  /** Lets a part arrive that is on its way, for example from another peer of the same sync. */
  private static final Duration REPORT_DELAY = Duration.ofSeconds(5);

  /** Limits the further delay during a sync, because a busy peer may never be in sync. */
  private static final Duration SYNC_DELAY_MAX = Duration.ofMinutes(5);

  private static final int TRACKED_MAX = 1_024;

  private final Ticker ticker;
  private final SplitPartFinder finder;
  private final ReplicaEvents events;
  private final Predicate<ScopeId> isSyncing;
  private final JobRunner.Handle check;
  private final JobRunner.Handle delayedCheck;

  /** The blocks that have become visible without a part, each with the time of its release. */
  private final Map<Reference, Long> tracked = new LinkedHashMap<>();

  private final Set<DocumentId> missingDocuments = new HashSet<>();
  private final Set<DocumentName> reported = new HashSet<>();

  /** A block, and a part that the marker in the block refers to. */
  record Reference(DocumentId document, Cid block, TransactionMarker.Dependency part) {}

  /**
   * Creates a monitor.
   *
   * @param isSyncing tests whether a connected peer may still send documents of a scope
   */
  public SplitPartMonitor(
      Ticker ticker,
      JobRunner jobs,
      SplitPartFinder finder,
      ReplicaEvents events,
      Predicate<ScopeId> isSyncing) {
    this.isSyncing = isSyncing;
    this.ticker = ticker;
    this.finder = finder;
    this.events = events;
    this.check = jobs.register(JobRunner.Policy.RETRYING, this::checkAll);
    this.delayedCheck = jobs.register(JobRunner.Policy.RETRYING, this::checkAll);
  }

  /**
   * Returns the visible parts whose other parts are missing or revoked. The result has the parts
   * that have become visible since the start, and those among the latest writes in the store.
   */
  public List<SplitPart> list() {
    Set<SplitPart> all = new LinkedHashSet<>();
    tracked.keySet().forEach(reference -> find(reference).ifPresent(all::add));
    all.addAll(finder.search());
    return List.copyOf(all);
  }

  private Optional<SplitPart> find(Reference reference) {
    return finder.check(reference.document(), reference.block(), reference.part());
  }

  /** Tracks blocks that a commit has made visible before a part has arrived. */
  void onReleased(List<Reference> references) {
    for (Reference reference : references) {
      if (tracked.size() < TRACKED_MAX && find(reference).isPresent()) {
        tracked.putIfAbsent(reference, ticker.nanos());
        check.start();
      }
    }
  }

  @Override
  public void changed(CommitEvent change) {
    if (!tracked.isEmpty()
        && (change.cause() != ChangeCause.COMMITTED
            || missingDocuments.contains(change.document()))) {
      check.start();
    }
  }

  /** No peer of a finished sync has the missing parts, so a further delay does not help. */
  @Override
  public void syncFinished() {
    check(true);
  }

  private boolean checkAll() {
    check(false);
    return false;
  }

  private void check(boolean isSyncFinished) {
    Set<DocumentName> split = new HashSet<>();
    missingDocuments.clear();
    for (var entry : new LinkedHashMap<>(tracked).entrySet()) {
      SplitPart part = find(entry.getKey()).orElse(null);
      if (part == null) {
        tracked.remove(entry.getKey());
        continue;
      }
      split.add(part.document());
      missingDocuments.add(part.missing().part().document());
      if (!isSyncFinished && !isDue(part, ticker.nanos() - entry.getValue())) {
        delayedCheck.startAfter(Duration.ofSeconds(1));
      } else if (reported.add(part.document())) {
        events.reportOngoing(keyOf(part.document()), toProblem(part.document(), part.message()));
      }
    }
    reported.stream()
        .filter(name -> !split.contains(name))
        .forEach(name -> events.endProblem(keyOf(name)));
    reported.retainAll(split);
  }

  /** The part of a restricted author needs an action of an admin, so a delay does not help. */
  private boolean isDue(SplitPart part, long ageNanos) {
    Duration delay = isSyncing.test(part.missing().part().scope()) ? SYNC_DELAY_MAX : REPORT_DELAY;
    return part.isAuthorRestricted() || ageNanos >= delay.toNanos();
  }

  private static Object keyOf(DocumentName name) {
    return List.of(Problem.Kind.TRANSACTION_SPLIT, name.documentId());
  }

  static Problem toProblem(DocumentName name, String message) {
    return Problem.of(Problem.Kind.TRANSACTION_SPLIT, message)
        .withDocument(name.scope(), name.documentId());
  }
}
