package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.SweepMark;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The stored state of an {@link ErasureSweep} that waits until a sync tool has had time to upload
 * the log that replaces the old logs.
 *
 * @param sweep the erasures that the sweep covers
 * @param logs the names of the logs that the sweep replaces
 * @param checkedSeconds the time of the last update, in seconds since 1970
 * @param elapsedSeconds how long the sweep had waited at that time
 * @param starts for the digest of each waiting record, the elapsed time at which the new log first
 *     had all blocks of the record
 */
record DeletionTimer(
    SweepMark sweep,
    Set<String> logs,
    long checkedSeconds,
    long elapsedSeconds,
    Map<Digest, Long> starts) {
  private static final long DELAY_SECONDS = 24 * 60 * 60;

  /** The timer advances in steps of at least this length, because each step is a disk write. */
  private static final long STEP_SECONDS = 10 * 60;

  DeletionTimer {
    logs = Set.copyOf(logs);
    starts = Map.copyOf(starts);
  }

  static DeletionTimer start(SweepMark sweep, Set<String> logs, long nowSeconds) {
    return new DeletionTimer(sweep, logs, nowSeconds, 0, Map.of());
  }

  /**
   * Returns the timer at a later time. A single step never covers the whole delay, because the
   * device may have been switched off together with its sync tool, or its clock may have jumped.
   *
   * @param records the digests of the records whose blocks are all in the new log
   */
  DeletionTimer advance(long nowSeconds, Set<Digest> records) {
    long step = nowSeconds - checkedSeconds;
    if (step >= 0 && step < STEP_SECONDS && starts.keySet().equals(records)) {
      return this;
    }
    long elapsed = elapsedSeconds + Math.max(0, Math.min(step, DELAY_SECONDS - STEP_SECONDS));
    Map<Digest, Long> next = new HashMap<>();
    records.forEach(record -> next.put(record, starts.getOrDefault(record, elapsed)));
    return new DeletionTimer(sweep, logs, nowSeconds, elapsed, next);
  }

  /** Returns true if a record has waited long enough to be deleted. */
  boolean hasExpired(Digest record) {
    return elapsedSeconds - starts.getOrDefault(record, elapsedSeconds) >= DELAY_SECONDS;
  }

  /**
   * Returns true if the waiting sweep continues. Further erasures wait for the first deletion,
   * because each sweep adds a copy of the scope to the storage.
   */
  boolean continuesAt(SweepMark now) {
    return now.equals(sweep)
        || (now.discards() == sweep.discards() && elapsedSeconds < DELAY_SECONDS);
  }
}
