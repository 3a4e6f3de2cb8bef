package dev.pleach.browser.store;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.support.internal.StoreTables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Stores key-value entries in a log-structured merge tree (O'Neil et al., 1996). New entries go to
 * a write-ahead log and to memory, and are periodically written to segments. The writers perform
 * the merges, in small steps.
 */
final class LsmTree implements StoreTables.Records<Table> {
  private static final String REMEDY =
      "; delete this page's data in the browser, and other devices will restore it";

  /** The number of runs above which reads become slow. */
  private static final int RUNS_MAX = 8;

  /** The size at which a group is split to bound its memory, as a multiple of the log size. */
  private static final int GROUP_LOGS_MAX = 64;

  private final List<DiskFile> files;
  private final Limits limits;
  private final ManifestFiles manifests;
  private final WriteAheadLog log;
  private final SegmentFile segments;
  private final RunMerger merger;

  private Manifest manifest = new Manifest(1, 1, List.of());
  private TreeMap<byte[], Entry> memtable = new TreeMap<>(Keys::compare);

  /** The bytes written and freed since the log began. This is the amount of work for merges. */
  private long workBytes;

  /** The number of scans in progress. The data that they read must not change. */
  private int scans;

  private boolean isMemtableScanned;
  private boolean isFreeingDue;

  /** The number of oldest runs that are excluded from merges, because one of them is corrupt. */
  private int unmergeableRuns;

  private Optional<String> maintenanceFailure = Optional.empty();
  private boolean isClosed;

  private boolean isGroupOpen;

  /** The marker of the open group, until the first write of the group has succeeded. */
  private Optional<Entry> groupMarker = Optional.empty();

  /** The failure after which the memtable contains entries that are not in the log. */
  private Optional<StoreException> groupFailure = Optional.empty();

  LsmTree(List<DiskFile> files, Limits limits, FileCipher cipher) {
    this.files = List.copyOf(files);
    this.limits = limits;
    manifests = new ManifestFiles(files.get(0), files.get(1), cipher);
    log = new WriteAheadLog(files.get(2), cipher);
    segments = new SegmentFile(files.get(3), limits, cipher);
    merger = new RunMerger(segments, limits);
    Optional<Manifest> found = manifests.read();
    checkFilesConsistent(found.map(Manifest::number).orElse(0L), files.get(3).size());
    found.ifPresentOrElse(this::read, this::create);
  }

  /** Rejects the files if one of them is missing, or is older than the other files require. */
  private void checkFilesConsistent(long manifestNumber, long segmentBytes) {
    Optional<WriteAheadLog.DurabilityMarker> marker = log.durabilityMarker();
    boolean isManifestOld =
        marker.filter(w -> w.manifest() > manifestNumber).isPresent()
            || manifestNumber == 0 && segmentBytes > 0;
    if (isManifestOld || manifestNumber > 0 && marker.isEmpty()) {
      throw new CorruptDataException(
          "the " + (isManifestOld ? "manifest" : "log") + " of this page is corrupt" + REMEDY);
    }
  }

  private void create() {
    log.create(manifest.log(), limits.logBytes());
    manifests.write(manifest);
  }

  private void read(Manifest found) {
    manifest = found;
    segments.retainOnly(found.runs());
    readOrExplain(
        () -> "the most recently saved data",
        () -> {
          log.read(found.log(), this::addToMemtable);
          return true;
        });
  }

  void checkOpen() {
    if (isClosed) {
      throw new StoreException("the store is closed");
    }
    if (groupFailure.isPresent()) {
      throw notSaved(groupFailure.get());
    }
  }

  Optional<String> maintenanceFailure() {
    return maintenanceFailure;
  }

  void close() {
    if (!isClosed) {
      isClosed = true;
      memtable = new TreeMap<>(Keys::compare);
      manifests.close();
      log.close();
      segments.close();
    }
  }

  /** Returns the approximate size in bytes of the entries in memory. */
  long memoryBytes() {
    return segments.memoryBytes()
        + memtable.values().stream().mapToLong(e -> e.bytes() + BlockCache.ENTRY_BYTES).sum();
  }

  /** Returns the number of runs. A read may have to search all of them. */
  int runs() {
    return manifest.runs().size();
  }

  // ---- writing

  /** Prepares for a write. Call this method before creating the tombstones of the write. */
  void prepareWrite() {
    try {
      manifests.discardFailedWrite();
      if (log.bytes() >= 4L * limits.logBytes()
          || log.stagedBytes() >= GROUP_LOGS_MAX * limits.logBytes()) {
        flushMemtable();
      }
    } catch (StoreException e) {
      throw handleWriteFailure(e);
    }
  }

  /** Returns a tombstone for a key. */
  Entry tombstone(byte[] key) {
    try {
      return Entry.tombstone(key, findInSegments(key).map(Entry::bytes).orElse(0));
    } catch (CorruptDataException _) {
      return Entry.tombstone(key, 1); // assume that a value exists
    }
  }

  /**
   * Writes entries atomically, and returns when they are durable or part of the open group. If a
   * key occurs several times, the last entry wins.
   */
  void write(List<Entry> entries) {
    long before = workBytes / limits.stepBytes();
    try {
      if (!isFreeing(entries)) {
        segments.resize();
      }
      append(entries);
    } catch (StoreException e) {
      throw handleWriteFailure(e);
    }
    long steps = workBytes / limits.stepBytes() - before;
    runMaintenance(() -> runMaintenanceSteps(steps));
  }

  /** Writes entries like {@link #write}, but reserves no space and runs no maintenance. */
  void append(List<Entry> entries) {
    checkOpen();
    EntryBuffer record = new EntryBuffer(isGroupOpen ? 0 : WriteAheadLog.HEADER_BYTES);
    groupMarker.ifPresent(record::add);
    entries.forEach(record::add);
    if (isGroupOpen) {
      log.stage(record);
    } else {
      log.add(record, manifest.number());
    }
    if (isMemtableScanned && scans > 0) {
      memtable = new TreeMap<>(memtable);
      isMemtableScanned = false;
    }
    groupMarker.ifPresent(this::addToMemtable);
    groupMarker = Optional.empty();
    entries.forEach(this::addToMemtable);
  }

  /**
   * Starts a group of writes that become durable atomically in {@link #endGroup}. A failed write, a
   * compaction or the size limit makes the earlier writes of the group durable sooner.
   *
   * @param marker an entry that is durable if any write of the group is durable
   */
  void beginGroup(Entry marker) {
    checkOpen();
    isGroupOpen = true;
    groupMarker = Optional.of(marker);
  }

  boolean hasGroupWritten() {
    return groupMarker.isEmpty();
  }

  /** Makes the group durable. If this method throws, all later reads and writes also throw. */
  void endGroup() {
    isGroupOpen = false;
    groupMarker = Optional.empty();
    commitStaged();
    if (log.bytes() >= limits.logBytes()) {
      runMaintenance(this::flushMemtable);
    }
  }

  /** Returns true if no group is open and no group has failed. */
  boolean isDurable() {
    return !isGroupOpen && groupFailure.isEmpty();
  }

  private void commitStaged() {
    checkOpen();
    try {
      log.commitStaged(manifest.number());
    } catch (StoreException e) {
      groupFailure = Optional.of(e);
      throw handleWriteFailure(e);
    }
  }

  /**
   * Returns true if the entries free more space than they use. Such entries may use the reserved
   * space.
   */
  private static boolean isFreeing(List<Entry> entries) {
    return entries.stream().mapToLong(e -> Math.max(0, e.freed()) - e.bytes()).sum() > 0;
  }

  private StoreException handleWriteFailure(StoreException e) {
    try {
      log.discardFailedWrite();
    } catch (StoreException retryFailure) {
      e.addSuppressed(retryFailure); // the next write retries this first
    }
    if (log.bytes() + log.stagedBytes() > 0 && groupFailure.isEmpty()) {
      runMaintenance(
          this::flushMemtable); // frees the log's space for the next changes, such as deletions
    }
    return notSaved(e);
  }

  private static StoreException notSaved(StoreException e) {
    return new StoreException(
        ("this change was not saved (%s): free up space on this device and try again;"
                + " all previously saved data is intact")
            .formatted(e.getMessage()),
        e);
  }

  private void addToMemtable(Entry entry) {
    workBytes += entry.bytes() + Math.max(0, entry.freed());
    if (entry.isTombstone() && entry.freed() == 0) {
      memtable.remove(entry.key());
    } else {
      memtable.put(entry.key(), entry);
    }
  }

  private void runMaintenance(Runnable work) {
    try {
      manifests.discardFailedWrite();
      work.run();
      maintenanceFailure = maintenanceFailure.filter(_ -> unmergeableRuns > 0);
    } catch (StoreException e) { // The written entries are durable despite this failure.
      maintenanceFailure = Optional.of("maintenance of this page's data failed: " + e.getMessage());
      freeUnusedSlots();
    }
  }

  /** Runs some maintenance steps, which keep the log short, the runs few and the files small. */
  private void runMaintenanceSteps(long steps) {
    long left = steps;
    if (log.bytes() >= limits.logBytes() && !isGroupOpen) {
      flushMemtable();
      left--;
    } else if (steps == 0 && hasMergeBacklog()) {
      left = 1;
    }
    while (left > 0 && step()) {
      left--;
    }
  }

  private boolean hasMergeBacklog() {
    List<SortedRun> runs = manifest.runs();
    return runs.size() > RUNS_MAX
        || 2 * runs.stream().mapToLong(SortedRun::freed).sum()
            > runs.stream().mapToLong(SortedRun::bytes).sum();
  }

  void flushMemtable() {
    commitStaged();
    List<SortedRun> runs = new ArrayList<>(manifest.runs());
    List<Segment> written = new ArrayList<>();
    SegmentWriter segment = segments.newWriter();
    for (Entry entry : memtable.values()) {
      if (entry.isTombstone() && runs.isEmpty()) {
        continue;
      }
      if (!segment.fits(entry)) {
        written.add(segments.write(segment));
        segment = segments.newWriter();
      }
      segment.add(entry);
    }
    if (!segment.isEmpty()) {
      written.add(segments.write(segment));
    }
    runs.add(0, SortedRun.of(written));
    install(manifest.withNewLog(runs));
    memtable = new TreeMap<>(Keys::compare);
    workBytes = 0;
    log.begin(manifest.log(), limits.logBytes());
  }

  /** Runs one merge step, or moves one segment. Returns false if there is nothing to do. */
  private boolean step() {
    List<SortedRun> runs = manifest.runs();
    int due = RunMerger.nextRunToMerge(runs.subList(0, Math.max(0, runs.size() - unmergeableRuns)));
    if (due >= 0) {
      try {
        install(manifest.with(merger.step(runs, due)));
      } catch (CorruptDataException e) {
        unmergeableRuns = runs.size() - due;
        throw e;
      }
      return true;
    }
    List<SortedRun> moved = segments.isSparse() ? merger.moveLast(runs) : runs;
    if (moved.equals(runs)) {
      return false;
    }
    install(manifest.with(moved));
    return true;
  }

  /** Makes a manifest the current one, after all segments that it lists are durable. */
  void install(Manifest next) {
    segments.flush();
    manifests.write(next);
    manifest = next;
    freeUnusedSlots();
  }

  private void freeUnusedSlots() {
    isFreeingDue = scans > 0;
    if (!isFreeingDue) {
      segments.retainOnly(manifest.runs());
    }
  }

  // ---- compacting

  Compaction compaction() {
    return new Compaction(this, segments, merger);
  }

  Manifest manifest() {
    return manifest;
  }

  /** Runs one step of a compaction. No data is lost if the step fails. */
  void runCompactionStep(Runnable step) {
    commitStaged();
    if (scans > 0) {
      throw new StoreException(
          "the store cannot be compacted during a scan: try again after the scan");
    }
    try {
      manifests.discardFailedWrite();
      step.run();
    } catch (StoreException e) {
      freeUnusedSlots();
      throw e;
    }
  }

  /** Overwrites the remains of earlier logs and manifests, and makes all overwriting durable. */
  void clearLogAndManifests() {
    log.clear();
    install(manifest.with(manifest.runs()));
    install(manifest.with(manifest.runs())); // there are two manifest files
  }

  long fileBytes() {
    checkOpen();
    return files.stream().mapToLong(DiskFile::size).sum();
  }

  // ---- reading

  private Optional<Entry> findInSegments(byte[] key) {
    for (SortedRun run : manifest.runs()) {
      Optional<Entry> found = segments.find(run, key);
      if (found.isPresent()) {
        return found.filter(entry -> !entry.isTombstone());
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<byte[]> get(Table table, byte[] key, Supplier<String> what) {
    checkOpen();
    byte[] full = table.key(key);
    Optional<Entry> recent = Optional.ofNullable(memtable.get(full));
    return (recent.isPresent()
            ? recent.filter(entry -> !entry.isTombstone())
            : readOrExplain(what, () -> findInSegments(full)))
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
        entry ->
            Keys.startsWith(entry.key(), begin)
                && visitor.test(keyWithoutTable(entry), value(entry)));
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
        entry ->
            Keys.startsWith(entry.key(), begin)
                && visitor.test(keyWithoutTable(entry), value(entry)));
  }

  private static byte[] keyWithoutTable(Entry entry) {
    return Arrays.copyOfRange(entry.key(), 1, entry.key().length);
  }

  private static byte[] value(Entry entry) {
    return entry.value().clone();
  }

  /** Visits a snapshot of the entries, which is not affected by writes of the visitor. */
  private void scan(
      byte[] key, boolean isAscending, Supplier<String> what, Predicate<Entry> visitor) {
    checkOpen();
    scans++;
    isMemtableScanned = true;
    try {
      Cursor cursor = readOrExplain(what, () -> cursor(key, isAscending));
      while (!cursor.isDone()) {
        Entry entry = cursor.entry();
        if (!entry.isTombstone() && !visitor.test(entry)) {
          return;
        }
        checkOpen();
        readOrExplain(
            what,
            () -> {
              cursor.advance();
              return true;
            });
      }
    } finally {
      scans--;
      if (isFreeingDue) {
        freeUnusedSlots();
      }
    }
  }

  private Cursor cursor(byte[] key, boolean isAscending) {
    List<Cursor> sources = new ArrayList<>();
    sources.add(MemoryCursor.of(memtable, key, isAscending));
    manifest.runs().forEach(run -> sources.add(new RunCursor(segments, run, key, isAscending)));
    return new MergedCursor(sources, isAscending);
  }

  private static <T> T readOrExplain(Supplier<String> what, Supplier<T> read) {
    try {
      return read.get();
    } catch (CorruptDataException e) {
      throw new CorruptDataException(what.get() + " cannot be read: " + e.getMessage() + REMEDY, e);
    }
  }
}
