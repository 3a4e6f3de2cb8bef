package dev.pleach.replica.internal.remote;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Hex;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.sync.DocumentPacks;
import dev.pleach.port.Entropy;
import dev.pleach.port.IndexRow;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.remote.LogWriter.Written;
import dev.pleach.replica.internal.remote.StorageMemory.OwnLog;
import dev.pleach.replica.internal.remote.StorageMemory.ReadLog;
import dev.pleach.replica.internal.remote.StorageMemory.Replaced;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this device's log of one scope to a remote storage. {@link ScopeReader} reads the logs of
 * other devices.
 *
 * <p>If the stored record is not as this device left it, the storage or this device was emptied,
 * restored or replaced, and everything that this device knows about the storage may be wrong. That
 * state is then discarded, a new log is started, and everything that the storage lacks is written
 * to the new log.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class ScopeLog {
  private static final Logger LOG = LoggerFactory.getLogger(ScopeLog.class);
  private static final int NAME_BYTES = 16;

  /** The size of the packs that are written as one message, in bytes. */
  private static final int MESSAGE_BYTES = 3 << 17;

  /**
   * The time for which merged objects are retained, for readers that have an older record and until
   * the new record reaches them.
   */
  private static final long REPLACED_SECONDS = 7L * 24 * 60 * 60;

  private static final int REPLACED_MAX = 128;

  /** The maximum number of other logs for which a record reports the read progress. */
  private static final int SEEN_MAX = 800;

  /** The maximum number of missing objects that a record requests. */
  private static final int LACKING_MAX = 64;

  private static final byte[] NONE = {};

  private final ScopeId scope;
  private final RemoteStorage storage;
  private final StorageMemory memory;
  private final Seal seal;
  private final LaneCalls lane;
  private final SigningKey key;
  private final Entropy entropy;
  private final WallClock clock;
  private final LongConsumer written;
  private final LogWriter writer;
  private final String folder;

  private Optional<OwnLog> own = Optional.empty();
  private LogPage page = LogPage.EMPTY;

  /**
   * True if {@link #page} is the page of the current record. Otherwise the page is loaded when the
   * record is found.
   */
  private boolean isRead;

  private boolean isChecked;

  /**
   * True if a part of the log cannot be read, even though an object with the right name and length
   * may exist.
   */
  private boolean isDoubted;

  /** The objects that the log reports as missing on this device. */
  private Set<Digest> said = Set.of();

  /** True if the stored record references objects that no longer exist. */
  private boolean isAnew;

  /**
   * Creates the publisher of this device's log.
   *
   * @param key the key that signs the log
   * @param written receives the number of blocks each time blocks have been written
   */
  ScopeLog(
      ScopeFolder place, SigningKey key, Entropy entropy, WallClock clock, LongConsumer written) {
    this.scope = place.scope();
    this.folder = place.name();
    this.storage = place.storage();
    this.memory = place.memory();
    this.seal = place.seal();
    this.lane = place.lane();
    this.key = key;
    this.entropy = entropy;
    this.clock = clock;
    this.written = written;
    this.writer = new LogWriter(scope, storage.contents(), seal);
  }

  private OwnLog own() {
    return own.orElseThrow();
  }

  /** Returns true if the stored version of the log's record is known. */
  boolean isFound() {
    return own.flatMap(OwnLog::version).isPresent();
  }

  /** Returns the name of the log. */
  String log() {
    return own().name();
  }

  /** Returns the name of the log's record. */
  String name() {
    return folder + "/" + own().name();
  }

  /** The state in which the log was found in the storage. */
  enum Found {
    /** The log is as this device left it. */
    AS_LEFT,
    /** There is no log, because this device has never written to the storage. */
    NEW,
    /** The log was changed or deleted, so the local state about the storage was discarded. */
    CHANGED
  }

  /**
   * Checks that the log is as this device left it, and otherwise starts a new log.
   *
   * @param names the records in the folder, with their versions
   */
  Found find(SortedMap<String, String> names) {
    if (own.isEmpty()) {
      own = lane.call(memory::own);
    }
    if (own.isEmpty()) {
      begin(newName(), 0);
      return Found.NEW;
    }
    if (!isAsLeft(names.get(name()))) {
      if (names.containsKey(name())) {
        LOG.warn(
            "{}: the log of this device is not as it was left; starting a new log and"
                + " writing everything that the storage lacks",
            storage.address());
      } else {
        LOG.info(
            "{}: a log of this device was deleted, as happens after an erasure; starting a"
                + " new log",
            storage.address());
      }
      begin(newName(), 0);
      return Found.CHANGED;
    }
    return Found.AS_LEFT;
  }

  /**
   * Checks once that all objects that the log references exist. If some are missing, or the log is
   * suspect, discards the local state about the storage, so that everything is written again under
   * the same name. Returns true if the log is intact.
   */
  boolean isSound() {
    if (!isDoubted && (isChecked || isComplete())) {
      isChecked = true;
      return true;
    }
    LOG.warn("{}: some stored data is missing; writing it again", storage.address());
    // Objects that nothing lists would remain permanently, even after an erasure.
    List<Digest> former =
        new ArrayList<>(own().replaced().stream().map(Replaced::content).toList());
    var unused = walk(entry -> entry.address().map(former::add).orElse(true), former::add);
    begin(own().name(), own().number());
    long now = clock.millis() / 1_000;
    former
        .subList(Math.min(former.size(), REPLACED_MAX), former.size())
        .forEach(storage.contents()::drop);
    remember(
        own()
            .replacing(
                former.stream().limit(REPLACED_MAX).map(one -> new Replaced(one, now)).toList()));
    isAnew = true;
    return false;
  }

  /** Discards the local state about the storage, and starts a new log. */
  void beginAnew() {
    begin(newName(), 0);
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
  private void begin(String name, long number) {
    own.filter(log -> !log.name().equals(name) && log.record().length > 0).ifPresent(this::abandon);
    while (lane.call(memory::forgetSome)) {
      LOG.debug("{}: discarding the local state about the storage", storage.address());
    }
    byte[] record = own.filter(log -> log.name().equals(name)).map(OwnLog::record).orElse(NONE);
    Optional<String> version = record.length == 0 ? Optional.empty() : own().version();
    remember(
        new OwnLog(
            name, number, number, record, version, Optional.empty(), Position.START, List.of()));
    page = LogPage.EMPTY;
    isRead = true;
    isChecked = true;
    isDoubted = false;
  }

  /**
   * Remembers the last record of a log, so that a {@link Sweep} can find its objects whatever
   * happens to the log.
   */
  private void abandon(OwnLog log) {
    lane.run(
        () ->
            memory.write(
                List.of(
                    memory.put(
                        new StorageMemory.Abandoned(memory.swept().discards(), log.record())))));
  }

  /**
   * Returns true if the stored record is as this device left it. A record that was being written
   * when the device stopped may not have arrived, and is written again.
   */
  private boolean isAsLeft(@Nullable String present) {
    if (own().number() == 0) {
      return present == null;
    }
    if (present == null || !own().version().equals(Optional.of(present))) {
      Optional<NameSystem.Named> there = storage.names().read(name());
      Optional<String> version = there.map(NameSystem.Named::version);
      Optional<Digest> digest = there.map(named -> Digest.sha256(named.bytes()));
      if (!digest.equals(Optional.of(Digest.sha256(own().record())))) {
        if (own().version().isPresent() || !digest.equals(own().before())) {
          return false;
        }
        version = put(version);
      }
      arrived(version);
    }
    if (!isRead && isFound()) {
      page = LogRecord.read(seal.open(own().record()), folder).page();
      isRead = true;
    }
    return isFound();
  }

  /**
   * Persists the version of the stored record, so that the next start need not read the record to
   * recognize it.
   */
  private void arrived(Optional<String> version) {
    remember(own().at(version));
  }

  private void remember(OwnLog log) {
    lane.run(() -> memory.write(List.of(memory.put(log))));
    own = Optional.of(log);
  }

  /** Records that the log could not be read completely. */
  void doubt() {
    isDoubted = true;
  }

  /**
   * Returns true while the log is being rewritten. The log then relies on no other log, because the
   * other writers may also be rewriting theirs, and each would omit what the other had.
   */
  boolean isAnew() {
    return isAnew;
  }

  /**
   * Resets the upload position, because the storage may lack blocks of any document, not only of
   * changed ones.
   */
  void rewind() {
    reached(Position.START);
  }

  private boolean isThere(LogEntry entry) {
    return entry.address().isEmpty()
        || storage.contents().has(entry.address().get(), (int) entry.length());
  }

  /** Returns true if all objects that the log references exist. */
  private boolean isComplete() {
    return walk(this::isThere, older -> {});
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
      at = storage.contents().get(older.get()).map(bytes -> LogPage.read(seal.open(bytes)));
    }
    return false;
  }

  /** Writes all local blocks that the storage lacks, and returns their number. */
  long writeAll(Map<String, ReadLog> seen, Set<Digest> lacking) {
    boolean isToSay = isToSay(lacking);
    long blocks =
        write(
            seen, () -> Outgoing.since(scope, memory, lane.store(), lane.rows(), own().position()));
    if (blocks == 0 && (isAnew || isToSay)) {
      acknowledge(seen);
    }
    isAnew = false;
    return blocks;
  }

  /**
   * Updates the list of missing objects, and returns true if it should be published. While a file
   * sync tool downloads a large folder, the list is long and keeps shrinking. It is therefore
   * published again only after half of the reported objects have arrived.
   */
  private boolean isToSay(Set<Digest> lacking) {
    Set<Digest> still = new TreeSet<>(said);
    still.retainAll(lacking);
    boolean isNews = still.size() <= LACKING_MAX / 2 && !still.containsAll(lacking);
    if (isNews) {
      Set<Digest> more = new TreeSet<>(lacking);
      more.removeAll(still);
      more.stream().limit(LACKING_MAX / 2).forEach(still::add);
    }
    said = still;
    return isNews;
  }

  /** Publishes how far the other logs have been read, even though there are no new blocks. */
  void acknowledge(Map<String, ReadLog> seen) {
    publish(new Written(page, List.of()), seen, Map.of(), Optional.empty());
  }

  /**
   * Returns true if a reader that has read the log up to the given record number has read all its
   * entries.
   */
  boolean isSaid(long number) {
    return own().added() > 0 && number >= own().added();
  }

  /** Writes the blocks of the given authors in the given documents. */
  long write(Map<String, ReadLog> seen, Set<AuthorId> authors, Collection<DocumentId> documents) {
    return write(
        seen, () -> Outgoing.of(scope, memory, lane.store(), lane.rows(), authors, documents));
  }

  private long write(Map<String, ReadLog> seen, Supplier<Outgoing> search) {
    Outgoing outgoing = lane.call(search);
    List<byte[]> packs = new ArrayList<>();
    Map<DocumentId, Ranges> stored = new HashMap<>();
    long blocks = 0;
    long told = 0;
    long bytes = 0;
    boolean isLast = false;
    while (!isLast) {
      Outgoing.Part part = lane.call(() -> outgoing.next(stored));
      int known = packs.size();
      part.documents().forEach((name, some) -> packs.addAll(DocumentPacks.write(name, some)));
      bytes += packs.subList(known, packs.size()).stream().mapToLong(pack -> pack.length).sum();
      stored.putAll(part.stored());
      blocks += part.blocks();
      isLast = part.isLast();
      if (bytes >= MESSAGE_BYTES || isLast && !packs.isEmpty()) {
        add(LogMessage.of(scope, packs), seen, stored, part.position());
        written.accept(blocks - told);
        told = blocks;
        packs.clear();
        stored.clear();
        bytes = 0;
      } else if (isLast) {
        part.position().ifPresent(this::reached);
      }
    }
    return blocks;
  }

  private void add(
      LogMessage message,
      Map<String, ReadLog> seen,
      Map<DocumentId, Ranges> stored,
      Optional<Position> position) {
    publish(writer.append(page, message, clock.millis() / 1_000), seen, stored, position);
  }

  /**
   * Publishes a page whose objects are already stored. The new record is persisted locally before
   * other devices can read it.
   */
  private void publish(
      Written written,
      Map<String, ReadLog> seen,
      Map<DocumentId, Ranges> stored,
      Optional<Position> position) {
    OwnLog last = own();
    Map<String, Long> numbers = new TreeMap<>();
    seen.values().stream()
        .filter(ReadLog::isWhole)
        .limit(SEEN_MAX)
        .forEach(log -> numbers.merge(log.log(), log.number(), Math::max));
    numbers.remove(last.name());
    boolean isNews = !written.page().equals(page);
    List<Replaced> replaced = replaced(last.replaced(), written.replaced());
    LogRecord record =
        new LogRecord(
            written.page(),
            key.publicKey(),
            last.name(),
            last.number() + 1,
            numbers,
            said,
            replaced.stream().map(Replaced::content).collect(Collectors.toSet()));
    byte[] bytes = seal.close(record.toBytes(key, folder));
    OwnLog next =
        new OwnLog(
            last.name(),
            record.number(),
            isNews ? record.number() : last.added(),
            bytes,
            Optional.empty(),
            last.record().length == 0
                ? Optional.empty()
                : Optional.of(Digest.sha256(last.record())),
            position.orElse(last.position()),
            replaced);
    lane.run(
        () -> {
          List<IndexRow> rows = new ArrayList<>(List.of(memory.put(next)));
          stored.forEach((document, ranges) -> rows.add(memory.put(document, ranges)));
          memory.write(rows);
        });
    own = Optional.of(next);
    page = written.page();
    Optional<String> version = put(last.version());
    arrived(version);
    if (version.isEmpty()) {
      throw new StorageException(
          storage.address() + ": another writer has modified the log of this device");
    }
  }

  /**
   * Writes the record. Returns empty if another writer has modified it. The first record of a log
   * must appear in the listing afterwards. If a storage hid the files that it accepts, this log
   * would be considered lost, and everything would be rewritten at each poll.
   */
  private Optional<String> put(Optional<String> last) {
    Optional<String> version = storage.names().write(name(), own().record(), last);
    if (own().before().isEmpty() && !storage.names().list(folder).containsKey(name())) {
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
  private List<Replaced> replaced(List<Replaced> before, List<Digest> more) {
    long now = clock.millis() / 1_000;
    List<Replaced> kept = new ArrayList<>();
    for (Replaced one : before) {
      boolean isTooMany = before.size() - before.indexOf(one) > REPLACED_MAX;
      if (one.seconds() + REPLACED_SECONDS < now || isTooMany) {
        storage.contents().drop(one.content());
      } else {
        kept.add(one);
      }
    }
    more.forEach(content -> kept.add(new Replaced(content, now)));
    return kept;
  }

  private void reached(Position position) {
    if (!position.equals(own().position())) {
      remember(own().upTo(position));
    }
  }
}
