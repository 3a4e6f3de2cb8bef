package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.Store;
import dev.pleach.replica.Position;
import dev.pleach.replica.StorageFinding;
import dev.pleach.replica.StorageStatus;
import dev.pleach.replica.internal.kernel.event.SyncTarget;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.PartialScopeRecord;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the status of one remote storage. Any thread may read the status. Only the storage's worker
 * thread changes the status, unless a method says otherwise.
 */
final class StorageStatusTracker {
  private static final int BACKLOG_MAX = 1_000;

  /** A log of a higher level comes first, because the other logs may wait for its blocks. */
  private static final Comparator<StorageFinding> FIRST_REPORTED =
      Comparator.comparing((StorageFinding log) -> !(log instanceof StorageFinding.NewerLevel))
          .thenComparing(StorageFinding::name);

  /**
   * The number of local commits since the start. {@link #commitsUploaded} counts those that are in
   * the storage.
   */
  private final AtomicLong commits = new AtomicLong();

  /**
   * The number of documents that awaited an upload at the start, until a sync succeeds. The number
   * is 1 while it is unknown, because 0 tells the user to unplug the drive.
   */
  private volatile long backlog = 1;

  private volatile long commitsUploaded;
  private long commitsInUpload;
  private volatile StorageStatus status;
  private volatile Map<ScopeId, StorageFinding> unreadLogs = Map.of();

  StorageStatusTracker(String address) {
    status =
        new StorageStatus(address, Optional.empty(), false, 0, 0, 0, List.of(), Optional.empty());
  }

  StorageStatus current() {
    StorageStatus now = status;
    return new StorageStatus(
        now.address(),
        now.lastSync(),
        now.isBusy(),
        now.blocksIn(),
        now.blocksOut(),
        backlog + commits.get() - commitsUploaded,
        now.findings(),
        now.trouble());
  }

  /** Describes a log of a target of which the last sync could not read all files, if any. */
  Optional<String> unreadLog(SyncTarget target) {
    return unreadLogs.entrySet().stream()
        .filter(one -> target.contains(one.getKey()))
        .map(Map.Entry::getValue)
        .min(FIRST_REPORTED)
        .map(StorageStatusTracker::describe);
  }

  static String describe(StorageFinding log) {
    return "the log " + log.name() + " is " + log.text();
  }

  /** Returns one log of a higher level for each scope in which the last sync has found one. */
  Map<ScopeId, StorageFinding> newerLogs() {
    Map<ScopeId, StorageFinding> logs = new HashMap<>(unreadLogs);
    logs.values().removeIf(log -> !(log instanceof StorageFinding.NewerLevel));
    return logs;
  }

  boolean hasFailure() {
    return status.trouble().isPresent();
  }

  /** Counts the documents that await an upload at the start. Runs on the engine thread. */
  void countBacklog(Store store, Store records, Set<ScopeId> joined) {
    ChangeLog changeLog = new ChangeLog(store.indexes());
    Set<ScopeId> partial = PartialScopeRecord.all(store);
    int count = 0;
    for (ScopeId scope : joined) {
      if (count < BACKLOG_MAX && !partial.contains(scope)) {
        Position uploaded =
            new StorageSyncState(records, status.address(), scope)
                .own()
                .map(StorageSyncState.OwnLog::position)
                .orElse(Position.START);
        count += changeLog.changes(scope, uploaded, BACKLOG_MAX - count).documents().size();
      }
    }
    backlog = count;
  }

  void clearBacklog() {
    backlog = 0;
  }

  /** Counts a local commit. Runs on the engine thread. */
  void onCommitted() {
    commits.incrementAndGet();
  }

  /** Runs on the engine thread, while the worker thread waits. */
  void onUploadStarted() {
    commitsInUpload = commits.get();
  }

  void onUploadFinished() {
    commitsUploaded = commitsInUpload;
  }

  void addBlockCounts(long in, long out) {
    status =
        new StorageStatus(
            status.address(),
            status.lastSync(),
            status.isBusy(),
            status.blocksIn() + in,
            status.blocksOut() + out,
            0,
            status.findings(),
            status.trouble());
  }

  void update(
      Map<ScopeId, ScopeSync> scopeSyncs,
      boolean isBusy,
      Optional<Instant> lastSync,
      Optional<String> failureMessage) {
    Map<ScopeId, StorageFinding> unread = new HashMap<>();
    scopeSyncs.forEach(
        (scope, scopeSync) ->
            scopeSync.reader().findings().unreadLogs().stream()
                .min(FIRST_REPORTED)
                .ifPresent(log -> unread.put(scope, log)));
    unreadLogs = unread;
    List<StorageFinding> findings =
        scopeSyncs.values().stream()
            .flatMap(scopeSync -> scopeSync.reader().findings().all().stream())
            .toList();
    status =
        new StorageStatus(
            status.address(),
            lastSync,
            isBusy,
            status.blocksIn(),
            status.blocksOut(),
            0,
            findings,
            failureMessage);
  }
}
