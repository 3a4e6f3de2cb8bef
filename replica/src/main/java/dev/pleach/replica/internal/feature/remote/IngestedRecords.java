package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tracks the log records whose blocks are all on this device. The information outlasts a reset of
 * the read progress, so that the device does not wait for a lost file that the device has already
 * read or written. The information becomes invalid when documents of the scope are discarded.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class IngestedRecords {
  private final StorageSyncState syncState;
  private final BlockingEngineCalls engineCalls;
  private final LongSupplier discards;
  private final Map<String, ReadProgress> progressByName = new HashMap<>();

  /** The discard count for which the progress is valid. */
  private long validDiscards;

  /**
   * Creates an empty set.
   *
   * @param discards returns the current discard count of the scope
   */
  IngestedRecords(ScopeFolder folder, LongSupplier discards) {
    this.syncState = folder.syncState();
    this.engineCalls = folder.engineCalls();
    this.discards = discards;
  }

  /** Adds the completely read records, unless the progress may be older than the last discard. */
  void addAll(Map<String, ReadProgress> progress) {
    long current = discards.getAsLong();
    if (current != validDiscards) {
      if (engineCalls.call(syncState::swept).discards() != current) {
        return;
      }
      progressByName.clear();
      validDiscards = current;
    }
    progress.forEach(
        (name, read) -> {
          if (read.isComplete()) {
            progressByName.put(name, read);
          }
        });
  }

  /** Returns true for an added record, and for the last record of a former log of this device. */
  boolean contains(Digest record) {
    long current = discards.getAsLong();
    return (current == validDiscards
            && progressByName.values().stream().anyMatch(read -> read.digest().equals(record)))
        || engineCalls.call(syncState::abandoned).stream()
            .anyMatch(
                log -> log.discards() == current && Digest.sha256(log.record()).equals(record));
  }

  /** Returns the entry ends up to which this device has all blocks of a log. */
  Set<Long> endsOf(String log) {
    return discards.getAsLong() != validDiscards
        ? Set.of()
        : progressByName.values().stream()
            .filter(read -> read.log().equals(log))
            .flatMap(read -> read.ends().stream())
            .collect(Collectors.toSet());
  }
}
