package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreException;
import dev.pleach.port.support.StoreTables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the native RocksDB database and owns its native resources. Every call passes through the
 * {@link Gate}, because using a closed database crashes the process.
 */
final class Engine implements StoreTables.Records<Family> {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  /**
   * Below this number of dropped blocks, each dropped block justifies rewriting {@link
   * #BYTES_PER_DROPPED} bytes of table files.
   */
  private static final int DROPPED_MIN = 1_024;

  private static final long BYTES_PER_DROPPED = 4 << 10;

  /** Table files of up to this total size are rewritten within half a second. */
  private static final long SMALL_BYTES = 64 << 20;

  private static final int SNAPSHOT_TRIES = 3;

  private final Path directory;
  private final Gate gate;
  private final Natives natives;
  private final RocksDB database;
  private final List<ColumnFamilyHandle> handles;
  private final ReadOptions reading;
  private final WriteOptions durably;
  private final Witness witness;
  private final RecordForm form;
  private final AtomicLong dropped = new AtomicLong();
  private final HiddenKeys hiddenKeys = new HiddenKeys();
  private final Scans scans = new Scans();
  private final Rewriter rewriter;

  private Engine(
      Path directory,
      RecordForm form,
      Natives natives,
      RocksDB database,
      List<ColumnFamilyHandle> handles,
      Witness witness) {
    this.directory = directory;
    this.gate = new Gate("the store in " + directory);
    this.form = form;
    this.natives = natives;
    this.database = database;
    this.handles = handles;
    this.witness = witness;
    this.reading = natives.add(new ReadOptions());
    this.durably = natives.add(new WriteOptions().setSync(true));
    this.rewriter = new Rewriter(database, handles, scans, natives);
  }

  /** Opens a data directory. No native resource leaks if opening fails. */
  static Engine open(RocksStoreOptions options) {
    Path files = DataDirectory.prepare(options.directory());
    loadLibrary();
    Natives lock = new Natives();
    lock.add(DirectoryLock.take(options.directory()));
    try {
      new Encryption(options, files).runIfDue();
    } catch (RuntimeException | Error e) {
      lock.close();
      throw e;
    }
    return openHeld(options, files, lock);
  }

  /** Opens a snapshot of the current contents of a data directory. */
  static Engine openSnapshot(RocksStoreOptions options) {
    loadLibrary();
    for (int left = SNAPSHOT_TRIES; ; left--) {
      Snapshot taken = Snapshot.of(options.directory());
      RocksStoreOptions there =
          new RocksStoreOptions(
              taken.directory(), options.cacheBytes(), options.writeBufferBytes(), options.key());
      try {
        return openHeld(there, taken.directory().resolve("store"), taken);
      } catch (StoreException e) { // the writing process may have deleted a table file since
        if (left == 1) {
          throw e;
        }
      }
    }
  }

  /**
   * Opens a data directory that this process has exclusive use of. {@code directoryHandle} is
   * closed together with the engine.
   */
  static Engine openHeld(RocksStoreOptions options, Path files, AutoCloseable held) {
    Natives natives = new Natives();
    natives.add(held);
    try {
      Witness witness = natives.add(Witness.open(options.directory()));
      new Recovery(options.directory(), files).check(witness);
      Tuning tuning = new Tuning(options, natives);
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      RocksDB database =
          natives.add(
              RocksDB.open(tuning.database(), files.toString(), tuning.families(), handles));
      handles.forEach(natives::add);
      RecordForm form = options.key().<RecordForm>map(EncryptedForm::new).orElse(RecordForm.PLAIN);
      Engine engine = new Engine(options.directory(), form, natives, database, handles, witness);
      new Format(engine, options.directory()).check();
      return engine;
    } catch (RocksDBException e) {
      natives.close();
      throw Failures.onOpen(options.directory(), files, e);
    } catch (RuntimeException | Error e) {
      natives.close();
      throw e;
    }
  }

