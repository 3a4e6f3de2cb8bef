package dev.pleach.replica.internal.ledger;

import dev.pleach.dag.Digest;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.Ticker;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the reference counts and sizes of chunk sets, and their totals, which are updated in the
 * same batch. A chunk set consists of the chunks of one attachment. The rows contain only ids,
 * hashes and numbers.
 *
 * <p>Must be used only on the engine thread, except for {@link #find}.
 *
 * <ul>
 *   <li>{@code chunk-set}: id (32) → a {@link SetRow}
 *   <li>state record {@code chunk-sets}: the {@link Totals}, 8 bytes each
 * </ul>
 */
final class Ledger {
  static final String SETS = StoreSchema.Tables.ATTACHMENTS;
  static final byte[] ANY = {};

  private static final String TOTALS = StoreSchema.Records.ATTACHMENT_TOTALS;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * The totals over all chunk sets.
   *
   * @param runMillis the total time for which replicas have been open on this store; unlike a wall
   *     clock, it cannot be set ahead, and time that is lost in a crash only extends the grace
   *     period of one day
   * @param uses the greatest {@link SetRow#used}
   */
  record Totals(long runMillis, long uses, long bytes, long unnamedBytes, long fetchedBytes) {
    static Totals read(byte[] value) {
      ByteBuffer in = ByteBuffer.wrap(value);
      return new Totals(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    byte[] value() {
      ByteBuffer out = ByteBuffer.allocate(5 * Long.BYTES).putLong(runMillis).putLong(uses);
      return out.putLong(bytes).putLong(unnamedBytes).putLong(fetchedBytes).array();
    }

    Totals plus(SetRow row, int times, long nowMillis) {
      return new Totals(
          nowMillis,
          Math.max(uses, row.used),
          bytes + times * row.bytes,
          unnamedBytes + times * row.unnamedBytes(),
          fetchedBytes + times * row.fetchedBytes());
    }
  }

  /** A row of an index. */
  @SuppressWarnings("ArrayRecordComponent") // read, never compared
  record Row(byte[] key, byte[] value) {
    /** Returns the smallest key that is greater than this row's key. */
    byte[] next() {
      return Arrays.copyOf(key, key.length + 1);
    }
  }

  private final Store store;
  private final Ticker ticker;
  private final long openedNanos;
  private long runBeforeMillis = -1;

  Ledger(Store store, Ticker ticker) {
    this.store = store;
    this.ticker = ticker;
    this.openedNanos = ticker.nanos();
  }

  Totals totals() {
    return store.states().get(TOTALS).map(Totals::read).orElse(new Totals(0, 0, 0, 0, 0));
  }

  /** Returns the total uptime of the store in milliseconds. */
  long nowMillis() {
    if (runBeforeMillis < 0) {
      runBeforeMillis = totals().runMillis();
    }
    return runBeforeMillis + (ticker.nanos() - openedNanos) / NANOS_PER_MILLI;
  }

  Optional<SetRow> find(Digest id) {
    return get(SETS, id.bytes()).map(SetRow::read);
  }

  Optional<byte[]> get(String index, byte[] key) {
    return store.indexes().get(index, key);
  }

  /** Returns up to {@code max} rows. */
  List<Row> page(String index, byte[] prefix, byte[] from, int max) {
    List<Row> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            index,
            prefix,
            from,
            (key, value) -> rows.add(new Row(key, value)) && rows.size() < max);
    return rows;
  }

  /** Returns true if an index has at least one row, even a corrupt one. */
  boolean hasAny(String index) {
    try {
      return !page(index, ANY, ANY, 1).isEmpty();
    } catch (CorruptDataException e) {
      return true;
    }
  }

  static byte[] key(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  /** Returns the second id of a key that consists of two ids. */
  static Digest second(byte[] key) {
    return Digest.of(Arrays.copyOfRange(key, key.length / 2, key.length));
  }

  Edit edit() {
    return new Edit();
  }

  /** A group of changes that is written atomically or discarded. */
  final class Edit {
    private final Map<Digest, SetRow> sets = new LinkedHashMap<>();
    private final List<IndexRow> rows = new ArrayList<>();
    private final List<StateRecord> records = new ArrayList<>();

    /** Returns the mutable row of a chunk set, or an empty row if the set is unknown. */
    SetRow set(Digest id) {
      return sets.computeIfAbsent(id, any -> find(id).orElseGet(SetRow::new));
    }

    void add(IndexRow row) {
      rows.add(row);
    }

    void add(StateRecord record) {
      records.add(record);
    }

    /** Writes the changes, if there are any. */
    void write() {
      if (!sets.isEmpty() || !rows.isEmpty() || !records.isEmpty()) {
        writeAnyway();
      }
    }

    /** Writes the changes, and at least the uptime. */
    void writeAnyway() {
      long now = nowMillis();
      Totals totals = totals().plus(new SetRow(), 0, now);
      for (Map.Entry<Digest, SetRow> set : sets.entrySet()) {
        SetRow row = set.getValue();
        byte[] key = set.getKey().bytes();
        totals = totals.plus(find(set.getKey()).orElseGet(SetRow::new), -1, now).plus(row, 1, now);
        rows.add(row.isVoid() ? IndexRow.delete(SETS, key) : IndexRow.put(SETS, key, row.value()));
      }
      records.add(StateRecord.put(TOTALS, totals.value()));
      store.commit(new Batch(List.of(), List.of(), rows, records));
    }
  }
}
