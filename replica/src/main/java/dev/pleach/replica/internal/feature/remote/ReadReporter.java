package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides what the records of this device report about the other logs of one scope: how far this
 * device has read each log, and which objects this device could not find. Also decides when a
 * report needs a record of its own.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class ReadReporter {
  /** The maximum number of other logs for which a record reports the read progress. */
  private static final int SEEN_MAX = 800;

  /** The maximum number of missing objects that a record requests. */
  private static final int MAX_REPORTED_MISSING = 64;

  /** The objects that the log reports as missing on this device. */
  private Set<Digest> reportedMissing = Set.of();

  /** Returns the record numbers that the next record reports as read, by the name of the log. */
  static Map<String, Long> readNumbers(Map<String, ReadProgress> seen, String ownLog) {
    Map<String, Long> numbers = new TreeMap<>();
    reportable(seen).forEach(log -> numbers.merge(log.log(), log.number(), Math::max));
    numbers.remove(ownLog);
    return numbers;
  }

  private static Stream<ReadProgress> reportable(Map<String, ReadProgress> seen) {
    return seen.values().stream().filter(ReadProgress::isReportable).limit(SEEN_MAX);
  }

  /**
   * Returns true if another writer waits for a report, or a report must be withdrawn.
   *
   * @param reportedSeen the numbers that the current record reports as read
   */
  static boolean isDue(
      Map<String, ReadProgress> seen, Map<String, Long> reportedSeen, String ownLog) {
    return reportsLostRecord(seen, reportedSeen)
        || reportable(seen)
            .anyMatch(
                log ->
                    !log.log().equals(ownLog)
                        && Math.min(log.number(), log.request().number())
                            > reportedSeen.getOrDefault(log.log(), 0L));
  }

  /**
   * Returns true if the current record reports a record as read that has been rolled back. Readers
   * wait for that record until the report is withdrawn.
   */
  private static boolean reportsLostRecord(
      Map<String, ReadProgress> seen, Map<String, Long> reportedSeen) {
    Map<String, Long> newest = new HashMap<>();
    seen.values().forEach(log -> newest.merge(log.log(), log.number(), Math::max));
    return newest.entrySet().stream()
        .anyMatch(log -> reportedSeen.getOrDefault(log.getKey(), 0L) > log.getValue());
  }

  /**
   * Updates the list of missing objects, and returns true if it should be published. While a file
   * sync tool downloads a large folder, the list is long and keeps shrinking. It is therefore
   * published again only after half of the reported objects have arrived.
   */
  boolean updateMissing(Set<Digest> missing) {
    Set<Digest> stillMissing = new TreeSet<>(reportedMissing);
    stillMissing.retainAll(missing);
    boolean hasChanged =
        stillMissing.size() <= MAX_REPORTED_MISSING / 2 && !stillMissing.containsAll(missing);
    if (hasChanged) {
      Set<Digest> more = new TreeSet<>(missing);
      more.removeAll(stillMissing);
      more.stream().limit(MAX_REPORTED_MISSING / 2).forEach(stillMissing::add);
    }
    reportedMissing = stillMissing;
    return hasChanged;
  }

  /** Returns the objects that the next record reports as missing. */
  Set<Digest> missing() {
    return reportedMissing;
  }
}
