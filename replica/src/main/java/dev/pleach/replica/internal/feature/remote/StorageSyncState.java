package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Persists what this device knows about one scope in one remote storage. All of this state can be
 * rebuilt by reading the storage, so it may be discarded at any time. Must be used only on the
 * engine thread.
 *
 * <p>The keys of the table {@code storage} begin with the first 16 bytes of the SHA-256 of the
 * storage's address, a byte 00 and the scope's id. The rest of the key is one of:
 *
 * <ul>
 *   <li>0 → {@link OwnLog}
 *   <li>1 name of a record (UTF-8) → {@link ReadProgress}; the name has the prefix {@code deleted/}
 *       for the former progress of a record, which this device has written, has deleted, or is
 *       reading again
 *   <li>2 document id (32) → {@link RangeSet} of the ordinals of the blocks that are in the storage
 *   <li>3 → {@link SweepMark}, as erasures (8) discards (8)
 *   <li>3 1 → {@link DeletionTimer}
 *   <li>4 SHA-256 (32) of a record → {@link AbandonedLog}, as discards (8) and the record
 * </ul>
 */
final class StorageSyncState {
  private static final String TABLE = StoreSchema.Tables.REMOTE_STORAGES;
  private static final int PREFIX_BYTES = 16;
  private static final byte OWN = 0;
  private static final byte READ = 1;
  private static final byte DOCUMENT = 2;
  private static final byte SWEPT = 3;
  private static final byte ABANDONED = 4;
  private static final String DELETED_PREFIX = "deleted/";

  /** The number of rows that are deleted in one batch. */
  private static final int DELETIONS_PER_BATCH = 4_096;

  private final Store store;
  private final byte[] prefix;

  StorageSyncState(Store store, String address, ScopeId scope) {
    this.store = store;
    byte[] addressBytes = (address + "\0").getBytes(StandardCharsets.UTF_8);
    byte[] all = Arrays.copyOf(addressBytes, addressBytes.length + scope.bytes().length);
    System.arraycopy(scope.bytes(), 0, all, addressBytes.length, scope.bytes().length);
    this.prefix = Arrays.copyOf(Digest.sha256(all).bytes(), PREFIX_BYTES);
  }

  /**
   * The state of the log that this device writes.
   *
   * @param name the random name of the log, 32 hexadecimal digits
   * @param number the number of the newest record
   * @param added the number of the newest record that added entries
   * @param record the bytes of the newest record, which may not have reached the storage yet; empty
   *     until the log has a record
   * @param version the version of that record in the storage; empty until the record is known to
   *     have arrived
   * @param before the SHA-256 of the record that it replaces; empty if there is none
   * @param position the position up to which changed documents are in the storage
   * @param replaced the objects that are no longer referenced, and since when (seconds since 1970)
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record OwnLog(
      String name,
      long number,
      long added,
      byte[] record,
      Optional<String> version,
      Optional<Digest> before,
      Position position,
      List<ReplacedObject> replaced) {
    OwnLog {
      replaced = List.copyOf(replaced);
    }

    /** Returns a copy with the given version of the stored record. */
    OwnLog withVersion(Optional<String> storedVersion) {
      return new OwnLog(name, number, added, record, storedVersion, before, position, replaced);
    }

    /** Returns a copy with the given objects, which are to be deleted later. */
    OwnLog withReplaced(List<ReplacedObject> contents) {
      return new OwnLog(name, number, added, record, version, before, position, contents);
    }

