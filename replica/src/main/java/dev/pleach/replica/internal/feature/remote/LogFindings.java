package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerId;
import dev.pleach.replica.StorageFinding;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the anomalies that a {@link RemoteLogReader} finds in the logs of one scope, and the
 * reports that other devices have put into their records. Decides which anomalies are a sign of
 * data that this device lacks.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class LogFindings {
  /** Finds the name of a log in the name of its record, or of a copy of the record. */
  private static final Pattern LOG_NAME = Pattern.compile("/([0-9a-f]{32})");

  private final PeerId self;
  private final Supplier<SortedMap<String, ReadProgress>> progress;

  /** The findings of the last read. */
  private final List<StorageFinding> findings = new ArrayList<>();

  /** The devices whose logs the storage could not provide in the last read. */
  private final List<StorageFinding> unreachableWriters = new ArrayList<>();

  /** The rollbacks and forks by record name. Each remains until its log advances or is deleted. */
  private final SortedMap<String, StorageFinding> rollbacks = new TreeMap<>();

  /** The records that were unreadable in the last read, or whose objects were missing. */
  private final Set<String> withMissingFiles = new HashSet<>();

  /** For each log, the newest record number that any other device reports to have read. */
  private final Map<String, Long> newest = new HashMap<>();

  /**
   * The writer of a record, the record numbers up to which that device has read other logs, and the
   * objects that the device could not find.
   */
  private record ReadReport(PeerId writer, Map<String, Long> seen, Set<Digest> missing) {}

  /** The reports in the records that were read since the start, by record name. */
  private final Map<String, ReadReport> reports = new HashMap<>();

  /** The record name of this device's log in the last read. */
  private String ownRecord = "";

  /**
   * Creates an empty collection.
   *
   * @param progress returns the current read progress of the logs, by record name
   */
  LogFindings(PeerId self, Supplier<SortedMap<String, ReadProgress>> progress) {
    this.self = self;
    this.progress = progress;
  }

  /** Discards the findings of the last read, and all information about deleted records. */
  void beginRead(Set<String> names, String own) {
    ownRecord = own;
    findings.clear();
    withMissingFiles.clear();
    reports.keySet().retainAll(names);
    rollbacks.keySet().retainAll(names);
  }

  /** Discards the information about records that this device has deleted. */
  void onDeleted(Set<String> names) {
    findings.removeIf(finding -> names.contains(finding.name()));
    withMissingFiles.removeAll(names);
    reports.keySet().removeAll(names);
    rollbacks.keySet().removeAll(names);
  }

  void add(StorageFinding finding) {
    findings.add(finding);
  }

  /** Completes a read with the result of {@code NameSystem.unreachableWriters}. */
  void setUnreachableWriters(Map<String, String> reasons) {
    unreachableWriters.clear();
    reasons.forEach(
        (writer, reason) ->
            unreachableWriters.add(
                new StorageFinding.Incomplete(writer, Optional.empty(), 1, reason)));
  }

  void addUnreadable(String name, String reason) {
    addMissingFile(name);
    add(
        new StorageFinding.Incomplete(
            name,
            Optional.empty(),
            1,
            "its record cannot be read ("
                + reason
                + "); its writer, or a device that has read the log, will write the data again"));
  }

  void addMissingFile(String name) {
    withMissingFiles.add(name);
  }

  boolean hasMissingFile(String name) {
    return withMissingFiles.contains(name);
  }

  /**
   * Compares a record with the records of the same log that were read earlier. Returns true if the
   * record is older than the previous record with that name.
   */
  boolean detectRollback(String name, LogRecord record, Digest digest) {
    Optional<PeerId> writer = Optional.of(new PeerId(record.writer()));
    ReadProgress before = progress.get().get(name);
    boolean isRolledBack = false;
    if (before != null && before.log().equals(record.log())) {
      if (before.number() > record.number()) {
        isRolledBack = true;
        rollbacks.put(
            name, new StorageFinding.RolledBack(name, writer, before.number(), record.number()));
      } else if (before.number() < record.number()) {
        rollbacks.remove(name);
      }
    }
    boolean isForked =
        record.number() != DamagedLogRepair.PLACEHOLDER_NUMBER
            && progress.get().values().stream()
                .anyMatch(
                    other ->
                        other.log().equals(record.log())
                            && other.number() == record.number()
                            && !other.digest().equals(digest));
    if (isForked) {
      rollbacks.put(name, new StorageFinding.Forked(name, writer, record.number()));
    }
    return isRolledBack;
  }

  /**
   * Adds the reports of the records that have been read. Then detects stale records, using the
   * record numbers up to which other writers report to have read each log.
   */
  void addReports(List<LogReadState> readings) {
    for (LogReadState log : readings) {
      LogRecord record = log.record();
      reports.put(log.name(), new ReadReport(log.writer(), record.seen(), record.missing()));
      Map<String, Long> seen = new HashMap<>(record.seen());
      if (log.writer().equals(self)) {
        seen.remove(LogRecord.logOf(ownRecord)); // A placeholder confirms nothing here.
      }
      seen.forEach((other, upTo) -> newest.merge(other, upTo, Math::max));
    }
    // The copies that sync tools make are older, and are ignored.
    Map<String, Long> newestStored = new HashMap<>();
    progress.get().values().forEach(log -> newestStored.merge(log.log(), log.number(), Math::max));
    progress
        .get()
        .forEach(
            (name, log) -> {
              long known = readByOthers(log.log());
              if (known > log.number()
                  && log.number() != DamagedLogRepair.PLACEHOLDER_NUMBER
                  && newestStored.getOrDefault(log.log(), 0L) == log.number()) {
                add(new StorageFinding.Stale(name, Optional.empty(), log.number(), known));
              }
            });
  }

  /** Returns the anomalies of the last read that no other record has made irrelevant. */
  List<StorageFinding> all() {
    return relevant(Stream.concat(rollbacks.values().stream(), findings.stream()));
  }

  private List<StorageFinding> relevant(Stream<StorageFinding> found) {
    return Stream.concat(found.filter(one -> !isObsolete(one)), unreachableWriters.stream())
        .toList();
  }

  /** Returns true if the last read has found no sign of data that this device lacks. */
  boolean hasReadAll() {
    return all().isEmpty();
  }

  /**
   * Returns the findings about logs that have a higher level, or whose files have not arrived. A
   * log with rejected blocks is not late, because further files would not change the result.
   */
  List<StorageFinding> unreadLogs() {
    return relevant(
        findings.stream()
            .filter(
                one ->
                    one instanceof StorageFinding.Stale
                        || one instanceof StorageFinding.NewerLevel
                        || withMissingFiles.contains(one.name())));
  }

  /** Returns the names of the records that have a higher level. */
  List<String> newerRecords() {
    return findings.stream()
        .filter(StorageFinding.NewerLevel.class::isInstance)
        .map(StorageFinding::name)
        .toList();
  }

  /** Returns the logs that have an unreadable record, and no other record. */
  Set<String> unreadableLogs() {
    Set<String> logs = new TreeSet<>();
    withMissingFiles.stream()
        .filter(name -> !name.startsWith(ownRecord))
        .forEach(name -> logOf(name).ifPresent(logs::add));
    progress.get().values().forEach(read -> logs.remove(read.log()));
    newerRecords().forEach(name -> logOf(name).ifPresent(logs::remove));
    return logs;
  }

  /** Returns the logs of which another device has read a newer record than the storage has. */
  Set<String> staleLogs() {
    return unreadLogs().stream()
        .filter(StorageFinding.Stale.class::isInstance)
        .flatMap(one -> Optional.ofNullable(progress.get().get(one.name())).stream())
        .map(ReadProgress::log)
        .collect(Collectors.toSet());
  }

  private static Optional<String> logOf(String name) {
    Matcher log = LOG_NAME.matcher(name);
    return log.find() ? Optional.of(log.group(1)) : Optional.empty();
  }

  /** Returns true for a finding about a foreign file, or a record that another one supersedes. */
  private boolean isObsolete(StorageFinding finding) {
    String name = finding.name();
    ReadProgress read = progress.get().get(name);
    if (finding instanceof StorageFinding.Forked || finding instanceof StorageFinding.NewerLevel) {
      return false;
    }
    if (name.startsWith(ownRecord)) {
      return true;
    }
    if (read != null && finding instanceof StorageFinding.RolledBack) {
      return isAbandoned(name, read.log());
    }
    if (read != null && finding instanceof StorageFinding.Stale) {
      return isAbandoned(name, read.log()) || reportedNumber(read.log()) <= read.number();
    }
    if (read != null && finding.writer().isPresent()) {
      return hasCompleteCopy(name, read.log(), read.number() + 1);
    }
    return logOf(name)
        .map(log -> hasCompleteCopy(name, log, read == null ? 0 : read.number()))
        .orElse(true);
  }

  /** Returns true if the writer of a record has started a new log, to which it writes all data. */
  private boolean isAbandoned(String name, String log) {
    ReadReport report = reports.get(name);
    return report != null
        && (report.writer().equals(self)
            || reports.values().stream()
                .anyMatch(
                    one -> one.writer().equals(report.writer()) && one.seen().containsKey(log)));
  }

  private boolean hasCompleteCopy(String name, String log, long minNumber) {
    return progress.get().entrySet().stream()
        .filter(one -> !one.getKey().equals(name))
        .map(Map.Entry::getValue)
        .anyMatch(one -> one.log().equals(log) && one.isComplete() && one.number() >= minNumber);
  }

  /** Returns the newest record number of a log that another device is known to have read. */
  long readByOthers(String log) {
    return newest.getOrDefault(log, 0L);
  }

  /** Returns the newest record number of a log that the current records report as read. */
  long reportedNumber(String log) {
    return reports.values().stream()
        .mapToLong(report -> report.seen().getOrDefault(log, 0L))
        .max()
        .orElse(0);
  }

  /** Returns the objects that the records of other devices currently report as missing. */
  Set<Digest> missingOnOtherDevices() {
    return reports.values().stream()
        .filter(report -> !report.writer().equals(self))
        .flatMap(report -> report.missing().stream())
        .collect(Collectors.toSet());
  }
}
