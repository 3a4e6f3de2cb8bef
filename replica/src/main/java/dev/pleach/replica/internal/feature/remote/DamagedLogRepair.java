package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.NameSystem;
import dev.pleach.port.WallClock;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the damaged logs of one scope that no device continues. For example, the laptop that has
 * written a log is gone, and the sync tool loses a file of that log. A new device would wait for
 * the file for ever, even after this device has uploaded the same blocks again.
 *
 * <p>A log that has lost an object or its newest record is deleted, after this device has written
 * everything to its own log. An unreadable record is never deleted, because a sync tool may still
 * be writing a newer record with unknown blocks. Such a record gets a placeholder, which readers
 * accept as its copy. The rules are in docs/spec/logs.md.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class DamagedLogRepair {
  /** The record number of a placeholder. All other records have higher numbers. */
  static final long PLACEHOLDER_NUMBER = 0;

  private static final Logger LOG = LoggerFactory.getLogger(DamagedLogRepair.class);
  private static final String PLACEHOLDER_SUFFIX = "-placeholder";

  private final ScopeFolder folder;
  private final LocalLog log;
  private final LocalLogPublisher publisher;
  private final RemoteLogReader reader;
  private final IngestedRecords ingested;
  private final ContentFetcher fetcher;
  private final WallClock clock;

  /** The logs that were damaged in the last poll. */
  private Set<String> damaged = Set.of();

  /** The logs that were damaged in the last two polls. */
  private Set<String> damagedTwice = Set.of();

  DamagedLogRepair(
      ScopeFolder folder,
      LocalLog log,
      LocalLogPublisher publisher,
      RemoteLogReader reader,
      IngestedRecords ingested,
      ContentFetcher fetcher,
      WallClock clock) {
    this.folder = folder;
    this.log = log;
    this.publisher = publisher;
    this.reader = reader;
    this.ingested = ingested;
    this.fetcher = fetcher;
    this.clock = clock;
  }

  /**
   * Returns true while a log awaits its deletion. This device then relies on no other log, because
   * another device may concurrently delete a log that has the same blocks.
   */
  boolean isRunning() {
    return !damaged.isEmpty();
  }

  /**
   * Updates the damaged logs. Must be called once in each poll, after the read.
   *
   * @param resetStoredBlocks discards the information about which blocks the storage has
   * @return true if the repair has just begun, so that the logs must be read again
   */
  boolean update(Runnable resetStoredBlocks) {
    Set<String> found = findDamaged();
    boolean isBeginning = !isRunning() && !found.isEmpty();
    if (isBeginning) {
      resetStoredBlocks.run();
    }
    damagedTwice = new HashSet<>(damaged);
    damagedTwice.retainAll(found);
    damaged = found;
    return isBeginning;
  }

  /** Returns the logs that no new device can read, and whose blocks are all on this device. */
  private Set<String> findDamaged() {
    Set<String> found = new TreeSet<>();
    LogFindings findings = reader.findings();
    for (LogReadState one : reader.withSkippedFiles()) {
      // The report of a second device shows that the file is not only absent from this copy.
      if (!Collections.disjoint(one.missingFiles(), findings.missingOnOtherDevices())
          && !mayBeLate(one)) {
        found.add(one.record().log());
      }
    }
    findings.staleLogs().stream().filter(this::hasNewestReportedRecord).forEach(found::add);
    found.remove(log.name()); // The copies of this device's record share its objects.
    reader.logs().values().stream()
        .filter(read -> !read.isComplete())
        .forEach(read -> found.remove(read.log()));
    return found;
  }

  /**
   * Returns true if a missing file may never have arrived, although this device has its blocks. A
   * writer moves old entries into new objects and pages, which a device that has those entries does
   * not fetch. Such a file counts as late for as long as a writer retains the replaced objects.
   */
  private boolean mayBeLate(LogReadState one) {
    LogPage page = one.record().page();
    long written = page.entries().stream().mapToLong(LogEntry::seconds).max().orElse(0);
    return clock.millis() / 1_000 - written < LocalLog.REPLACED_RETENTION_SECONDS
        && (page.older().filter(one.missingFiles()::contains).isPresent()
            || one.record().replaced().stream().anyMatch(old -> fetcher.get(old).isPresent()));
  }

  private boolean hasNewestReportedRecord(String name) {
    return ingested.newestNumberOf(name).orElse(-1) >= reader.findings().reportedNumber(name);
  }

  /**
   * Deletes the logs that were damaged in two consecutive polls. The caller guarantees that this
   * device's log has all local blocks of the scope, and would survive the loss of this device.
   *
   * @return the names of the deleted records
   */
  Set<String> deleteDamaged() {
    Set<String> deleted = new HashSet<>();
    for (String name : damagedTwice) {
      Map<String, LogFiles> records = unchangedRecordsOf(name);
      Set<Digest> digests = new HashSet<>();
      records.values().forEach(files -> digests.add(files.digest()));
      DeletionPermit permit = new DeletionPermit.Receipt(digests);
      records.forEach((record, files) -> files.delete(Optional.of(record), folder, permit));
      deleted.addAll(records.keySet());
    }
    if (!deleted.isEmpty()) {
      LOG.info(
          "{}: deleted the damaged logs {} after writing their data again",
          folder.storage().address(),
          deleted);
    }
    return deleted;
  }

  /**
   * Returns the records of a log by name, or an empty map if one of them has changed since this
   * device has read it. The records of one log share their objects, so they are deleted together.
   */
  private Map<String, LogFiles> unchangedRecordsOf(String name) {
    Map<String, LogFiles> records = new TreeMap<>();
    for (Map.Entry<String, ReadProgress> read : reader.logs().entrySet()) {
      if (read.getValue().log().equals(name)) {
        Optional<NameSystem.Named> stored =
            folder
                .storage()
                .names()
                .read(read.getKey())
                .filter(now -> Digest.sha256(now.bytes()).equals(read.getValue().digest()));
        if (stored.isEmpty() || !read.getValue().isComplete()) {
          return Map.of();
        }
        records.put(read.getKey(), LogFiles.of(stored.get(), folder, fetcher));
      }
    }
    return Collections.unmodifiableMap(records);
  }

  /**
   * Writes a placeholder for each log that has only unreadable records, if this device has read the
   * log earlier. The caller guarantees that the storage has all local blocks of the scope. The read
   * progress has no entry for such a log, so no block counts as stored because of that log.
   *
   * @return true if a placeholder was written
   */
  boolean writePlaceholders() {
    boolean hasWritten = false;
    NameSystem names = folder.storage().names();
    for (String name : reader.findings().unreadableLogs()) {
      if (hasNewestReportedRecord(name)) {
        String record = LogRecord.nameOf(folder.name(), name) + PLACEHOLDER_SUFFIX;
        Optional<String> last = names.read(record).map(NameSystem.Named::version);
        hasWritten |= names.write(record, publisher.newPlaceholder(name), last).isPresent();
      }
    }
    return hasWritten;
  }
}
