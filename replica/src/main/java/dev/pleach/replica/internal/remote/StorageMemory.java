package dev.pleach.replica.internal.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What this device knows of one scope in one storage. All of it can be found out again by reading
 * the storage, so it may be forgotten at any time. For the engine's lane alone.
 *
 * <p>Table {@code storage}, whose keys begin with the first 16 bytes of SHA-256 over the storage's
 * address, a byte 00 and the scope's id:
 *
 * <ul>
 *   <li>0 → {@link OwnLog}
 *   <li>1 name of a record (UTF-8) → {@link ReadLog}
 *   <li>2 document id(32) → {@link Ranges} of the ords of those blocks that are in the storage
 *   <li>3 → {@link Swept}, as erasures(8) discards(8)
 *   <li>4 SHA-256(32) of a record → {@link Abandoned}, as discards(8) and the record
 * </ul>
 */
final class StorageMemory {
  private static final String TABLE = StoreSchema.Tables.REMOTE_STORAGES;
  private static final int PREFIX_BYTES = 16;
  private static final byte OWN = 0;
  private static final byte READ = 1;
  private static final byte DOCUMENT = 2;
  private static final byte SWEPT = 3;
  private static final byte ABANDONED = 4;

  /** Rows that are deleted in one batch. */
  private static final int FORGOTTEN_AT_ONCE = 4_096;

  private final Store store;
  private final byte[] prefix;

  StorageMemory(Store store, String address, ScopeId scope) {
    this.store = store;
    byte[] place = (address + "\0").getBytes(StandardCharsets.UTF_8);
    byte[] all = Arrays.copyOf(place, place.length + scope.bytes().length);
    System.arraycopy(scope.bytes(), 0, all, place.length, scope.bytes().length);
    this.prefix = Arrays.copyOf(Digest.sha256(all).bytes(), PREFIX_BYTES);
  }

  /**
   * The log that this device writes.
   *
   * @param name its random name, 32 hexadecimal digits
   * @param number of its newest record
   * @param added number of the newest that had something new to say
   * @param record the bytes of that, which may not have arrived yet
   * @param version of that record in the storage; empty until it is known to have arrived
   * @param before SHA-256 of the record that it replaces; empty if none
   * @param position up to which documents that moved are in the storage
   * @param replaced contents that nothing refers to any more, and since when (seconds since 1970)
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
      List<Replaced> replaced) {
    OwnLog {
      replaced = List.copyOf(replaced);
    }

    /** Returns the log with its record at this version. */
    OwnLog at(Optional<String> there) {
      return new OwnLog(name, number, added, record, there, before, position, replaced);
    }

    /** Returns the log with these contents to be dropped in time. */
    OwnLog replacing(List<Replaced> contents) {
      return new OwnLog(name, number, added, record, version, before, position, contents);
    }