    /** Returns a copy with the given position, up to which all changes are in the storage. */
    OwnLog withPosition(Position reached) {
      return new OwnLog(name, number, added, record, version, before, reached, replaced);
    }
  }

  /** An object that was merged into another object. */
  record ReplacedObject(Digest content, long seconds) {}

  /**
   * The read progress of a log.
   *
   * @param version the version of the record in the storage; empty while a part of the log is
   *     missing
   * @param log the name of the log, as given by its writer
   * @param number the number of the record
   * @param digest the digest of the record's bytes
   * @param ends the first 8 bytes of each {@link LogEntry#end} up to which all entries were
   *     ingested
   * @param ingestedAfterGap the first 8 bytes of the ids of the entries that were ingested after a
   *     gap
   * @param request the request of the record, without the chunk list once its chunks have arrived
   * @param confirmed the number up to which another device reports in this record that it has read
   *     this device's log
   */
  record ReadProgress(
      String version,
      String log,
      long number,
      Digest digest,
      List<Long> ends,
      List<Long> ingestedAfterGap,
      ReadRequest request,
      long confirmed) {
    ReadProgress {
      ends = List.copyOf(ends);
      ingestedAfterGap = List.copyOf(ingestedAfterGap);
    }

    private static final String UNKNOWN_VERSION = "?";

    /** Returns the progress of a record that this device has written itself. */
    static ReadProgress ofOwn(LogRecord record, Digest digest) {
      List<Long> ends = record.page().entries().stream().map(one -> one.end().prefix64()).toList();
      return new ReadProgress(
          UNKNOWN_VERSION,
          record.log(),
          record.number(),
          digest,
          ends,
          List.of(),
          ReadRequest.NONE,
          0);
    }

    /** The progress of a log that has not been read yet. */
    static final ReadProgress UNREAD =
        new ReadProgress(
            "", "", 0, Digest.sha256(new byte[0]), List.of(), List.of(), ReadRequest.NONE, 0);

    /** Returns true if all entries of the record were ingested. */
    boolean isComplete() {
      return !version.isEmpty();
    }

    /** Returns true if this device may report the record as read. */
    boolean isReportable() {
      return isComplete() && request.chunkList().isEmpty();
    }

    /** Returns a copy that matches no version, so that the record is opened again. */
    ReadProgress withUnknownVersion() {
      return new ReadProgress(
          isComplete() ? UNKNOWN_VERSION : "",
          log,
          number,
          digest,
          ends,
          ingestedAfterGap,
          request,
          confirmed);
    }

    ReadProgress withoutChunkList() {
      return new ReadProgress(
          version,
          log,
          number,
          digest,
          ends,
          ingestedAfterGap,
          new ReadRequest(request.number(), Optional.empty()),
          confirmed);
    }
  }

  /** The {@link Tombstones.Removals} of the scope at the time of the last sweep of the storage. */
  record SweepMark(long erasures, long discards) {
    static SweepMark of(Tombstones.Removals losses) {
      return new SweepMark(losses.erasures(), losses.discards());
    }
  }

  SweepMark swept() {
    return store
        .indexes()
        .get(TABLE, key(SWEPT, new byte[0]))
        .map(ByteBuffer::wrap)
        .map(in -> new SweepMark(in.getLong(), in.getLong()))
        .orElse(new SweepMark(0, 0));
  }

  IndexRow put(SweepMark swept) {
    ByteBuffer value = ByteBuffer.allocate(2 * Long.BYTES);
    value.putLong(swept.erasures()).putLong(swept.discards());
    return IndexRow.put(TABLE, key(SWEPT, new byte[0]), value.array());
  }

  Optional<DeletionTimer> deletionTimer() {
    return store.indexes().get(TABLE, timerKey()).map(StorageSyncState::readTimer);
  }

  IndexRow put(DeletionTimer timer) {
    List<Value> starts = new ArrayList<>();
    new TreeMap<>(timer.starts())
        .forEach(
            (record, start) -> {
              starts.add(Value.of(record.bytes()));
              starts.add(Value.of(start));
            });
    List<Value> logs = new ArrayList<>();
    new TreeSet<>(timer.logs()).forEach(log -> logs.add(Value.of(log)));
    Value value =
        Value.of(
            List.of(
                Value.of(timer.sweep().erasures()),
                Value.of(timer.sweep().discards()),
                Value.of(logs),
                Value.of(timer.checkedSeconds()),
                Value.of(timer.elapsedSeconds()),
                Value.of(starts)));
    return IndexRow.put(TABLE, timerKey(), DagCbor.encode(value));
  }

  IndexRow deleteTimer() {
    return IndexRow.delete(TABLE, timerKey());
  }

  private byte[] timerKey() {
    return key(SWEPT, new byte[] {1});
  }

  private static DeletionTimer readTimer(byte[] row) {
    List<Value> fields = fields(row);
    Set<String> logs = new TreeSet<>();
    ((Value.ListValue) fields.get(2)).values().forEach(log -> logs.add(text(log)));
    List<Value> pairs = ((Value.ListValue) fields.get(5)).values();
    Map<Digest, Long> starts = new TreeMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      starts.put(Digest.of(bytes(pairs.get(i))), number(pairs.get(i + 1)));
    }
    SweepMark sweep = new SweepMark(number(fields.get(0)), number(fields.get(1)));
    return new DeletionTimer(sweep, logs, number(fields.get(3)), number(fields.get(4)), starts);
  }

  /**
   * The last record of a log that this device no longer writes.
   *
   * @param discards the scope's discard count; while that count is unchanged, all blocks of the log
   *     are on this device
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record AbandonedLog(long discards, byte[] record) {}

  IndexRow put(AbandonedLog log) {
    ByteBuffer value = ByteBuffer.allocate(Long.BYTES + log.record().length);
    return IndexRow.put(TABLE, key(log), value.putLong(log.discards()).put(log.record()).array());
  }

  IndexRow delete(AbandonedLog log) {
    return IndexRow.delete(TABLE, key(log));
  }

  private byte[] key(AbandonedLog log) {
    return key(ABANDONED, Digest.sha256(log.record()).bytes());
  }

  List<AbandonedLog> abandoned() {
    List<AbandonedLog> found = new ArrayList<>();
    byte[] from = key(ABANDONED, new byte[0]);
    store
        .indexes()
        .scan(
            TABLE,
            from,
            from,
            (_, row) ->
                found.add(
                    new AbandonedLog(
                        ByteBuffer.wrap(row).getLong(),
                        Arrays.copyOfRange(row, Long.BYTES, row.length))));
    return found;
  }

  private byte[] key(byte kind, byte[] rest) {
    return ByteBuffer.allocate(PREFIX_BYTES + 1 + rest.length)
        .put(prefix)
        .put(kind)
        .put(rest)
        .array();
  }

  Optional<OwnLog> own() {
    return store.indexes().get(TABLE, key(OWN, new byte[0])).map(StorageSyncState::readOwn);
  }

  IndexRow put(OwnLog own) {
    List<Value> replaced = new ArrayList<>();
    for (ReplacedObject one : own.replaced()) {
      replaced.add(Value.of(one.content().bytes()));
      replaced.add(Value.of(one.seconds()));
    }
    Value value =
        Value.of(
            List.of(
                Value.of(own.name()),
                Value.of(own.number()),
                Value.of(own.added()),
                Value.of(own.record()),
                Value.of(own.version().orElse("")),
                Value.of(own.before().map(Digest::bytes).orElse(new byte[0])),
                Value.of(own.position().bytes()),
                Value.of(replaced)));
    return IndexRow.put(TABLE, key(OWN, new byte[0]), DagCbor.encode(value));
  }

  private static OwnLog readOwn(byte[] row) {
    List<Value> fields = fields(row);
    String version = text(fields.get(4));
    byte[] before = bytes(fields.get(5));
    List<Value> replaced = ((Value.ListValue) fields.get(7)).values();
    List<ReplacedObject> all = new ArrayList<>();
    for (int i = 0; i < replaced.size(); i += 2) {
      all.add(new ReplacedObject(Digest.of(bytes(replaced.get(i))), number(replaced.get(i + 1))));
    }
    return new OwnLog(
        text(fields.get(0)),
        number(fields.get(1)),
        number(fields.get(2)),
        bytes(fields.get(3)),
        version.isEmpty() ? Optional.empty() : Optional.of(version),
        before.length == 0 ? Optional.empty() : Optional.of(Digest.of(before)),
        Position.of(bytes(fields.get(6))),
        all);
  }

  /** Returns the read progress of the logs, by record name. */
  SortedMap<String, ReadProgress> readProgress() {
    SortedMap<String, ReadProgress> found = scanProgress("");
    found.keySet().removeIf(name -> name.startsWith(DELETED_PREFIX));
    return found;
  }

  /** Returns the former read progress of the records, by record name. */
  SortedMap<String, ReadProgress> formerProgress() {
    SortedMap<String, ReadProgress> found = new TreeMap<>();
    scanProgress(DELETED_PREFIX)
        .forEach((name, read) -> found.put(name.substring(DELETED_PREFIX.length()), read));
    return found;
  }

  IndexRow putFormer(String name, ReadProgress log) {
    return put(DELETED_PREFIX + name, log);
  }

  IndexRow deleteFormer(String name) {
    return delete(DELETED_PREFIX + name);
  }

  /** Deletes the former progress, which is invalid after documents have been discarded. */
  void deleteFormerProgress() {
    write(formerProgress().keySet().stream().map(this::deleteFormer).toList());
  }

  /** Moves the read progress of records, by record name, to {@link #formerProgress}. */
  void markDeleted(Map<String, ReadProgress> records) {
    List<IndexRow> rows = new ArrayList<>();
    records.forEach(
        (name, progress) -> {
          rows.add(delete(name));
          rows.add(putFormer(name, progress));
        });
    write(rows);
  }

  private SortedMap<String, ReadProgress> scanProgress(String namePrefix) {
    SortedMap<String, ReadProgress> found = new TreeMap<>();
    store
        .indexes()
        .scan(
            TABLE,
            key(namePrefix),
            key(namePrefix),
            (key, row) -> {
              found.put(nameIn(key), readLog(row));
              return true;
            });
    return found;
  }

  IndexRow put(String name, ReadProgress log) {
    Value value =
        Value.of(
            List.of(
                Value.of(log.version()),
                Value.of(log.log()),
                Value.of(log.number()),
                Value.of(log.digest().bytes()),
                Value.of(longs(log.ends())),
                Value.of(longs(log.ingestedAfterGap())),
                Value.of(log.request().number()),
                Value.of(log.request().chunkList().map(Digest::bytes).orElse(new byte[0])),
                Value.of(log.confirmed())));
    return IndexRow.put(TABLE, key(name), DagCbor.encode(value));
  }

  /** Returns the row that deletes the read progress of a record. */
  IndexRow delete(String name) {
    return IndexRow.delete(TABLE, key(name));
  }

  private byte[] key(String name) {
    return key(READ, name.getBytes(StandardCharsets.UTF_8));
  }

  private static ReadProgress readLog(byte[] row) {
    List<Value> fields = fields(row);
    byte[] chunkList = bytes(fields.get(7));
    return new ReadProgress(
        text(fields.get(0)),
        text(fields.get(1)),
        number(fields.get(2)),
        Digest.of(bytes(fields.get(3))),
        longs(bytes(fields.get(4))),
        longs(bytes(fields.get(5))),
        new ReadRequest(
            number(fields.get(6)),
            chunkList.length == 0 ? Optional.empty() : Optional.of(Digest.of(chunkList))),
        number(fields.get(8)));
  }

  private static byte[] longs(List<Long> numbers) {
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES * numbers.size());
    numbers.forEach(out::putLong);
    return out.array();
  }

  private static List<Long> longs(byte[] bytes) {
    List<Long> numbers = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.hasRemaining()) {
      numbers.add(in.getLong());
    }
    return numbers;
  }

  /** Returns the ordinals of a document's blocks that are in the storage. */
  RangeSet stored(DocumentId document) {
    return store
        .indexes()
        .get(TABLE, key(DOCUMENT, document.bytes()))
        .map(RangeSet::read)
        .orElseGet(RangeSet::new);
  }

  IndexRow put(DocumentId document, RangeSet stored) {
    return IndexRow.put(TABLE, key(DOCUMENT, document.bytes()), stored.toBytes());
  }

  void write(List<IndexRow> rows) {
    if (!rows.isEmpty()) {
      store.commit(new Batch(List.of(), List.of(), rows, List.of()));
    }
  }

  /**
   * Deletes one batch of the state, except for abandoned logs and the former progress. Returns
   * false once nothing is left.
   */
  boolean deleteSome() {
    return deleteSome(OWN, SWEPT);
  }

  /**
   * Deletes one batch of the stored ordinals and the read progress, and returns false once nothing
   * is left. The read progress is deleted last, so that it still reveals the loss of data if the
   * deletion is interrupted.
   */
  boolean deleteSomeBlockState() {
    return deleteSome(DOCUMENT, DOCUMENT) || deleteSome(READ, READ);
  }

  private boolean deleteSome(byte firstKind, byte lastKind) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            TABLE,
            prefix,
            key(firstKind, new byte[0]),
            (key, row) -> {
              if (key[PREFIX_BYTES] > lastKind) {
                return false;
              }
              rows.addAll(
                  key[PREFIX_BYTES] == READ
                      ? retire(key, row)
                      : List.of(IndexRow.delete(TABLE, key)));
              return rows.size() < DELETIONS_PER_BATCH;
            });
    write(rows);
    return !rows.isEmpty();
  }

  /**
   * Returns the rows that turn the progress of a completely read record into former progress. The
   * device can then still prove after a crash that it has the blocks of a damaged log.
   */
  private List<IndexRow> retire(byte[] key, byte[] row) {
    String name = nameIn(key);
    if (name.startsWith(DELETED_PREFIX)) {
      return List.of();
    }
    ReadProgress read = readLog(row);
    return read.isComplete() ? List.of(delete(name), putFormer(name, read)) : List.of(delete(name));
  }

  private static String nameIn(byte[] key) {
    int start = PREFIX_BYTES + 1;
    return new String(key, start, key.length - start, StandardCharsets.UTF_8);
  }

  private static List<Value> fields(byte[] row) {
    return ((Value.ListValue) DagCbor.decode(row, IndexRow.VALUE_BYTES_MAX).orThrow()).values();
  }

  private static byte[] bytes(Value value) {
    return ((Value.ByteString) value).bytes();
  }

  private static String text(Value value) {
    return ((Value.Text) value).value();
  }

  private static long number(Value value) {
    return Backports.longValueExact(((Value.Int) value).big());
  }
}
