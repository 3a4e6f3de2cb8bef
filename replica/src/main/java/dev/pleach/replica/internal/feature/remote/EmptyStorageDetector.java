package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a storage that has lost the logs of all scopes. For example, a user renames the sync
 * folder, or starts the application before the drive is mounted. The device cannot distinguish such
 * a folder from one that was emptied on purpose, and fills the folder again. No sync tool may copy
 * the new files, so the problem lasts until the storage has a log of another device. The other
 * devices may be gone, so the problem also ends after a week.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class EmptyStorageDetector {
  private static final Logger LOG = LoggerFactory.getLogger(EmptyStorageDetector.class);

  private static final Duration REPORT_DURATION = Duration.ofDays(7);

  /** What the storage has of one scope. */
  private enum Content {
    /** The storage has no log, and this device has not written one. */
    NOTHING,
    /** The storage has only the log that this device writes. */
    OWN_LOG,
    /** The storage has lost all logs since the last check. */
    EMPTIED,
    OTHER_LOGS
  }

  private final String address;
  private final ReplicaEvents events;
  private final Executor engineThread;
  private final WallClock clock;
  private final Map<ScopeId, Content> contents = new HashMap<>();
  private boolean isChecked;
  private boolean isReported;

  EmptyStorageDetector(
      String address, ReplicaEvents events, Executor engineThread, WallClock clock) {
    this.clock = clock;
    this.address = address;
    this.events = events;
    this.engineThread = engineThread;
  }

  /**
   * Records the listing of a scope.
   *
   * @param names the records in the scope's folder
   * @param own the record name of this device's current log
   */
  void onListed(ScopeId scope, Set<String> names, String own, LogStatus status) {
    if (!names.stream().allMatch(own::equals)) {
      contents.put(scope, Content.OTHER_LOGS);
    } else if (status == LogStatus.DELETED) {
      contents.put(scope, Content.EMPTIED);
    } else if (contents.get(scope) != Content.EMPTIED) {
      contents.put(scope, names.isEmpty() ? Content.NOTHING : Content.OWN_LOG);
    }
  }

  /** Reports or ends the problem. Must be called after a sync of all scopes. */
  void check(Map<ScopeId, ScopeSync> scopes) {
    contents.keySet().retainAll(scopes.keySet());
    Collection<Content> found = contents.values();
    if (found.contains(Content.OTHER_LOGS) || hasOldLog(scopes.values())) {
      end();
    } else if (!isReported
        && ((found.contains(Content.EMPTIED) && !found.contains(Content.OWN_LOG))
            || (!isChecked && wasEmptiedBeforeTheStart(scopes.values())))) {
      report();
    }
    isChecked |= !scopes.isEmpty();
    contents.replaceAll((_, content) -> content == Content.EMPTIED ? Content.OWN_LOG : content);
  }

  private boolean hasOldLog(Collection<ScopeSync> scopes) {
    long limit = (clock.millis() - REPORT_DURATION.toMillis()) / 1_000;
    return scopes.stream().anyMatch(one -> one.log().oldestEntrySeconds().orElse(limit) < limit);
  }

  private static boolean wasEmptiedBeforeTheStart(Collection<ScopeSync> scopes) {
    return scopes.stream().anyMatch(scope -> scope.log().hasFormerLogWithReports());
  }

  private void report() {
    isReported = true;
    String message =
        address
            + " has lost all its files. This device has written its data there again, but no other"
            + " device has used the new files. If the folder was moved or renamed, correct the"
            + " address. If its drive is not mounted, delete the new files and mount the drive. If the files were deleted on purpose, this problem ends after a week.";
    LOG.warn("{}", message);
    Problem problem = Problem.of(Problem.Kind.STORAGE_FAILED, message);
    engineThread.execute(() -> events.reportOngoing(this, problem));
  }

  /** Ends the problem, if the problem has been reported. */
  private void end() {
    if (isReported) {
      isReported = false;
      engineThread.execute(() -> events.endProblem(this));
    }
  }
}