  private static void loadLibrary() {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException | UnsatisfiedLinkError e) {
      throw new StoreException(
          "RocksDB's native library cannot be loaded: it is unpacked into java.io.tmpdir, which must be"
              + " writable and allow execution, or into the directory that the environment variable"
              + " ROCKSDB_SHAREDLIB_DIR names",
          e);
    }
  }

  Path directory() {
    return directory;
  }

  RecordForm form() {
    return form;
  }

  Scans scans() {
    return scans;
  }

  Rewriter rewriter() {
    return rewriter;
  }

  private ColumnFamilyHandle handle(Family family) {
    return handles.get(family.ordinal());
  }

  /**
   * Returns the value under a key. {@code description} identifies the value in the exception if the
   * read fails.
   */
  @Override
  public Optional<byte[]> get(Family family, byte[] key, Supplier<String> what) {
    gate.enter();
    try {
      byte[] storedKey = form.storedKey(family, key);
      return Optional.ofNullable(database.get(handle(family), reading, storedKey))
          .map(stored -> form.read(family, storedKey, stored).value());
    } catch (RocksDBException e) {
      throw Failures.onRead(what.get(), e);
    } finally {
      gate.leave();
    }
  }

  /** Returns true if the key has a value. Does not copy the value. */
  boolean contains(Family family, byte[] key, Supplier<String> what) {
    gate.enter();
    try {
      return database.get(handle(family), reading, form.storedKey(family, key), new byte[0])
          != RocksDB.NOT_FOUND;
    } catch (RocksDBException e) {
      throw Failures.onRead(what.get(), e);
    } finally {
      gate.leave();
    }
  }

  /**
   * Visits, in ascending order, the entries of one snapshot whose keys begin with the prefix and
   * are not less than {@code from}. Stops when the visitor returns false.
   */
  @Override
  public void scan(
      Family family,
      byte[] prefix,
      byte[] from,
      Supplier<String> what,
      BiPredicate<byte[], byte[]> visitor) {
    byte[] first = Arrays.compareUnsigned(prefix, from) > 0 ? prefix : from;
    if (form.hiddenFrom(family, prefix).isEmpty()) {
      Range range = Range.within(prefix, first);
      scanStored(family, range, UP, what, row -> visitor.test(row.key(), row.value()));
    } else if (Layout.isOfOneView(family, prefix)) {
      Predicate<byte[]> isIn = key -> Layout.startsWith(key, prefix);
      scanView(prefix, keys -> keys.tailSet(first, true), isIn, visitor);
    } else {
      visit(readHidden(family, prefix, what).tailMap(first, true), visitor);
    }
  }

  /**
   * Visits, in descending order, the entries of one snapshot whose keys are less than {@code
   * before}. Stops when the visitor returns false or a key does not begin with the prefix. {@code
   * before} must begin with the prefix.
   */
  @Override
  public void scanDown(
      Family family,
      byte[] prefix,
      byte[] before,
      Supplier<String> what,
      BiPredicate<byte[], byte[]> visitor) {
    if (form.hiddenFrom(family, prefix).isEmpty()) {
      Range range = new Range(prefix, before);
      scanStored(family, range, DOWN, what, row -> visitor.test(row.key(), row.value()));
    } else if (Layout.isOfOneView(family, before)) {
      scanView(before, keys -> keys.headSet(before, false).descendingSet(), key -> true, visitor);
    } else {
      visit(readHidden(family, prefix, what).headMap(before, false).descendingMap(), visitor);
    }
  }

  private static void visit(
      NavigableMap<byte[], byte[]> rows, BiPredicate<byte[], byte[]> visitor) {
    var unused =
        rows.entrySet().stream().allMatch(row -> visitor.test(row.getKey(), row.getValue()));
  }

  /**
   * Reads and sorts all entries whose original keys begin with the prefix. This is needed where the
   * stored keys are hashed and therefore unordered.
   */
  private NavigableMap<byte[], byte[]> readHidden(
      Family family, byte[] prefix, Supplier<String> what) {
    int hidden = form.hiddenFrom(family, prefix).orElseThrow();
    byte[] open = Arrays.copyOf(prefix, Math.min(prefix.length, hidden));
    NavigableMap<byte[], byte[]> found = new TreeMap<>(Arrays::compareUnsigned);
    scanStored(
        family,
        Range.within(open, open),
        UP,
        what,
        row -> {
          if (Layout.startsWith(row.key(), prefix)) {
            found.put(row.key(), row.value());
          }
          return true;
        });
    return found;
  }

  /**
   * Visits the rows of a view in the order of the in-memory keys. All values are read from one
   * snapshot.
   */
  private void scanView(
      byte[] any,
      UnaryOperator<NavigableSet<byte[]>> order,
      Predicate<byte[]> isIn,
      BiPredicate<byte[], byte[]> visitor) {
    gate.enter();
    Runnable end = scans.begin();
    hiddenKeys.begin();
    try {
      byte[] view = Arrays.copyOf(any, Layout.VIEW_NAME_BYTES);
      NavigableSet<byte[]> keys = hiddenKeys.of(view, each -> readKeys(view, each));
      var now = database.getSnapshot();
      try (ReadOptions then = new ReadOptions().setFillCache(false).setSnapshot(now)) {
        for (byte[] key : order.apply(keys)) {
          if (!isIn.test(key)) {
            break;
          }
          byte[] storedKey = form.storedKey(Family.INDEXES, key);
          byte[] value = database.get(handle(Family.INDEXES), then, storedKey);
          if (value != null
              && !visitor.test(key.clone(), form.read(Family.INDEXES, storedKey, value).value())) {
            break;
          }
        }
      } finally {
        database.releaseSnapshot(now);
      }
    } catch (RocksDBException e) {
      throw Failures.onRead("a row of a view", e);
    } finally {
      hiddenKeys.end();
      end.run();
      gate.leave();
    }
  }

  private void readKeys(byte[] view, Consumer<byte[]> each) {
    scanStored(
        Family.INDEXES,
        Range.within(view, view),
        UP,
        () -> "a row of a view",
        row -> {
          each.accept(row.key());
          return true;
        });
  }

  /** An iteration direction: the operations that position and advance an iterator. */
  private record Order(Consumer<RocksIterator> begin, Consumer<RocksIterator> next) {}

  private static final Order UP = new Order(RocksIterator::seekToFirst, RocksIterator::next);
  private static final Order DOWN = new Order(RocksIterator::seekToLast, RocksIterator::prev);

  private void scanStored(
      Family family,
      Range range,
      Order order,
      Supplier<String> what,
      Predicate<RecordForm.Row> visitor) {
    gate.enter();
    Runnable end = scans.begin();
    boolean isCached = Layout.isOfOneView(family, range.from()); // queries are repeated
    try (ReadOptions how = new ReadOptions().setFillCache(isCached);
        Slice from = new Slice(range.from());
        Slice below = new Slice(range.below());
        RocksIterator iterator = open(family, how, range, from, below)) {
      order.begin().accept(iterator);
      while (iterator.isValid()
          && visitor.test(form.read(family, iterator.key(), iterator.value()))) {
        order.next().accept(iterator);
      }
      iterator.status(); // an iterator also stops at corrupt data, which must not look like the end
    } catch (RocksDBException e) {
      throw Failures.onRead(what.get(), e);
    } finally {
      end.run();
      gate.leave();
    }
  }

  /**
   * Creates an iterator with explicit bounds. An unbounded iterator would first skip all deleted
   * rows after the last matching row, and there may be hundreds of thousands of them.
   */
  private RocksIterator open(Family family, ReadOptions how, Range range, Slice from, Slice below) {
    how.setIterateLowerBound(from);
    if (range.below().length > 0) {
      how.setIterateUpperBound(below);
    }
    return database.newIterator(handle(family), how);
  }

  /** Adds a put to the batch, or a delete if the value is empty. */
  void put(WriteBatch batch, Family family, byte[] key, Optional<byte[]> value)
      throws RocksDBException {
    if (form.hiddenFrom(family, key).isPresent() && Layout.isOfOneView(family, key)) {
      hiddenKeys.add(key, value.isPresent());
    }
    if (value.isPresent()) {
      byte[] stored = form.storedValue(family, key, value.get());
      batch.put(handle(family), form.storedKey(family, key), stored);
    } else {
      batch.delete(handle(family), form.storedKey(family, key));
    }
  }

  /** Runs a multi-step operation and prevents the engine from being closed between the steps. */
  <T> T inside(Supplier<T> steps) {
    gate.enter();
    try {
      return steps.get();
    } finally {
      gate.leave();
    }
  }

  /**
   * Writes a batch and forces the batch to disk. Must be called within {@link #inside}, by one
   * thread at a time.
   */
  void write(WriteBatch batch) throws RocksDBException {
    hiddenKeys.writing();
    database.write(durably, batch);
    hiddenKeys.written();
    witness.note(database.getLatestSequenceNumber());
  }

  /** Records that the given number of blocks were dropped, each with one row. */
  void noteDropped(int blocks) {
    dropped.addAndGet(blocks);
  }

  /**
   * Reclaims the disk space of dropped blocks. Deleted data uses space until the table files are
   * rewritten. RocksDB rewrites them automatically only after many writes, which a small store
   * might never reach.
   */
  private void freeDropped() throws RocksDBException {
    long blocks = dropped.get();
    if (blocks == 0) {
      return;
    }
    long bytesMax = blocks < DROPPED_MIN ? blocks * BYTES_PER_DROPPED : SMALL_BYTES;
    try (CompactRangeOptions anew = new CompactRangeOptions()) {
      anew.setBottommostLevelCompaction(BottommostLevelCompaction.kForce);
      for (Family family : List.of(Family.BLOCKS, Family.INDEXES)) {
        long bytes = database.getLongProperty(handle(family), "rocksdb.total-sst-files-size");
        if (bytes <= bytesMax) {
          database.compactRange(handle(family), null, null, anew);
        }
      }
    }
  }

  /**
   * Closes the database. Idempotent.
   *
   * @param intoTables true to flush the write-ahead log into table files first. The checksums of
   *     table files detect bit rot that would look like a torn write at the end of a log, and the
   *     next start is faster
   */
  void close(boolean intoTables) {
    if (!gate.close()) {
      return;
    }
    if (intoTables) {
      try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
        database.flush(waiting, handles);
        freeDropped();
      } catch (RocksDBException e) {
        LOG.warn(
            "the write-ahead log of {} was not flushed and will be replayed at the next start: {}",
            directory,
            e.getMessage());
      }
    }
    natives.close();
  }
}
