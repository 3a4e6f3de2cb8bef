package dev.pleach.replica.internal.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.sync.DocumentPacks;
import dev.pleach.port.IndexRow;
import dev.pleach.port.NameSystem;
import dev.pleach.port.PeerId;
import dev.pleach.port.RemoteStorage;
import dev.pleach.replica.StorageFinding;
import dev.pleach.replica.internal.remote.StorageMemory.ReadLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the logs of one scope that other devices have written to a remote storage. Entries are read
 * oldest first across all logs, because blocks in one log may depend on blocks in another.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class ScopeReader {
  /** The number of blocks that are ingested in one time slice of the engine thread. */
  private static final int BLOCKS_AT_ONCE = 512;

  /** The number of entries after which the read progress is persisted. */
  private static final int NOTED_AFTER = 16;

  private final ScopeId scope;
  private final String folder;
  private final RemoteStorage storage;
  private final StorageMemory memory;
  private final Seal seal;
  private final LaneCalls lane;
  private final PeerId self;
  private final StorageIntake intake;
  private final Fetches fetches;
  private final LongConsumer taken;

  private Optional<SortedMap<String, ReadLog>> logs = Optional.empty();
  private final List<StorageFinding> findings = new ArrayList<>();

  /**
   * The rollbacks and forks that were detected, by record name. Each remains until its log
   * advances.
   */
  private final SortedMap<String, StorageFinding> turnedBack = new TreeMap<>();

  /** For each log, the newest record number that any other device reports to have read. */
  private final Map<String, Long> newest = new HashMap<>();

  /**
   * The objects that were missing in the last read. {@link #lacking} has those that were also
   * missing in the read before.
   */
  private Set<Digest> absent = Set.of();

  private Set<Digest> lacking = Set.of();

  /** The objects that other devices report as missing. */
  private final Set<Digest> asked = new HashSet<>();

  /**
   * The reported objects that have been handled since the start. Later records repeat the same
   * reports.
   */
  private final Set<Digest> heard = new HashSet<>();

  /**
   * The stored ordinals of documents that have not been persisted yet. Used only on the engine
   * thread.
   */
  private final Map<DocumentId, Ranges> noted = new HashMap<>();

  /** The records that were read earlier, and were missing or unreadable in the last poll. */
  private Set<String> missed = Set.of();

  /** True if a record that was read earlier has been rolled back, or was missing twice. */
  private boolean isRecordLost;

  /** True if the last poll read this device's log and found it incomplete. */
  private boolean isOwnBroken;

  /** False while the blocks in other logs do not count as stored. */
  private boolean isRelying = true;

  /** The entries whose blocks wait for other blocks, together with the waiting blocks. */
  private final List<Waiting> waiting = new ArrayList<>();

  private record Waiting(LogReading log, LogEntry entry, List<Block> blocks) {}

  /** An entry that remains to be read, and its log. */
  private record Todo(LogReading log, LogEntry entry) {}

  /**
   * Creates a reader.
   *
   * @param self this device, which may have former logs that it no longer writes
   * @param taken receives the number of new blocks each time blocks have been ingested
   */
  ScopeReader(
      ScopeFolder place, PeerId self, StorageIntake intake, Fetches fetches, LongConsumer taken) {
    this.self = self;
    this.scope = place.scope();
    this.folder = place.name();
    this.storage = place.storage();
    this.memory = place.memory();
    this.seal = place.seal();
    this.lane = place.lane();
    this.intake = intake;
    this.fetches = fetches;
    this.taken = taken;
  }

  /** Returns the read progress of the logs, by record name. */
  SortedMap<String, ReadLog> logs() {
    return logs.orElseGet(TreeMap::new);
  }

  /** Returns the problems that the last read has found. */
  List<StorageFinding> findings() {
    return Stream.concat(turnedBack.values().stream(), findings.stream()).toList();
  }

  /** Returns the newest record number of a log that another device is known to have read. */
  long readByOthers(String log) {
    return newest.getOrDefault(log, 0L);
  }

  /** Returns the objects that are still missing although they have had time to arrive. */
  Set<Digest> lacking() {
    return lacking;
  }

  /**
   * Returns and clears the objects that other devices have reported as missing since the last call.
   */
  Set<Digest> takeAsked() {
    Set<Digest> taken = Set.copyOf(asked);
    asked.clear();
    return taken;
  }

  /** Discards the in-memory state after the local state about the storage was reset. */
  void forget() {
    isRecordLost = false;
    logs = Optional.empty();
  }

  /**
   * Removes the progress of records that nothing relies on, so that they are not reported as
   * missing.
   */
  void forget(Set<String> names) {
    if (logs().keySet().removeAll(names)) {
      lane.run(() -> memory.write(names.stream().map(memory::delete).toList()));
    }
  }

  /**
   * Discards the information about which blocks the storage has. The next poll reads all logs
   * again, including this device's log. Only the blocks that the storage lacks are then added to
   * that log, and nothing that other devices rely on is removed from it.
   *
   * @param own the record name of this device's log
   */
  void recount(String own) {
    boolean isMore = true;
    while (isMore) {
      isMore = lane.call(memory::forgetSomeBlocks);
    }
    lane.run(() -> memory.write(List.of(memory.put(own, ReadLog.UNREAD))));
    forget();
  }

  /** Returns true if the last poll read this device's log and found it incomplete. */
  boolean isOwnBroken() {
    return isOwnBroken;
  }

  /** Sets whether the blocks in other logs count as stored. */
  void relies(boolean is) {
    isRelying = is;
  }

  /**
   * Ingests all new entries.
   *
   * @param names the records in the folder, with their versions
   * @param own the record name of this device's log
   * @return the number of new blocks
   */
  long read(SortedMap<String, String> names, String own) {
    if (logs.isEmpty()) {
      logs = Optional.of(lane.call(memory::read));
    }
    findings.clear();
    waiting.clear();
    Set<Digest> before = absent;
    absent = new HashSet<>();
    List<LogReading> readings = openChanged(names, own);
    long blocks = take(readings);
    isOwnBroken = readings.stream().anyMatch(log -> log.isOwn() && !log.isWhole());
    readings.removeIf(LogReading::isOwn);
    forget(Set.of(own));
    for (LogReading log : readings) {
      if (!log.isWhole()) {
        incomplete(log);
      }
    }
    findStale(readings);
    lacking = absent.stream().filter(before::contains).collect(Collectors.toSet());
    return blocks;
  }

  /**
   * Opens the records that have changed. A record may be missing once, while a file sync tool
   * replaces it.
   */
  private List<LogReading> openChanged(SortedMap<String, String> names, String own) {
    Set<String> before = missed;
    missed = new HashSet<>(logs().keySet());
    List<LogReading> readings = new ArrayList<>();
    names.forEach(
        (name, version) -> {
          ReadLog known = logs().get(name);
          if (known == null ? name.equals(own) : known.version().equals(version)) {
            missed.remove(name);
          } else {
            open(name, name.equals(own)).ifPresent(readings::add);
          }
        });
    readings.forEach(log -> missed.remove(log.name()));
    isRecordLost |= missed.stream().anyMatch(before::contains);
    return readings;
  }

  private Optional<LogReading> open(String name, boolean isOwn) {
    Optional<NameSystem.Named> there = storage.names().read(name);
    if (there.isEmpty()) {
      return Optional.empty(); // it was deleted in the meantime
    }
    byte[] bytes = there.get().bytes();
    Digest digest = Digest.sha256(bytes);
    LogRecord record;
    try {
      record = LogRecord.read(seal.open(bytes), folder);
    } catch (MalformedException e) {
      findings.add(
          new StorageFinding.Incomplete(
              name,
              Optional.empty(),
              1,
              "its record cannot be read ("
                  + e.getMessage()
                  + "); its writer will write it again, and if it stays unreadable it can be deleted"));
      return Optional.empty();
    }
    findTurnedBack(name, record, digest);
    LogReading log =
        new LogReading(name, isOwn, there.get().version(), record, digest, logs().values());
    addPages(log);
    return Optional.of(log);
  }

  private void findTurnedBack(String name, LogRecord record, Digest digest) {
    Optional<PeerId> writer = Optional.of(new PeerId(record.writer()));
    ReadLog before = logs().get(name);
    if (before != null && before.log().equals(record.log())) {
      if (before.number() > record.number()) {
        isRecordLost = true;
        turnedBack.put(
            name, new StorageFinding.RolledBack(name, writer, before.number(), record.number()));
      } else if (before.number() < record.number()) {
        turnedBack.remove(name);
      }
    }
    boolean isForked =
        logs().values().stream()
            .anyMatch(
                other ->
                    other.log().equals(record.log())
                        && other.number() == record.number()
                        && !other.digest().equals(digest));
    if (isForked) {
      turnedBack.put(name, new StorageFinding.Forked(name, writer, record.number()));
    }
    logs()
        .put(
            name,
            new ReadLog(
                "",
                record.log(),
                record.number(),
                digest,
                before == null ? List.of() : before.ends(),
                before == null ? List.of() : before.apart()));
  }

  /** Adds pages back to the entries that were read earlier, or to the start of the log. */
  private void addPages(LogReading log) {
    Set<Digest> visited = new HashSet<>();
    LogPage page = log.record().page();
    while (log.add(page)) {
      Digest older = page.older().orElseThrow();
      Optional<LogPage> next = visited.add(older) ? page(older) : Optional.empty();
      if (next.isEmpty()) {
        absent.add(older);
        return;
      }
      page = next.get();
    }
  }

  private Optional<LogPage> page(Digest address) {
    return page(fetches.get(address));
  }

  private Optional<LogPage> page(Optional<byte[]> sealed) {
    try {
      return sealed.flatMap(this::opened).map(LogPage::read);
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns true if data is missing that this device has read earlier and therefore still counts as
   * stored.
   *
   * @param names the records in the folder
   * @param soughtInVain the objects that other devices report as missing
   */
  boolean isMistaken(Set<String> names, Set<Digest> soughtInVain) {
    List<Digest> unsure = soughtInVain.stream().filter(one -> !absent.contains(one)).toList();
    Set<Digest> gone = new HashSet<>();
    try (Fetches.Ahead ahead = fetches.ahead(unsure)) {
      unsure.stream().filter(one -> ahead.next().isEmpty()).forEach(gone::add);
    }
    return isRecordLost || !gone.isEmpty() && names.stream().anyMatch(name -> refersTo(name, gone));
  }

  private boolean refersTo(String name, Set<Digest> contents) {
    Set<Digest> visited = new HashSet<>();
    Optional<LogPage> page = page(storage.names().read(name).map(NameSystem.Named::bytes));
    while (page.isPresent()) {
      Optional<Digest> older = page.get().older();
      if (older.filter(contents::contains).isPresent()
          || page.get().entries().stream()
              .anyMatch(entry -> entry.address().filter(contents::contains).isPresent())) {
        return true;
      }
      page = older.filter(visited::add).flatMap(this::page);
    }
    return false;
  }

  private long take(List<LogReading> readings) {
    List<Todo> todo = new ArrayList<>();
    readings.forEach(log -> log.todo().forEach(entry -> todo.add(new Todo(log, entry))));
    todo.sort(Comparator.comparingLong(one -> one.entry().seconds())); // stable within each log
    long blocks = 0;
    try (Fetches.Ahead ahead =
        fetches.ahead(todo.stream().flatMap(one -> one.entry().address().stream()).toList())) {
      int since = 0;
      for (Todo one : todo) {
        Optional<byte[]> message = one.entry().data();
        if (message.isEmpty()) {
          message = ahead.next().flatMap(this::opened);
        }
        if (message.isPresent()) {
          blocks += take(one, message.get());
        } else {
          one.entry().address().ifPresent(absent::add);
        }
        if (++since % NOTED_AFTER == 0) {
          write(readings);
        }
      }
    }
    settle();
    write(readings);
    return blocks;
  }

  /** Decrypts an object. An object that cannot be decrypted is treated as missing. */
  private Optional<byte[]> opened(byte[] content) {
    try {
      return Optional.of(seal.open(content));
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  private long take(Todo one, byte[] bytes) {
    List<DocumentPacks.Part> parts;
    try {
      parts = LogMessage.read(scope, bytes).parts();
    } catch (MalformedException e) {
      findings.add(
          new StorageFinding.Incomplete(
              one.log().name(),
              Optional.of(one.log().writer()),
              1,
              "a message cannot be read: " + e.getMessage()));
      return 0;
    }
    long blocks = 0;
    List<Block> lacking = new ArrayList<>();
    for (List<DocumentPacks.Part> together : turns(parts)) {
      StorageIntake.Taken result =
          lane.call(() -> intake.take(together, one.log().writer(), storedBy(one.log())));
      taken.accept(result.added());
      blocks += result.added();
      lacking.addAll(result.waiting());
    }
    if (lacking.isEmpty()) {
      one.log().taken(one.entry());
    } else {
      waiting.add(new Waiting(one.log(), one.entry(), lacking));
    }
    return blocks;
  }

  /** Splits parts into small groups in which no document occurs twice. */
  private static List<List<DocumentPacks.Part>> turns(List<DocumentPacks.Part> parts) {
    List<List<DocumentPacks.Part>> turns = new ArrayList<>();
    Set<DocumentId> documents = new HashSet<>();
    int blocks = BLOCKS_AT_ONCE;
    for (DocumentPacks.Part part : parts) {
      boolean isAgain = !documents.add(part.name().documentId());
      if (isAgain || blocks >= BLOCKS_AT_ONCE) {
        turns.add(new ArrayList<>());
        documents.clear();
        documents.add(part.name().documentId());
        blocks = 0;
      }
      turns.get(turns.size() - 1).add(part);
      blocks += part.records().size();
    }
    return turns;
  }

  /**
   * Returns the range sets in which the blocks of a log are recorded as stored. Blocks in this
   * device's former logs, which exist after a backup was restored, are not recorded: if a part of
   * such a log were lost, no device would write it again. Blocks in other logs are not recorded
   * either while this device must not rely on them.
   */
  private Function<DocumentId, Ranges> storedBy(LogReading log) {
    return !log.isOwn() && (log.writer().equals(self) || !isRelying)
        ? document -> new Ranges()
        : document -> noted.computeIfAbsent(document, memory::stored);
  }

  /**
   * Rechecks the waiting entries, because later entries may have supplied the blocks that they
   * depend on.
   */
  private void settle() {
    for (Waiting one : waiting) {
      if (lane.call(() -> intake.note(one.blocks(), storedBy(one.log()))).isEmpty()) {
        one.log().taken(one.entry());
      }
    }
  }

  private void write(List<LogReading> readings) {
    lane.run(
        () -> {
          List<IndexRow> rows = new ArrayList<>();
          noted.forEach((document, stored) -> rows.add(memory.put(document, stored)));
          for (LogReading log : readings) {
            ReadLog read = log.toMemory();
            if (!read.equals(logs().put(log.name(), read))) {
              rows.add(memory.put(log.name(), read));
            }
          }
          memory.write(rows);
          noted.clear();
        });
  }

  private void incomplete(LogReading log) {
    long lacking = log.todo().size();
    boolean isWaiting = waiting.stream().anyMatch(one -> one.log() == log);
    findings.add(
        new StorageFinding.Incomplete(
            log.name(),
            Optional.of(log.writer()),
            lacking,
            isWaiting
                ? lacking + " of its entries depend on data that is not there yet"
                : Math.max(1, lacking) + " of its parts are not there yet, or were lost"));
  }

  /**
   * Detects stale records, using the record numbers up to which other writers report to have read
   * each log.
   */
  private void findStale(List<LogReading> readings) {
    readings.forEach(
        log -> log.record().seen().forEach((other, upTo) -> newest.merge(other, upTo, Math::max)));
    readings.forEach(log -> log.record().lacking().stream().filter(heard::add).forEach(asked::add));
    Map<String, Long> here = new HashMap<>(); // copies made by sync tools are older, and ignored
    logs().values().forEach(log -> here.merge(log.log(), log.number(), Math::max));
    logs()
        .forEach(
            (name, log) -> {
              long known = newest.getOrDefault(log.log(), 0L);
              if (known > log.number() && here.getOrDefault(log.log(), 0L) == log.number()) {
                findings.add(new StorageFinding.Stale(name, Optional.empty(), log.number(), known));
              }
            });
  }
}
