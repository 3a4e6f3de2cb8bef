package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.Problem;
import dev.pleach.replica.StorageFinding;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.SyncStateListener;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports one problem for as long as a storage has logs of a higher level, which this device can
 * read only after an upgrade. Must be used only on the storage's worker thread.
 */
final class NewerLogReporter {
  private static final Logger LOG = LoggerFactory.getLogger(NewerLogReporter.class);

  private final String address;
  private final ReplicaEvents events;
  private final Executor engineThread;
  private Set<ScopeId> reported = Set.of();

  NewerLogReporter(String address, ReplicaEvents events, Executor engineThread) {
    this.address = address;
    this.events = events;
    this.engineThread = engineThread;
  }

  /** Reports or ends the problem. The map has one log of a higher level for each affected scope. */
  void update(Map<ScopeId, StorageFinding> logs) {
    if (logs.keySet().equals(reported)) {
      return;
    }
    if (reported.isEmpty()) {
      StorageFinding log =
          logs.values().stream().min(Comparator.comparing(StorageFinding::name)).orElseThrow();
      String message = address + ": " + StorageStatusTracker.describe(log);
      LOG.warn("{}", message);
      Problem problem = Problem.of(Problem.Kind.INCOMPATIBLE_PEER, message);
      engineThread.execute(() -> events.reportOngoing(this, problem));
    } else if (logs.isEmpty()) {
      engineThread.execute(() -> events.endProblem(this));
    }
    reported = Set.copyOf(logs.keySet());
    engineThread.execute(
        () -> events.notifySyncStateListeners(SyncStateListener::syncStateChanged));
  }
}
