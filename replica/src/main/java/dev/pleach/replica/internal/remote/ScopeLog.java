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
 * The log that this device writes of one scope into a storage. What others write is read by {@link
 * ScopeReader}.
 *
 * <p>If the record there is not as this device left it, if the storage was emptied, restored or
 * exchanged, or this device was, then all that it knows of the storage may be wrong. It is
 * forgotten, a new log is begun, and whatever the storage lacks is written to that. For the
 * storage's own thread.
 */
final class ScopeLog {
  private static final Logger LOG = LoggerFactory.getLogger(ScopeLog.class);
  private static final int NAME_BYTES = 16;

  /** Bytes of packs that are written as one message. */
  private static final int MESSAGE_BYTES = 3 << 17;

  /**
   * What was merged stays as long, for readers who have an older record, and until that arrives.
   */
  private static final long REPLACED_SECONDS = 7L * 24 * 60 * 60;

  private static final int REPLACED_MAX = 128;

  /** Most other logs of which a record says how far they were read. */
  private static final int SEEN_MAX = 800;

  /** Most contents that a record asks for. */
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

  /** Whether the page is that of the record; if not it is read when the record is found. */
  private boolean isRead;

  private boolean isChecked;

  /** Whether a part of the log cannot be read, though it may have its name and length. */
  private boolean isDoubted;

  /** Contents that the log says this device lacks. */
  private Set<Digest> said = Set.of();

  /** Whether the record that is there refers to what is gone. */
  private boolean isAnew;

  /**
   * Makes the log of this device.
   *
   * @param key signs it
   * @param written is told of blocks that are there from now on, and how many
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

  /** Returns true if it is known where the log stands. */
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

  /** How a log was found. */
  enum Found {
    /** As this device left it. */
    AS_LEFT,
    /** Not at all, since this device has not been here. */
    NEW,
    /** In another state, so that what was known of the storage is forgotten. */
    CHANGED
  }

  /**
   * Finds the log as it was left, or begins a new one.
   *
   * @param names what is in the folder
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
            "{}: the log of this device is not as it was left; a new one is begun, and whatever"
                + " the storage lacks is written again",
            storage.address());
      } else {
        LOG.info(
            "{}: a log of this device was deleted, as after an erasure; a new one is begun",
            storage.address());
      }
      begin(newName(), 0);
      return Found.CHANGED;
    }
    return Found.AS_LEFT;
  }

  /**
   * Looks, once, whether all that the log refers to is there. If not, or in doubt, what was known
   * of the storage is forgotten, so that everything is written again under the same name.
   */
  boolean isSound() {
    if (!isDoubted && (isChecked || isComplete())) {
      isChecked = true;
      return true;
    }
    LOG.warn("{}: a part of what was there is gone; it is written again", storage.address());
    // Contents that nothing remembers would stay for ever, whatever is erased.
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

  /** Forgets what was known of the storage, and begins a new log. */
  void beginAnew() {
    begin(newName(), 0);
  }

  private String newName() {
    byte[] random = new byte[NAME_BYTES];
    entropy.fill(random);
    return Hex.format(random);
  }

  /** Forgets what was known of the storage. */
  private void begin(String name, long number) {
    own.filter(log -> !log.name().equals(name) && log.record().length > 0).ifPresent(this::abandon);
    while (lane.call(memory::forgetSome)) {
      LOG.debug("{}: forgetting what was known", storage.address());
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

  /** Whatever becomes of a log, a {@link Sweep} is to find its contents. */
  private void abandon(OwnLog log) {
    lane.run(
        () ->
            memory.write(
                List.of(
                    memory.put(
                        new StorageMemory.Abandoned(memory.swept().discards(), log.record())))));
  }

  /** A record that was on its way when the device went out may not have arrived: it is repeated. */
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

  /** Remembers it, so that the next start need not read the record to know it. */
  private void arrived(Optional<String> version) {
    remember(own().at(version));
  }

  private void remember(OwnLog log) {
    lane.run(() -> memory.write(List.of(memory.put(log))));
    own = Optional.of(log);
  }

  /** The log could not be read whole. */
  void doubt() {
    isDoubted = true;
  }

  /**
   * Returns true while the log is being written again. It then counts on no other: their writers
   * may be doing the same, and each would leave out what the other one had.
   */
  boolean isAnew() {
    return isAnew;
  }

  /** The storage may lack blocks of any document, not only of those that have moved. */
  void rewind() {
    reached(Position.START);
  }

  private boolean isThere(LogEntry entry) {
    return entry.address().isEmpty()
        || storage.contents().has(entry.address().get(), (int) entry.length());
  }

  /** Returns true if all that the log refers to is there. */
  private boolean isComplete() {
    return walk(this::isThere, older -> {});
  }

  /** Visits entries and pages; returns false if a visit does, or a page is not there. */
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

  /** Writes everything that is here and not in the storage; returns how many blocks that was. */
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
   * Takes up what this device lacks. While a tool brings a large folder here that is much, and ever
   * less: then it is said again only once half of what was said has come.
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

  /** Says how far others were read, though there is nothing else to say. */
  void acknowledge(Map<String, ReadLog> seen) {
    publish(new Written(page, List.of()), seen, Map.of(), Optional.empty());
  }

  /**
   * Returns true if somebody who has read the log up to this record has read all that it has to
   * say.
   */
  boolean isSaid(long number) {
    return own().added() > 0 && number >= own().added();
  }

  /** Writes what some authors have done in some documents. */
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

  /** What the page refers to is there; it is noted here before others can read it. */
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
          storage.address() + ": somebody else has written into the log of this device");
    }
  }

  /**
   * Writes the record; empty if somebody else has written there. The first one of a log must be
   * listed afterwards: where a storage hides what it takes, this log would be taken for lost and
   * all be written again, at each look.
   */
  private Optional<String> put(Optional<String> last) {
    Optional<String> version = storage.names().write(name(), own().record(), last);
    if (own().before().isEmpty() && !storage.names().list(folder).containsKey(name())) {
      throw new StorageException(
          storage.address()
              + ": what this device has just written cannot be found there; a tool that keeps it"
              + " must leave all files on this device");
    }
    return version;
  }

  /** Drops what was merged long ago. */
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