    /** Returns the log with all that moved up to there in the storage. */
    OwnLog upTo(Position reached) {
      return new OwnLog(name, number, added, record, version, before, reached, replaced);
    }
  }

  /** A content that was merged into another one. */
  record Replaced(Digest content, long seconds) {}

  /**
   * How far a log was read.
   *
   * @param version of the record, as the storage says it; empty while something of it is lacking
   * @param log its name, as its writer says it
   * @param number of the record
   * @param digest of the record's bytes
   * @param ends the first 8 bytes of the {@link LogEntry#end}s up to each of which all was taken in
   * @param apart the same of the ids of entries that were taken in above a gap
   */
  record ReadLog(
      String version, String log, long number, Digest digest, List<Long> ends, List<Long> apart) {
    ReadLog {
      ends = List.copyOf(ends);
      apart = List.copyOf(apart);
    }

    /** Of a log that is yet to be read. */
    static final ReadLog UNREAD =
        new ReadLog("", "", 0, Digest.sha256(new byte[0]), List.of(), List.of());

    /** Returns true if all that the record says was taken in. */
    boolean isWhole() {
      return !version.isEmpty();
    }
  }

  /** The {@link Erased.Losses} of the scope that the storage was last looked through for. */
  record Swept(long erasures, long discards) {
    static Swept of(Erased.Losses losses) {
      return new Swept(losses.erasures(), losses.discards());
    }
  }

  Swept swept() {
    return store
        .indexes()
        .get(TABLE, key(SWEPT, new byte[0]))
        .map(ByteBuffer::wrap)
        .map(in -> new Swept(in.getLong(), in.getLong()))
        .orElse(new Swept(0, 0));
  }

  IndexRow put(Swept swept) {
    ByteBuffer value = ByteBuffer.allocate(2 * Long.BYTES);
    value.putLong(swept.erasures()).putLong(swept.discards());
    return IndexRow.put(TABLE, key(SWEPT, new byte[0]), value.array());
  }

  /**
   * The last record of a log that this device wrote before.
   *
   * @param discards as long as the scope's are the same, all that the log says is on this device
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Abandoned(long discards, byte[] record) {}

  IndexRow put(Abandoned log) {
    ByteBuffer value = ByteBuffer.allocate(Long.BYTES + log.record().length);
    return IndexRow.put(TABLE, key(log), value.putLong(log.discards()).put(log.record()).array());
  }

  IndexRow delete(Abandoned log) {
    return IndexRow.delete(TABLE, key(log));
  }

  private byte[] key(Abandoned log) {
    return key(ABANDONED, Digest.sha256(log.record()).bytes());
  }

  List<Abandoned> abandoned() {
    List<Abandoned> found = new ArrayList<>();
    byte[] from = key(ABANDONED, new byte[0]);
    store
        .indexes()
        .scan(
            TABLE,
            from,
            from,
            (key, row) ->
                found.add(
                    new Abandoned(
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
    return store.indexes().get(TABLE, key(OWN, new byte[0])).map(StorageMemory::readOwn);
  }

  IndexRow put(OwnLog own) {
    List<Value> replaced = new ArrayList<>();
    for (Replaced one : own.replaced()) {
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
    List<Replaced> all = new ArrayList<>();
    for (int i = 0; i < replaced.size(); i += 2) {
      all.add(new Replaced(Digest.of(bytes(replaced.get(i))), number(replaced.get(i + 1))));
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

  /** Returns what is known of logs, by the names of their records. */
  SortedMap<String, ReadLog> read() {
    SortedMap<String, ReadLog> found = new TreeMap<>();
    byte[] from = key(READ, new byte[0]);
    store
        .indexes()
        .scan(
            TABLE,
            from,
            from,
            (key, row) -> {
              found.put(
                  new String(key, from.length, key.length - from.length, StandardCharsets.UTF_8),
                  readLog(row));
              return true;
            });
    return found;
  }

  IndexRow put(String name, ReadLog log) {
    Value value =
        Value.of(
            List.of(
                Value.of(log.version()),
                Value.of(log.log()),
                Value.of(log.number()),
                Value.of(log.digest().bytes()),
                Value.of(longs(log.ends())),
                Value.of(longs(log.apart()))));
    return IndexRow.put(TABLE, key(name), DagCbor.encode(value));
  }

  /** Returns the row that forgets how far the log of this record was read. */
  IndexRow delete(String name) {
    return IndexRow.delete(TABLE, key(name));
  }

  private byte[] key(String name) {
    return key(READ, name.getBytes(StandardCharsets.UTF_8));
  }

  private static ReadLog readLog(byte[] row) {
    List<Value> fields = fields(row);
    return new ReadLog(
        text(fields.get(0)),
        text(fields.get(1)),
        number(fields.get(2)),
        Digest.of(bytes(fields.get(3))),
        longs(bytes(fields.get(4))),
        longs(bytes(fields.get(5))));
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

  /** Returns which blocks of a document are in the storage, by their ords. */
  Ranges stored(DocumentId document) {
    return store
        .indexes()
        .get(TABLE, key(DOCUMENT, document.bytes()))
        .map(Ranges::read)
        .orElseGet(Ranges::new);
  }

  IndexRow put(DocumentId document, Ranges stored) {
    return IndexRow.put(TABLE, key(DOCUMENT, document.bytes()), stored.toBytes());
  }

  void write(List<IndexRow> rows) {
    if (!rows.isEmpty()) {
      store.commit(new Batch(List.of(), List.of(), rows, List.of()));
    }
  }

  /** Forgets all but abandoned logs, a part at a time; returns false once there is nothing. */
  boolean forgetSome() {
    return forgetSome(OWN, SWEPT);
  }

  /**
   * As {@link #forgetSome()}, but only which blocks are there and what was read. That goes last: if
   * this is cut off, it still shows that something has gone.
   */
  boolean forgetSomeBlocks() {
    return forgetSome(DOCUMENT, DOCUMENT) || forgetSome(READ, READ);
  }

  private boolean forgetSome(byte firstKind, byte lastKind) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            TABLE,
            prefix,
            key(firstKind, new byte[0]),
            (key, row) -> {
              return key[PREFIX_BYTES] <= lastKind
                  && rows.add(IndexRow.delete(TABLE, key))
                  && rows.size() < FORGOTTEN_AT_ONCE;
            });
    write(rows);
    return !rows.isEmpty();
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
    return ((Value.Int) value).big().longValueExact();
  }
}
