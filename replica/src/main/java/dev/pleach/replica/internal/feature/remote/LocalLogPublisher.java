package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Hex;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.sync.DocumentPacks;
import dev.pleach.port.Entropy;
import dev.pleach.port.IndexRow;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.feature.remote.LogWriter.AppendResult;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.OwnLog;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReadProgress;
import dev.pleach.replica.internal.feature.remote.StorageSyncState.ReplacedObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this device's log of one scope to a remote storage. {@link RemoteLogReader} reads the logs
 * of other devices.
 *
 * <p>If the stored record is not as this device left it, the storage or this device was emptied,
 * restored or replaced, and everything that this device knows about the storage may be wrong. That
 * state is then discarded, a new log is started, and everything that the storage lacks is written
 * to the new log.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class LocalLogPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(LocalLogPublisher.class);
  private static final int NAME_BYTES = 16;

  /** The size of the packs that are written as one message, in bytes. */
  private static final int MESSAGE_BYTES = 3 << 17;

  /**
   * The time for which merged objects are retained, for readers that have an older record and until
   * the new record reaches them.
   */
  static final long REPLACED_RETENTION_SECONDS = 7L * 24 * 60 * 60;

  private static final int REPLACED_MAX = 128;

  private static final byte[] NONE = {};
  private static final String COPY_SUFFIX = "-copy";

  private final ScopeId scope;
  private final RemoteStorage storage;
  private final StorageSyncState syncState;
  private final LogCipher cipher;
  private final BlockingEngineCalls engineCalls;
  private final SigningKey key;
  private final Entropy entropy;
  private final WallClock clock;
  private final LongConsumer written;
  private final LogWriter writer;
  private final String folder;
  private final ReadReporter reporter = new ReadReporter();

  private Optional<OwnLog> own = Optional.empty();
  private LogPage page = LogPage.EMPTY;

  /**
   * True if {@link #page} is the page of the current record. Otherwise the page is loaded when the
   * record is found.
   */
  private boolean isPageLoaded;

  /** The request of the current record. */
  private ReadRequest request = ReadRequest.NONE;

  private boolean isChecked;
  private boolean hasPublishedSinceStart;

  /**
   * True if a part of the log cannot be read, even though an object with the right name and length
   * may exist.
   */
  private boolean isSuspect;

  /** True if the stored record references objects that no longer exist. */
  private boolean isRewriting;

  /** True if an upload since the last reset of the position has omitted a corrupt document. */
  private boolean hasOmittedDocuments;

  /**
   * Creates the publisher of this device's log.
   *
   * @param key the key that signs the log
   * @param written receives the number of blocks each time blocks have been written
   */
  LocalLogPublisher(
      ScopeFolder scopeFolder,
      SigningKey key,
      Entropy entropy,
      WallClock clock,
      LongConsumer written) {
    this.scope = scopeFolder.scope();
    this.folder = scopeFolder.name();
    this.storage = scopeFolder.storage();
    this.syncState = scopeFolder.syncState();
    this.cipher = scopeFolder.cipher();
    this.engineCalls = scopeFolder.engineCalls();
    this.key = key;
    this.entropy = entropy;
    this.clock = clock;
    this.written = written;
    this.writer = new LogWriter(scope, storage.contents(), cipher);
  }

  private OwnLog own() {
    return own.orElseThrow();
  }

  /** Returns true if the stored version of the log's record is known. */
  boolean isFound() {
    return own.flatMap(OwnLog::version).isPresent();
  }

  /** Returns true if a listing has the current version of the record, or no record exists yet. */
  boolean isListedIn(Map<String, String> names) {
    return own().version().equals(Optional.ofNullable(names.get(recordName())));
  }

  /** Returns the name of the log. */
  String logName() {
    return own().name();
  }

  /** Returns the name of the log's record. */
  String recordName() {
    return folder + "/" + own().name();
  }

  /** The state in which the log was found in the storage. */
  enum LogStatus {
    /** The log is as this device left it. */
    UNCHANGED,
    /** The log is unchanged, and this device may have added copies of its former records. */
    RESUMED,
    /** There is no log, because this device has never written to the storage. */
    NEW,
    /** The record was replaced, for example by an older record. */
    CHANGED,
    /** The record was deleted. */
    DELETED;

    /** Returns true if the local state about the storage was discarded, and a new log begun. */
    boolean isRestarted() {
      return this == CHANGED || this == DELETED;
    }
  }

  /**
   * Checks that the log is as this device left it, and otherwise starts a new log.
   *
   * @param names the records in the folder, with their versions
   */
  LogStatus verifyOrRestart(SortedMap<String, String> names) {
    boolean isFirstCall = own.isEmpty();
    if (isFirstCall) {
      own = engineCalls.call(syncState::own);
    }
    if (own.isEmpty()) {
      reset(newName(), 0);
      return LogStatus.NEW;
    }
    String present = names.get(recordName());
    if (!isUnchanged(present) && !(loadNewerRecord() && isUnchanged(present))) {
      boolean isListed = names.containsKey(recordName());
      if (isListed) {
        copyIfUnreadable(recordName(), own().record());
        LOG.info(
            "{}: the log of this device is not as it was left, as happens after a restore;"
                + " starting a new log and writing everything that the storage lacks",
            storage.address());
      } else {
        LOG.info(
            "{}: a log of this device was deleted, as happens after an erasure; starting a"
                + " new log",
            storage.address());
      }
      reset(newName(), 0);
      return isListed ? LogStatus.CHANGED : LogStatus.DELETED;
    }
    return isFirstCall && copyAbandonedRecords(names.keySet())
        ? LogStatus.RESUMED
        : LogStatus.UNCHANGED;
  }

  /**
   * Loads the record with which a second sync with the same storage has continued this log. Returns
   * false if there is no such record.
   */
  private boolean loadNewerRecord() {
    Optional<OwnLog> newer =
        engineCalls
            .call(syncState::own)
            .filter(log -> log.name().equals(logName()) && log.number() > own().number());
    if (newer.isPresent()) {
      own = newer;
      isPageLoaded = false;
    }
    return newer.isPresent();
  }

  /**
   * Adds the copies that earlier releases have not written when they replaced an unreadable log.
   * Returns false if no former log of this device can need a copy.
   */
  private boolean copyAbandonedRecords(Set<String> names) {
    boolean hasCandidates = false;
    for (StorageSyncState.AbandonedLog log : engineCalls.call(syncState::abandoned)) {
      String name = folder + "/" + LogRecord.read(cipher.decrypt(log.record()), folder).log();
      if (names.contains(name) && !names.contains(name + COPY_SUFFIX)) {
        copyIfUnreadable(name, log.record());
        hasCandidates = true;
      }
    }
    return hasCandidates;
  }

  /** Returns true if a former log of this device has reported that it has read other logs. */
  boolean hasFormerLogWithReports() {
    return engineCalls.call(syncState::abandoned).stream()
        .anyMatch(log -> !LogRecord.read(cipher.decrypt(log.record()), folder).seen().isEmpty());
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
    if (!isSuspect && (isChecked || isComplete())) {
      isChecked = true;
      return true;
    }
    LOG.info("{}: files of this device were deleted; writing their data again", storage.address());
    // Objects that nothing lists would remain permanently, even after an erasure.
    List<Digest> former =
        new ArrayList<>(own().replaced().stream().map(ReplacedObject::content).toList());
    var unused = walk(entry -> entry.address().map(former::add).orElse(true), former::add);
    reset(own().name(), own().number());
    long now = clock.millis() / 1_000;
    former
        .subList(Math.min(former.size(), REPLACED_MAX), former.size())
        .forEach(storage.contents()::drop);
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
      var unused =
          storage
              .names()
              .read(name)
              .map(found -> LogRecord.read(cipher.decrypt(found.bytes()), folder));
    } catch (MalformedException e) {
      if (record.length > 0) {
        var unused = storage.names().write(name + COPY_SUFFIX, record, Optional.empty());
      }
    }
  }

  /** Discards the local state about the storage, and starts a new log. */
  void startNewLog() {
    reset(newName(), 0);
  }

  private String newName() {
    byte[] random = new byte[NAME_BYTES];
    entropy.fill(random);
    return Hex.format(random);
  }

  /**
   * Discards the local state about the storage, and starts an empty log with the given name and
   * number.
   */
  private void reset(String name, long number) {
    own.filter(log -> log.record().length > 0)
        .ifPresent(log -> rememberLastRecord(log, !log.name().equals(name)));
    while (engineCalls.call(syncState::deleteSome)) {
      LOG.debug("{}: discarding the local state about the storage", storage.address());
    }
    byte[] record = own.filter(log -> log.name().equals(name)).map(OwnLog::record).orElse(NONE);
    Optional<String> version = record.length == 0 ? Optional.empty() : own().version();
    persist(
        new OwnLog(
            name, number, number, record, version, Optional.empty(), Position.START, List.of()));
    page = LogPage.EMPTY;
    reporter.setReported(Map.of());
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
  private void rememberLastRecord(OwnLog log, boolean isAbandoned) {
    LogRecord record = LogRecord.read(cipher.decrypt(log.record()), folder);
    ReadProgress progress = ReadProgress.ofOwn(record, Digest.sha256(log.record()));
    engineCalls.run(
        () -> {
          List<IndexRow> rows = new ArrayList<>();
          rows.add(syncState.putFormer(recordName() + " " + record.number(), progress));
          if (isAbandoned) {
            long discards = syncState.swept().discards();
            rows.add(syncState.put(new StorageSyncState.AbandonedLog(discards, log.record())));
          }
          syncState.write(rows);
        });
  }

  /**
   * Returns true if the stored record is as this device left it. A record that was being written
   * when the device stopped may not have arrived, and is written again.
   */
  private boolean isUnchanged(@Nullable String present) {
    if (own().number() == 0) {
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
      LogRecord record = LogRecord.read(cipher.decrypt(own().record()), folder);
      page = record.page();
      reporter.setReported(record.seen());
      request = record.request();
      isPageLoaded = true;
    }
    return isFound();
  }

  /**
   * Persists the version of the stored record, so that the next start need not read the record to
   * recognize it.
   */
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
  void checkReportedObjects(Set<Digest> reported) {
    Predicate<LogEntry> isIntact =
        entry -> entry.address().filter(reported::contains).isEmpty() || exists(entry);
    if (!reported.isEmpty() && !walk(isIntact, older -> {})) {
      markSuspect();
    }
  }

  /**
   * Returns true while the log is being rewritten. The log then relies on no other log, because the
   * other writers may also be rewriting theirs, and each would omit what the other had.
   */
  boolean isRewriting() {
    return isRewriting;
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

  /**
   * Returns an empty record for another log. The record reports this device's log as read, so that
   * a reader recognizes an older record of this device, which lacks the blocks, as stale. The
   * report about the other log tells a reader not to wait for that log.
   */
  byte[] newPlaceholder(String log) {
    LogRecord record =
        new LogRecord(
            LogPage.EMPTY,
            key.publicKey(),
            log,
            DamagedLogRepair.PLACEHOLDER_NUMBER,
            Map.of(logName(), own().added(), log, DamagedLogRepair.PLACEHOLDER_NUMBER),
            Set.of(),
            Set.of(),
            ReadRequest.NONE);
    return cipher.encrypt(record.toBytes(key, folder));
  }

  private boolean exists(LogEntry entry) {
    return entry.address().isEmpty()
        || storage.contents().has(entry.address().get(), (int) entry.length());
  }

  /** Returns true if all objects that the log references exist. */
  private boolean isComplete() {
    return walk(this::exists, older -> {});
  }

  /**
   * Visits the entries and pages of the log. Returns false if the entry visitor returns false or a
   * page is missing.
   */
  private boolean walk(Predicate<LogEntry> entries, Consumer<Digest> pages) {
    Optional<LogPage> at = Optional.of(page);
    while (at.isPresent()) {
      if (!at.get().entries().stream().allMatch(entries)) {
        return false;
      }
      Optional<Digest> older = at.get().older();
      if (older.isEmpty()) {
        return true;
      }
      pages.accept(older.get());
      at = storage.contents().get(older.get()).map(bytes -> LogPage.read(cipher.decrypt(bytes)));
    }
    return false;
  }

  /** Writes all local blocks that the storage lacks, and returns their number. */
  long writeAll(Map<String, ReadProgress> seen, Set<Digest> missing) {
    boolean shouldReport = reporter.updateMissing(missing);
    long blocks =
        write(
            seen,
            () ->
                UploadScanner.since(
                    scope, syncState, engineCalls.store(), engineCalls.rows(), own().position()));
    if (blocks == 0
        && (isRewriting || shouldReport || reporter.isDue(seen, logName()) || isRequestDue(seen))) {
      acknowledge(seen);
    }
    isRewriting = false;
    return blocks;
  }

  /** Returns true if this device must ask the readers to confirm its log. */
  private boolean isRequestDue(Map<String, ReadProgress> seen) {
    return request.number() < awaitedNumber(own().added()) || mayHaveBeenSkipped(seen);
  }

  /**
   * Returns true if an earlier process has left an unconfirmed record whose size may equal that of
   * the last copied record. A sync tool that compares only sizes then needs one more record.
   */
  private boolean mayHaveBeenSkipped(Map<String, ReadProgress> seen) {
    long confirmed = seen.values().stream().mapToLong(ReadProgress::confirmed).max().orElse(0);
    return !hasPublishedSinceStart
        && confirmed > 0
        && confirmed < request.number()
        && own().number() - confirmed >= LogRecord.SIZE_PERIOD;
  }

  private long awaitedNumber(long added) {
    return storage.contents().isOnThisDevice() ? added : 0;
  }

  /** Returns the newest list of chunks that the current record asks the readers to confirm. */
  Optional<Digest> chunkList() {
    return request.chunkList();
  }

  /**
   * Publishes a record with another list of chunks. A new list needs a new report from a reader.
   */
  void setChunkList(Optional<Digest> list, Map<String, ReadProgress> seen) {
    publish(new AppendResult(page, List.of()), seen, Map.of(), Optional.empty(), list);
  }

  /** Returns true if this device has added nothing to its log. */
  boolean isEmpty() {
    return own().added() == 0;
  }

  /** Publishes how far the other logs have been read, even though there are no new blocks. */
  void acknowledge(Map<String, ReadProgress> seen) {
    setChunkList(chunkList(), seen);
  }

  /**
   * Returns true if a reader that has read the log up to the given record number has read all its
   * entries.
   */
  boolean isFullyReadAt(long number) {
    return own().added() > 0 && number >= own().added();
  }

  /** Writes the blocks of the given authors in the given documents. */
  long write(
      Map<String, ReadProgress> seen, Set<AuthorId> authors, Collection<DocumentId> documents) {
    return write(
        seen,
        () ->
            UploadScanner.of(
                scope, syncState, engineCalls.store(), engineCalls.rows(), authors, documents));
  }

  private long write(Map<String, ReadProgress> seen, Supplier<UploadScanner> search) {
    UploadScanner scanner = engineCalls.call(search);
    List<byte[]> packs = new ArrayList<>();
    Map<DocumentId, RangeSet> stored = new HashMap<>();
    long blocks = 0;
    long reported = 0;
    long bytes = 0;
    boolean isLast = false;
    while (!isLast) {
      UploadScanner.UploadBatch part = engineCalls.call(() -> scanner.next(stored));
      hasOmittedDocuments |= scanner.hasOmittedDocuments();
      int known = packs.size();
      part.documents().forEach((name, some) -> packs.addAll(DocumentPacks.write(name, some)));
      bytes += packs.subList(known, packs.size()).stream().mapToLong(pack -> pack.length).sum();
      stored.putAll(part.stored());
      blocks += part.blocks();
      isLast = part.isLast();
      if (bytes >= MESSAGE_BYTES || isLast && !packs.isEmpty()) {
        add(LogMessage.of(scope, packs), seen, stored, part.position());
        written.accept(blocks - reported);
        reported = blocks;
        packs.clear();
        stored.clear();
        bytes = 0;
      } else if (isLast) {
        part.position().ifPresent(this::setPosition);
      }
    }
    return blocks;
  }

  private void add(
      LogMessage message,
      Map<String, ReadProgress> seen,
      Map<DocumentId, RangeSet> stored,
      Optional<Position> position) {
    // Inline messages later move into a new object. If the sync tool then uploads only the record,
    // the cloud loses those messages.
    boolean mayInline = !storage.contents().isOnThisDevice();
    AppendResult appended = writer.append(page, message, clock.millis() / 1_000, mayInline);
    publish(appended, seen, stored, position, chunkList());
  }

  /**
   * Publishes a page whose objects are already stored. The new record is persisted locally before
   * other devices can read it.
   */
  private void publish(
      AppendResult written,
      Map<String, ReadProgress> seen,
      Map<DocumentId, RangeSet> stored,
      Optional<Position> position,
      Optional<Digest> chunkList) {
    OwnLog last = own();
    Map<String, Long> numbers = ReadReporter.readNumbers(seen, last.name());
    boolean hasChanged =
        !written.page().equals(page) || (chunkList.isPresent() && !chunkList.equals(chunkList()));
    long added = hasChanged ? last.number() + 1 : last.added();
    List<ReplacedObject> replaced = expireReplaced(last.replaced(), written.replaced());
    LogRecord record =
        new LogRecord(
            written.page(),
            key.publicKey(),
            last.name(),
            last.number() + 1,
            numbers,
            reporter.missing(),
            replaced.stream().map(ReplacedObject::content).collect(Collectors.toSet()),
            new ReadRequest(awaitedNumber(added), chunkList));
    byte[] bytes = cipher.encrypt(record.toBytes(key, folder));
    OwnLog next =
        new OwnLog(
            last.name(),
            record.number(),
            added,
            bytes,
            Optional.empty(),
            last.record().length == 0
                ? Optional.empty()
                : Optional.of(Digest.sha256(last.record())),
            position.orElse(last.position()),
            replaced);
    persistWithRanges(next, stored);
    own = Optional.of(next);
    page = written.page();
    reporter.setReported(numbers);
    request = record.request();
    hasPublishedSinceStart = true;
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

  /** Returns true if a restore or a sync tool has brought an older record of a log back. */
  private boolean isOlder(NameSystem.Named stored, OwnLog log) {
    try {
      return LogRecord.read(cipher.decrypt(stored.bytes()), folder).number() < log.number();
    } catch (MalformedException e) {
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
    if (own().before().isEmpty() && !storage.names().list(folder).containsKey(recordName())) {
      throw new StorageException(
          storage.address()
              + ": the data that this device has just written cannot be found there; a tool"
              + " that syncs the folder must leave all files on this device");
    }
    return version;
  }

  /**
   * Deletes the objects that were merged long ago, and returns the updated list of replaced
   * objects.
   */
  private List<ReplacedObject> expireReplaced(List<ReplacedObject> before, List<Digest> more) {
    long now = clock.millis() / 1_000;
    List<ReplacedObject> kept = new ArrayList<>();
    for (ReplacedObject one : before) {
      boolean isTooMany = before.size() - before.indexOf(one) > REPLACED_MAX;
      if (one.seconds() + REPLACED_RETENTION_SECONDS < now || isTooMany) {
        storage.contents().drop(one.content());
      } else {
        kept.add(one);
      }
    }
    more.forEach(content -> kept.add(new ReplacedObject(content, now)));
    return kept;
  }

  private void setPosition(Position position) {
    if (!position.equals(own().position())) {
      persist(own().withPosition(position));
    }
  }
}
