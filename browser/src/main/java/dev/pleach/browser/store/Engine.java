package dev.pleach.browser.store;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.support.StoreTables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Entries in a log and in memory, and from time to time in segments: a log-structured merge tree
 * (O'Neil et al., 1996) whose work is done in steps by those who write.
 */
final class Engine implements StoreTables.Records<Table> {
  private static final String REMEDY =
      "; delete the data of this page in the browser, and other devices fill it again";

  /** More runs than this make reads slow. */
  private static final int RUNS_MAX = 8;

  private final List<DiskFile> files;
  private final Limits limits;
  private final ManifestFiles manifests;
  private final Log log;
  private final SegmentFile segments;
  private final Merger merger;

  private Manifest manifest = new Manifest(1, 1, List.of());
  private TreeMap<byte[], Entry> memory = new TreeMap<>(Keys::compare);

  /** Bytes of all that was written and freed since the log began: what merges have to cope with. */
  private long workBytes;

  /** How many scans are under way: what they read stays as it is. */
  private int scans;

  private boolean isMemoryScanned;
  private boolean isFreeingDue;

  /** How many of the oldest runs are left as they are, since one is damaged. */
  private int runsLeft;

  private Optional<String> trouble = Optional.empty();
  private boolean isClosed;

  Engine(List<DiskFile> files, Limits limits) {
    this.files = List.copyOf(files);
    this.limits = limits;
    manifests = new ManifestFiles(files.get(0), files.get(1));
    log = new Log(files.get(2));
    segments = new SegmentFile(files.get(3), limits);
    merger = new Merger(segments, limits);
    Optional<Manifest> found = manifests.read();
    checkTogether(found.map(Manifest::number).orElse(0L), files.get(3).size());
    found.ifPresentOrElse(this::read, this::create);
  }

  /** Refuses files of which one is missing, or older than the others say. */
  private void checkTogether(long manifestNumber, long segmentBytes) {
    Optional<Log.Witness> witness = log.witness();
    boolean isManifestOld =
        witness.filter(w -> w.manifest() > manifestNumber).isPresent()
            || manifestNumber == 0 && segmentBytes > 0;
    if (isManifestOld || manifestNumber > 0 && witness.isEmpty()) {
      throw new CorruptDataException(
          "the " + (isManifestOld ? "manifest" : "log") + " of this page is damaged" + REMEDY);
    }
  }

  private void create() {
    log.create(manifest.log(), limits.logBytes());
    manifests.write(manifest);
  }

  private void read(Manifest found) {
    manifest = found;
    segments.keep(found.runs());
    reading(
        () -> "what was saved last",
        () -> {
          log.read(found.log(), this::remember);
          return true;
        });
  }

  void checkOpen() {
    if (isClosed) {
      throw new StoreException("the store is closed");
    }
  }

  Optional<String> trouble() {
    return trouble;
  }

  void close() {
    if (!isClosed) {
      isClosed = true;
      memory = new TreeMap<>(Keys::compare);
      manifests.close();
      log.close();
      segments.close();
    }
  }

  /** Returns about how many bytes of entries are in memory. */
  long memoryBytes() {
    return segments.memoryBytes()
        + memory.values().stream().mapToLong(e -> e.bytes() + BlockCache.ENTRY_BYTES).sum();
  }

  /** Returns how many runs there are; each read looks into all. */
  int runs() {
    return manifest.runs().size();
  }

  // ---- writing

  /** Makes sure that a write can follow; what deletes keys is asked for after this. */
  void prepare() {
    try {
      manifests.settle();
      if (log.bytes() >= 4L * limits.logBytes()) {
        makeSegments();
      }
    } catch (StoreException e) {
      throw notSaved(e);
    }
  }

  /** Returns what deletes a key. */
  Entry deletion(byte[] key) {
    try {
      return Entry.deletion(key, inSegments(key).map(Entry::bytes).orElse(0));
    } catch (CorruptDataException e) {
      return Entry.deletion(key, 1); // something is there
    }
  }

  /** Writes entries, all or none, and returns when they are durable; of one key the last counts. */
  void write(List<Entry> entries) {
    EntryBuffer record = new EntryBuffer(Log.HEADER_BYTES);
    entries.forEach(record::add);
    long before = workBytes / limits.stepBytes();
    try {
      if (!isFreeing(entries)) {
        segments.fit();
      }
      log.add(record, manifest.number());
    } catch (StoreException e) {
      throw notSaved(e);
    }
    if (isMemoryScanned && scans > 0) {
      memory = new TreeMap<>(memory);
      isMemoryScanned = false;
    }
    entries.forEach(this::remember);
    long steps = workBytes / limits.stepBytes() - before;
    tidy(() -> work(steps));
  }

  /** Returns true if entries make room, and so may take what is kept for them. */
  private static boolean isFreeing(List<Entry> entries) {
    return entries.stream().mapToLong(e -> Math.max(0, e.freed()) - e.bytes()).sum() > 0;
  }

  private StoreException notSaved(StoreException e) {
    try {
      log.settle();
    } catch (StoreException again) {
      e.addSuppressed(again); // the next write tries it first
    }
    if (log.bytes() > 0) {
      tidy(this::makeSegments); // the next changes, deletions say, have the room of the log then
    }
    return new StoreException(
        ("this change was not saved (%s): make room on this device and try again; all that was"
                + " saved before is there")
            .formatted(e.getMessage()),
        e);
  }

  private void remember(Entry entry) {
    workBytes += entry.bytes() + Math.max(0, entry.freed());
    if (entry.isDeletion() && entry.freed() == 0) {
      memory.remove(entry.key());
    } else {
      memory.put(entry.key(), entry);
    }
  }

  private void tidy(Runnable work) {
    try {
      manifests.settle();
      work.run();
      trouble = trouble.filter(any -> runsLeft > 0);
    } catch (StoreException e) { // what was written is durable all the same
      trouble = Optional.of("the data of this page cannot be tidied: " + e.getMessage());
      freePlaces();
    }
  }

  /** Does some steps of what keeps the log short, the runs few and the files small. */
  private void work(long steps) {
    long left = steps;
    if (log.bytes() >= limits.logBytes()) {
      makeSegments();
      left--;
    } else if (steps == 0 && isBehind()) {
      left = 1;
    }
    while (left > 0 && step()) {
      left--;
    }
  }

  private boolean isBehind() {
    List<Run> runs = manifest.runs();
    return runs.size() > RUNS_MAX
        || 2 * runs.stream().mapToLong(Run::freed).sum()
            > runs.stream().mapToLong(Run::bytes).sum();
  }

  void makeSegments() {
    List<Run> runs = new ArrayList<>(manifest.runs());
    List<Segment> written = new ArrayList<>();
    SegmentWriter segment = new SegmentWriter(limits);
    for (Entry entry : memory.values()) {
      if (entry.isDeletion() && runs.isEmpty()) {
        continue;
      }
      if (!segment.fits(entry)) {
        written.add(segments.write(segment));
        segment = new SegmentWriter(limits);
      }
      segment.add(entry);
    }
    if (!segment.isEmpty()) {
      written.add(segments.write(segment));
    }
    runs.add(0, Run.of(written));
    install(manifest.withNewLog(runs));
    memory = new TreeMap<>(Keys::compare);
    workBytes = 0;
    log.begin(manifest.log(), limits.logBytes());
  }

  /** Returns false if there is nothing to do. */
  private boolean step() {
    List<Run> runs = manifest.runs();
    int due = Merger.due(runs.subList(0, Math.max(0, runs.size() - runsLeft)));
    if (due >= 0) {
      try {
        install(manifest.with(merger.step(runs, due)));
      } catch (CorruptDataException e) {
        runsLeft = runs.size() - due;
        throw e;
      }
      return true;
    }
    List<Run> moved = segments.isSparse() ? merger.moveLast(runs) : runs;
    if (moved.equals(runs)) {
      return false;
    }
    install(manifest.with(moved));
    return true;
  }

  /** Makes a manifest the present one, once all that it names is durable. */
  void install(Manifest next) {
    segments.flush();
    manifests.write(next);
    manifest = next;
    freePlaces();
  }

  private void freePlaces() {
    isFreeingDue = scans > 0;
    if (!isFreeingDue) {
      segments.keep(manifest.runs());
    }
  }

  // ---- compacting

  Compaction compaction() {
    return new Compaction(this, segments, merger);
  }

  Manifest manifest() {
    return manifest;
  }

  /** Runs a step of a compaction; nothing is lost if it fails. */
  void compacting(Runnable step) {
    checkOpen();
    if (scans > 0) {
      throw new StoreException("the store cannot be compacted during a scan: try again after it");
    }
    try {
      manifests.settle();
      step.run();
    } catch (StoreException e) {
      freePlaces();
      throw e;
    }
  }

  /** Clears what earlier logs and manifests have left, and makes all clearing durable. */
  void clearRest() {
    log.clear();
    install(manifest.with(manifest.runs()));
    install(manifest.with(manifest.runs())); // there are two files
  }

  long fileBytes() {
    checkOpen();
    return files.stream().mapToLong(DiskFile::size).sum();
  }

  // ---- reading

  private Optional<Entry> inSegments(byte[] key) {
    for (Run run : manifest.runs()) {
      Optional<Entry> found = segments.find(run, key);
      if (found.isPresent()) {
        return found.filter(entry -> !entry.isDeletion());
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<byte[]> get(Table table, byte[] key, Supplier<String> what) {
    checkOpen();
    byte[] full = table.key(key);
    Optional<Entry> recent = Optional.ofNullable(memory.get(full));
    return (recent.isPresent()
            ? recent.filter(entry -> !entry.isDeletion())
            : reading(what, () -> inSegments(full)))
        .map(entry -> entry.value().clone());
  }

  @Override
  public void scan(
      Table table,
      byte[] prefix,
      byte[] from,
      Supplier<String> what,
      BiPredicate<byte[], byte[]> visitor) {
    byte[] begin = table.key(prefix);
    byte[] first = Keys.compare(prefix, from) > 0 ? begin : table.key(from);
    scan(
        first,
        true,
        what,
        entry -> Keys.startsWith(entry.key(), begin) && visitor.test(ownKey(entry), value(entry)));
  }

  @Override
  public void scanDown(
      Table table,
      byte[] prefix,
      byte[] before,
      Supplier<String> what,
      BiPredicate<byte[], byte[]> visitor) {
    byte[] begin = table.key(prefix);
    scan(
        table.key(before),
        false,
        what,
        entry -> Keys.startsWith(entry.key(), begin) && visitor.test(ownKey(entry), value(entry)));
  }

  private static byte[] ownKey(Entry entry) {
    return Arrays.copyOfRange(entry.key(), 1, entry.key().length);
  }

  private static byte[] value(Entry entry) {
    return entry.value().clone();
  }

  /** Visits entries of one moment, whatever the visitor writes meanwhile. */
  private void scan(byte[] key, boolean isUp, Supplier<String> what, Predicate<Entry> visitor) {
    checkOpen();
    scans++;
    isMemoryScanned = true;
    try {
      Cursor cursor = reading(what, () -> cursor(key, isUp));
      while (!cursor.isDone()) {
        Entry entry = cursor.entry();
        if (!entry.isDeletion() && !visitor.test(entry)) {
          return;
        }
        checkOpen();
        reading(
            what,
            () -> {
              cursor.advance();
              return true;
            });
      }
    } finally {
      scans--;
      if (isFreeingDue) {
        freePlaces();
      }
    }
  }

  private Cursor cursor(byte[] key, boolean isUp) {
    List<Cursor> sources = new ArrayList<>();
    sources.add(MemoryCursor.of(memory, key, isUp));
    manifest.runs().forEach(run -> sources.add(new RunCursor(segments, run, key, isUp)));
    return new MergedCursor(sources, isUp);
  }

  private static <T> T reading(Supplier<String> what, Supplier<T> read) {
    try {
      return read.get();
    } catch (CorruptDataException e) {
      throw new CorruptDataException(what.get() + " cannot be read: " + e.getMessage() + REMEDY, e);
    }
  }
}
