package dev.pleach.replica.internal.feature.remote;

import dev.pleach.replica.internal.feature.remote.StorageSyncState.PrecedingLog;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Identifies the logs of one scope that this device checks itself, and therefore does not read: the
 * log that the device writes, and the log that the device has written before its upgrade.
 *
 * @param log the name of the log that this device writes
 */
record LocalLogNames(String folder, String log, Optional<PrecedingLog> preceding) {
  /** The names before the first read, which match no log. */
  static final LocalLogNames NONE = new LocalLogNames("", "", Optional.empty());

  /** Returns the name of the record that this device writes. */
  String record() {
    return LogRecord.nameOf(folder, log);
  }

  Optional<String> precedingRecord() {
    return preceding.map(one -> folder + "/" + one.name());
  }

  boolean isLog(String name) {
    return log.equals(name) || preceding.filter(one -> one.name().equals(name)).isPresent();
  }

  boolean isRecord(String name) {
    return record().equals(name) || precedingRecord().filter(name::equals).isPresent();
  }

  boolean isRecordOrCopy(String name) {
    return name.startsWith(folder + "/" + log)
        || precedingRecord().filter(name::startsWith).isPresent();
  }

  /**
   * Returns the record number up to which another device has read the work of this device. The
   * numbers continue those of the preceding log, so a report about the new log counts only together
   * with a report about all entries of the preceding log.
   *
   * @param reported returns the number that the other device reports for a log, or 0
   */
  long readNumber(ToLongFunction<String> reported) {
    long precedingRead = preceding.map(one -> reported.applyAsLong(one.name())).orElse(0L);
    long precedingAdded = preceding.map(PrecedingLog::added).orElse(0L);
    return precedingRead < precedingAdded
        ? precedingRead
        : Math.max(precedingAdded, reported.applyAsLong(log));
  }
}
