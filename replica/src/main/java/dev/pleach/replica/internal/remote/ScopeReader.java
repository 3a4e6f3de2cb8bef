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
 * Reads what other devices have written of one scope into a storage, the oldest first over all
 * logs, since what one says may stand on what another does. For the storage's own thread.
 */
final class ScopeReader {
  /** Blocks that are taken in during one turn of the lane. */
  private static final int BLOCKS_AT_ONCE = 512;

  /** Entries after which is written down what was read. */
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

  /** By the record's name what turned out once and is so until the log goes on. */
  private final SortedMap<String, StorageFinding> turnedBack = new TreeMap<>();

  /** Of each log the newest record that somebody has read, as far as others say. */
  private final Map<String, Long> newest = new HashMap<>();

  /** Contents that were not there when it was read last, and those of them that were not before. */
  private Set<Digest> absent = Set.of();

  private Set<Digest> lacking = Set.of();

  /** Contents that others look for in vain. */
  private final Set<Digest> asked = new HashSet<>();

  /** Those of them that were looked after since the start: records go on saying what they said. */
  private final Set<Digest> heard = new HashSet<>();

  /** Documents about which more is known than is written down; for the lane. */
  private final Map<DocumentId, Ranges> noted = new HashMap<>();

  /** Records that were read once, and were gone or unreadable at the last look. */
  private Set<String> missed = Set.of();

  /** True if a record that was read has turned back, or was missed twice. */
  private boolean isRecordLost;

  /** True if the log of this device was read at the last look, and not whole. */
  private boolean isOwnBroken;

  /** False while the blocks of other logs do not count as being there. */
  private boolean isRelying = true;

  /** Entries whose blocks wait for others, and those blocks. */
  private final List<Waiting> waiting = new ArrayList<>();

  private record Waiting(LogReading log, LogEntry entry, List<Block> blocks) {}

  /** An entry that is to be read, and whose it is. */
  private record Todo(LogReading log, LogEntry entry) {}

  /**
   * Makes a reader.
   *
   * @param self this device, under whose name there may be logs that it does not write any more
   * @param taken is told of blocks that were not here before, and how many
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

  /** Returns what is known of logs, by the names of their records. */
  SortedMap<String, ReadLog> logs() {
    return logs.orElseGet(TreeMap::new);
  }

  /** Returns what was amiss when it was read last. */
  List<StorageFinding> findings() {
    return Stream.concat(turnedBack.values().stream(), findings.stream()).toList();
  }

  /** Returns the newest record of a log that another device has read, as far as is known. */
  long readByOthers(String log) {
    return newest.getOrDefault(log, 0L);
  }

  /** Returns contents that are not there though there was time for them to come. */
  Set<Digest> lacking() {
    return lacking;
  }

  /** Returns what others have said since the last time that they lack. */
  Set<Digest> takeAsked() {
    Set<Digest> taken = Set.copyOf(asked);
    asked.clear();
    return taken;
  }

  /** What was known of the storage is forgotten. */
  void forget() {
    isRecordLost = false;
    logs = Optional.empty();
  }

  /** Forgets records that nothing counts on, so that nobody misses them. */
  void forget(Set<String> names) {
    if (logs().keySet().removeAll(names)) {
      lane.run(() -> memory.write(names.stream().map(memory::delete).toList()));
    }
  }

  /**
   * Forgets which blocks are there: the next look reads all logs again, also that of this device.
   * So only what the storage lacks is added to that, and nothing leaves it that others count on.
   *
   * @param own the name of its record
   */
  void recount(String own) {
    boolean isMore = true;
    while (isMore) {
      isMore = lane.call(memory::forgetSomeBlocks);
    }
    lane.run(() -> memory.write(List.of(memory.put(own, ReadLog.UNREAD))));
    forget();
  }

  /** Returns true if the last look has read the log of this device, and not whole. */
  boolean isOwnBroken() {
    return isOwnBroken;
  }

  /** Says whether the blocks of other logs count as being there. */
  void relies(boolean is) {
    isRelying = is;
  }

  /**
   * Takes in all that is new.
   *
   * @param names the records in the folder
   * @param own the name of our own
   * @return how many blocks were new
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

  /** A record may be missed once while a tool replaces it. */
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
      return Optional.empty(); // it has gone meanwhile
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
                  + "); whoever wrote it writes it again, and if it stays so it can be deleted"));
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

  /** Goes back to what was read before, or to the beginning. */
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
   * Returns true if something has gone that was read here once, and so counts as being there.
   *
   * @param names the records in the folder
   * @param soughtInVain contents that others look for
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

  /** What cannot be opened is as good as gone. */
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

  /** Returns parts in groups that are short, and have no document twice. */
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
   * Returns where is noted which blocks a log has. Those of our former logs, as there are after a
   * backup was restored, count as lacking: if a part got lost, nobody would write it again. So do
   * those of all others while nothing may count on them.
   */
  private Function<DocumentId, Ranges> storedBy(LogReading log) {
    return !log.isOwn() && (log.writer().equals(self) || !isRelying)
        ? document -> new Ranges()
        : document -> noted.computeIfAbsent(document, memory::stored);
  }

  /** What waited may have come in with what was read after it. */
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
                ? lacking + " of its entries stand on something that is not there yet"
                : Math.max(1, lacking) + " of its parts are not there yet, or were lost"));
  }

  /** Whoever wrote last has read the others up to some number. */
  private void findStale(List<LogReading> readings) {
    readings.forEach(
        log -> log.record().seen().forEach((other, upTo) -> newest.merge(other, upTo, Math::max)));
    readings.forEach(log -> log.record().lacking().stream().filter(heard::add).forEach(asked::add));
    Map<String, Long> here =
        new HashMap<>(); // copies that tools have made are older, and no matter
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
