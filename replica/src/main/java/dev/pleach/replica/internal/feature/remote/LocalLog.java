package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Hex;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.NewerVersionException;
import dev.pleach.port.Entropy;
import dev.pleach.port.IndexRow;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.OwnLog;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReplacedObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the state of this device's log of one scope, and checks that the remote storage still has
 * that log. {@link LocalLogPublisher} decides what the records contain.
 *
 * <p>If the stored record is not as this device left it, the storage or this device was emptied,
 * restored or replaced, and everything that this device knows about the storage may be wrong. That
 * state is then discarded, a new log is started, and everything that the storage lacks is written
 * to the new log.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class LocalLog {
  private static final Logger LOG = LoggerFactory.getLogger(LocalLog.class);
  private static final int NAME_BYTES = 16;

  /**
   * The time for which merged objects are retained, for readers that have an older record and until
   * the new record reaches them.
   */
  static final long REPLACED_RETENTION_SECONDS = 7L * 24 * 60 * 60;

  private static final int REPLACED_MAX = 128;
  private static final byte[] NONE = {};
  private static final String COPY_SUFFIX = "-copy";

  private final ScopeFolder folder;
  private final RemoteStorage storage;
  private final StorageSyncState syncState;
  private final BlockingEngineCalls engineCalls;
  private final Entropy entropy;
  private final WallClock clock;
  private final ManifestWriter manifests;

  private Optional<OwnLog> own = Optional.empty();
  private LogPage page = LogPage.EMPTY;

  /**
   * True if {@link #page} is the page of the current record. Otherwise the page is loaded when the
   * record is found.
   */
  private boolean isPageLoaded;

  /** The request of the current record. */
  private ReadRequest request = ReadRequest.NONE;

  /** The record numbers up to which the current record reports the other logs as read. */
  private Map<String, Long> reported = Map.of();

  private boolean isChecked;

  /**
   * True if a part of the log cannot be read, even though an object with the right name and length
   * may exist.
   */
  private boolean isSuspect;

  /** True if the stored record references objects that no longer exist. */
  private boolean isRewriting;

  /** True if an upload since the last reset of the position has omitted a corrupt document. */
  private boolean hasOmittedDocuments;

  LocalLog(ScopeFolder folder, Entropy entropy, WallClock clock) {
    this.folder = folder;
    this.storage = folder.storage();
    this.syncState = folder.syncState();
    this.engineCalls = folder.engineCalls();
    this.entropy = entropy;
    this.clock = clock;
    this.manifests = new ManifestWriter(folder, clock);
  }

  OwnLog own() {
    return own.orElseThrow();
  }

  LogPage page() {
    return page;
  }

  ReadRequest request() {
    return request;
  }

  Map<String, Long> reported() {
    return reported;
  }

  /** Returns true if the stored version of the log's record is known. */
  boolean isFound() {
    return own.flatMap(OwnLog::version).isPresent();
  }

  /** Returns true if a listing has the current version of the record, or no record exists yet. */
  boolean isListedIn(Map<String, String> names) {
    return own().version().equals(Optional.ofNullable(names.get(recordName())));
  }

  String name() {
    return own().name();
  }

  String recordName() {
    return LogRecord.nameOf(folder.name(), name());
  }

  /** Returns true if this device has added nothing to its log. */
  boolean isEmpty() {
    return own().added() == 0;
  }

  /**
   * Returns true if a reader that has read the log up to the given record number has read all its
   * entries.
   */
  boolean isFullyReadAt(long number) {
    return own().added() > 0 && number >= own().added();
  }

  /**
   * Returns true if the stored log has counted as a second copy without a reader, but the storage
   * now needs a reader. Returns false once {@link #verifyOrRestart} has loaded the log.
   */
  boolean hasOutdatedConfirmation() {
    return own.isEmpty()
        && storage.contents().isOnThisDevice()
        && engineCalls
            .call(syncState::own)
            .filter(log -> log.added() > 0 && log.record().length > 0)
            .filter(log -> folder.decodeRecord(log.record()).request().number() == 0)
            .isPresent();
  }

  /**
   * Checks that the log is as this device left it, and otherwise starts a new log.
   *
   * @param names the records in the folder, with their versions
   */
  LogStatus verifyOrRestart(SortedMap<String, String> names) {
    if (own.isEmpty()) {
      own = engineCalls.call(syncState::own);
    }
    if (own.isEmpty()) {
      startNewLog();
      return LogStatus.NEW;
    }
    String present = names.get(recordName());
    if (!isUnchanged(present) && !(loadNewerRecord() && isUnchanged(present))) {
      return restart(present != null);
    }
    return LogStatus.UNCHANGED;
  }

  /** Starts a new log, because the storage lacks a record that this device has written. */
  private LogStatus restart(boolean isListed) {
    if (isListed) {
      copyIfUnreadable(recordName(), own().record());
      LOG.info(
          "{}: the log of this device cannot be continued, as happens after a restore;"
              + " starting a new log and writing everything that the storage lacks",
          storage.address());
    } else {
      LOG.info(
          "{}: the log of this device is absent, as happens after an erasure or an upgrade;"
              + " starting a new log",
          storage.address());
    }
    startNewLog();
    return isListed ? LogStatus.CHANGED : LogStatus.DELETED;
  }

  /**
   * Loads the record with which a second sync with the same storage has continued this log. Returns
   * false if there is no such record.
   */
  private boolean loadNewerRecord() {
    Optional<OwnLog> newer =
        engineCalls
            .call(syncState::own)
            .filter(log -> log.name().equals(own().name()) && log.number() > own().number());
    if (newer.isPresent()) {
      own = newer;
      isPageLoaded = false;
    }
    return newer.isPresent();
  }

  /** Returns the record names that do not belong to a former log of this device. */
  Set<String> withoutFormerLogs(Set<String> records) {
    Set<String> others = new HashSet<>(records);
    for (StorageSyncState.AbandonedLog log : engineCalls.call(syncState::abandoned)) {
      String prefix = folder.name() + "/" + folder.decodeRecord(log.record()).log();
      others.removeIf(name -> name.startsWith(prefix));
    }
    return others;
  }

  /** Returns true if a former log of this device has reported that it has read other logs. */
  boolean hasFormerLogWithReports() {
    return engineCalls.call(syncState::abandoned).stream()
        .anyMatch(log -> !folder.decodeRecord(log.record()).seen().isEmpty());
  }

  /** Returns the time of the oldest entry in the record of this log, in seconds since 1970. */
  OptionalLong oldestEntrySeconds() {
    return page.entries().stream().mapToLong(LogEntry::seconds).min();
  }

  /**
   * Checks once that all objects that the log references exist. If some are missing, or the log is
   * suspect, discards the local state about the storage, so that everything is written again under
   * the same name. Returns true if the log is intact.
   */
  boolean checkIntact() {
    if (!isSuspect && (isChecked || hasObjects(_ -> true))) {
      isChecked = true;
      return true;
    }
    LOG.info("{}: files of this device were deleted; writing their data again", storage.address());
    // Objects that nothing lists would remain permanently, even after an erasure.
    List<Digest> former =
        new ArrayList<>(own().replaced().stream().map(ReplacedObject::content).toList());
    Predicate<LogEntry> collect = entry -> entry.address().map(former::add).orElse(true);
    page.walk(folder, collect, former::add);
    List<Digest> unlisted = former.subList(Math.min(former.size(), REPLACED_MAX), former.size());
    if (storage.contents().isOnThisDevice()) {
      reset(name(), manifests.retain(name(), own().number(), former));
    } else {
      reset(name(), own().number());
      unlisted.forEach(storage.contents()::drop);
    }
    long now = clock.millis() / 1_000;
    persist(
        own()
            .withReplaced(
                former.stream()
                    .limit(REPLACED_MAX)
                    .map(one -> new ReplacedObject(one, now))
                    .toList()));
    isRewriting = true;
    return false;
  }

  /**
   * Stores the last record next to an unreadable record, so that readers stop waiting for the log.
   * The unreadable file stays, because a sync tool may be delivering a record that this device
   * wrote before it was restored from a backup.
   */
  private void copyIfUnreadable(String name, byte[] record) {
    try {
      var _ = storage.names().read(name).map(found -> folder.decodeRecord(found.bytes()));
    } catch (NewerVersionException _) {
      // The record is intact, and the log reader reports its level.
    } catch (MalformedException _) {
      if (record.length > 0) {
        var _ = storage.names().write(name + COPY_SUFFIX, record, Optional.empty());
      }
    }
  }

  /** Discards the local state about the storage, and starts a new log. */
  void startNewLog() {
    byte[] name = new byte[NAME_BYTES];
    entropy.fill(name);
    reset(Hex.format(name), 0);
  }

  /**
   * Discards the local state about the storage, and starts an empty log with the given name and
   * number.
   */
  private void reset(String name, long number) {
    own.filter(log -> log.record().length > 0)
        .ifPresent(log -> rememberRecord(log.record(), !log.name().equals(name)));
    while (engineCalls.call(syncState::deleteSome)) {
      LOG.debug("{}: discarding the local state about the storage", storage.address());
    }
    byte[] record = own.filter(log -> log.name().equals(name)).map(OwnLog::record).orElse(NONE);
    Optional<String> version = record.length == 0 ? Optional.empty() : own().version();
    persist(
        new OwnLog(
            name, number, number, record, version, Optional.empty(), Position.START, List.of()));
    page = LogPage.EMPTY;
    reported = Map.of();
    request = ReadRequest.NONE;
    isPageLoaded = true;
    isChecked = true;
    isSuspect = false;
    hasOmittedDocuments = false;
  }

  /**
   * Remembers that this device has the blocks of the last record of a log, so that the device can
   * repair the log if a sync tool brings a record back.
   *
   * @param isAbandoned true to keep the record itself, so that an {@link ErasureSweep} can find the
   *     objects whatever happens to the log
   */
  private void rememberRecord(byte[] bytes, boolean isAbandoned) {
    LogRecord record = folder.decodeRecord(bytes);
    ReadProgress progress = ReadProgress.ofOwn(record, Digest.sha256(bytes));
    String name = folder.name() + "/" + record.log() + " " + record.number();
    engineCalls.run(
        () -> {
          List<IndexRow> rows = new ArrayList<>(List.of(syncState.putFormer(name, progress)));
          if (isAbandoned) {
            long discards = syncState.swept().discards();
            rows.add(syncState.put(new StorageSyncState.AbandonedLog(discards, bytes)));
          }
          syncState.write(rows);
        });
  }

  /**
   * Returns true if the stored record is as this device left it. A record that was being written
   * when the device stopped may not have arrived, and is written again.
   */
  private boolean isUnchanged(@Nullable String present) {
    if (own().record().length == 0) {
      return present == null;
    }
    if (present == null || !own().version().equals(Optional.of(present))) {
      Optional<NameSystem.Named> storedRecord = storage.names().read(recordName());
      Optional<String> version = storedRecord.map(NameSystem.Named::version);
      Optional<Digest> digest = storedRecord.map(named -> Digest.sha256(named.bytes()));
      if (!digest.equals(Optional.of(Digest.sha256(own().record())))) {
        if (own().version().isPresent() || !digest.equals(own().before())) {
          return false;
        }
        version = put(version);
      }
      recordVersion(version);
    }
    if (!isPageLoaded && isFound()) {
      setCurrent(folder.decodeRecord(own().record()));
    }
    return isFound();
  }

  private void setCurrent(LogRecord record) {
    page = record.page();
    reported = record.seen();
    request = record.request();
    isPageLoaded = true;
  }

  /** Persists the version, so that the next start need not read the record to recognize it. */
  private void recordVersion(Optional<String> version) {
    persist(own().withVersion(version));
  }

  private void persist(OwnLog log) {
    replaceStored(log, Map.of());
    own = Optional.of(log);
  }

  /**
   * Stores the state of the log, and the ranges of blocks that the log has.
   *
   * @throws LogDeletedException if a second sync with the same storage has stored another record.
   *     Only that record lists its blocks, and that record may not be in the storage yet.
   */
  private void replaceStored(OwnLog next, Map<DocumentId, RangeSet> stored) {
    Optional<OwnLog> expected = own;
    boolean isWritten =
        engineCalls.call(
            () -> {
              if (syncState.own().filter(found -> !isSameRecord(found, expected)).isPresent()) {
                return false;
              }
              List<IndexRow> rows = new ArrayList<>(List.of(syncState.put(next)));
              stored.forEach((document, ranges) -> rows.add(syncState.put(document, ranges)));
              syncState.write(rows);
              return true;
            });
    if (!isWritten) {
      forgetLog();
      throw new LogDeletedException(storage.address());
    }
  }

  private static boolean isSameRecord(OwnLog log, Optional<OwnLog> other) {
    return other
        .filter(one -> one.name().equals(log.name()) && one.number() == log.number())
        .isPresent();
  }

  /** Makes the next sync load the record as after a restart. */
  private void forgetLog() {
    own = Optional.empty();
    isPageLoaded = false;
    isChecked = false;
  }

  /** Returns true if the log awaits its repair by {@link #checkIntact}. */
  boolean isSuspect() {
    return isSuspect;
  }

  /** Records that the log could not be read completely. */
  void markSuspect() {
    isSuspect = true;
  }

  /**
   * Marks the log as suspect if the log references one of the given objects, and the storage lacks
   * that object. Must be called at each poll, because a sync tool can deliver the deletion of an
   * object later than the record that reports the object as missing.
   */
  void checkReportedObjects(Set<Digest> missing) {
    isSuspect |= !missing.isEmpty() && !hasObjects(missing::contains);
  }

  /**
   * Returns true while the log is being rewritten. The log then relies on no other log, because the
   * other writers may also be rewriting theirs, and each would omit what the other had.
   */
  boolean isRewriting() {
    return isRewriting;
  }

  /** Records that the storage has all blocks again. */
  void endRewrite() {
    isRewriting = false;
  }

  /**
   * Resets the upload position, because the storage may lack blocks of any document, not only of
   * changed ones.
   */
  void rewind() {
    setPosition(Position.START);
    hasOmittedDocuments = false;
  }

  /** Returns true if the storage may lack blocks of a document that is corrupt on this device. */
  boolean hasOmittedDocuments() {
    return hasOmittedDocuments;
  }

  void markOmittedDocuments() {
    hasOmittedDocuments = true;
  }

  /** Returns true if the storage has all pages, and the selected objects, of the log. */
  private boolean hasObjects(Predicate<Digest> isSelected) {
    Predicate<LogEntry> isIntact =
        entry -> entry.address().filter(isSelected).isEmpty() || entry.existsIn(storage.contents());
    return page.walk(folder, isIntact, _ -> {});
  }

  /**
   * Writes the next record, whose objects are already stored. The record is persisted locally
   * before other devices can read it.
   *
   * @param next the state of the log with that record
   * @param stored for each document, the ordinals of the blocks that the storage then has
   */
  void writeRecord(LogRecord record, OwnLog next, Map<DocumentId, RangeSet> stored) {
    OwnLog last = own();
    persistWithRanges(next, stored);
    own = Optional.of(next);
    setCurrent(record);
    Optional<String> version = put(last.version());
    recordVersion(version);
    if (version.isEmpty()) {
      if (storage.names().read(recordName()).filter(now -> !isOlder(now, last)).isEmpty()) {
        throw new LogDeletedException(storage.address());
      }
      throw new StorageException(
          storage.address() + ": another writer has modified the log of this device");
    }
  }

  /**
   * Updates the manifests in the folder of a sync tool, after a record with a new entry was
   * written.
   *
   * @param confirmed the newest number of this log that another device has read
   */
  void updateManifests(LogRecord record, long confirmed) {
    List<Digest> replaced = own().replaced().stream().map(ReplacedObject::content).toList();
    manifests.update(record, replaced, confirmed);
  }

  /** Returns true if a restore or a sync tool has brought an older record of a log back. */
  private boolean isOlder(NameSystem.Named stored, OwnLog log) {
    try {
      return folder.decodeRecord(stored.bytes()).number() < log.number();
    } catch (MalformedException | NewerVersionException _) {
      return false;
    }
  }

  private void persistWithRanges(OwnLog next, Map<DocumentId, RangeSet> stored) {
    try {
      replaceStored(next, stored);
    } catch (StoreException e) {
      // The store may have the rows, which mark blocks as uploaded. Only the stored record lists
      // these blocks.
      forgetLog();
      throw e;
    }
  }

  /**
   * Writes the record. Returns empty if another writer has modified it. The first record of a log
   * must appear in the listing afterwards. If a storage hid the files that it accepts, this log
   * would be considered lost, and everything would be rewritten at each poll.
   */
  private Optional<String> put(Optional<String> last) {
    Optional<String> version = storage.names().write(recordName(), own().record(), last);
    if (own().before().isEmpty()
        && !storage.names().list(folder.name()).containsKey(recordName())) {
      throw new StorageException(
          storage.address()
              + ": the data that this device has just written cannot be found there; a tool"
              + " that syncs the folder must leave all files on this device");
    }
    return version;
  }

  /**
   * Deletes the objects that were merged long ago, and returns the updated list of replaced
   * objects. While the merged objects may be only on this device, nothing is deleted: an object
   * that no longer fits into the list is left to the {@link ManifestWriter}.
   *
   * @param confirmed the newest number of this log that another device has read
   */
  List<ReplacedObject> expireReplaced(List<Digest> more, long confirmed) {
    boolean isSaved = !storage.contents().isOnThisDevice() || isFullyReadAt(confirmed);
    List<ReplacedObject> before = own().replaced();
    long now = clock.millis() / 1_000;
    List<ReplacedObject> kept = new ArrayList<>();
    for (ReplacedObject one : before) {
      boolean isTooMany = before.size() - before.indexOf(one) > REPLACED_MAX;
      if (isSaved && (one.seconds() + REPLACED_RETENTION_SECONDS < now || isTooMany)) {
        storage.contents().drop(one.content());
      } else if (!isTooMany) {
        kept.add(one);
      }
    }
    more.forEach(content -> kept.add(new ReplacedObject(content, now)));
    return kept;
  }

  void setPosition(Position position) {
    if (!position.equals(own().position())) {
      persist(own().withPosition(position));
    }
  }
}
