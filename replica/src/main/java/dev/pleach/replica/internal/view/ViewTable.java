package dev.pleach.replica.internal.view;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewRow;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The rows of one view. Its name v is the first 16 bytes of SHA-256 over the name of its {@link
 * ViewRecord}, and, if it was made anew for damage, a space and how often. A key k is written so
 * that keys are ordered as they are and end: each byte 00 as 00 FF, and 00 00 behind the last.
 *
 * <ul>
 *   <li>{@code view}: v(16) k d(32) → value
 *   <li>{@code viewed}: v(16) d(32) k → nothing; what rows a document has
 * </ul>
 */
public final class ViewTable {
  static final String VIEW = StoreSchema.Tables.VIEW_ROWS;
  static final String VIEWED = StoreSchema.Tables.VIEW_ROWS_BY_DOCUMENT;

  private static final int NAME = 16;
  private static final int ID = 32;
  private static final byte[] NOTHING = {};

  private final IndexStore index;
  private final byte[] name;

  ViewTable(IndexStore index, String record, int renewals) {
    this.index = index;
    String place = renewals == 0 ? record : record + " " + renewals;
    byte[] full = place.getBytes(StandardCharsets.UTF_8);
    this.name = Arrays.copyOf(Digest.sha256(full).bytes(), NAME);
  }

  /** Visits the rows of a key; returns true. */
  public boolean get(byte[] key, Predicate<ViewRow> visitor) {
    byte[] prefix = join(name, ended(key));
    index.scan(VIEW, prefix, prefix, (row, value) -> visitor.test(read(row, value)));
    return true;
  }

  /** Visits rows from one on, as {@link View#scan} does; returns true. */
  public boolean scan(byte[] prefix, byte[] from, Predicate<ViewRow> visitor) {
    index.scan(
        VIEW,
        join(name, escaped(prefix)),
        join(name, escaped(from)),
        (row, value) -> visitor.test(read(row, value)));
    return true;
  }

  /** Returns up to so many rows that follow one, or the first. */
  List<ViewRow> behind(Optional<ViewRow> last, int max) {
    byte[] from =
        last.map(row -> join(rowKey(ended(row.key()), row.document()), new byte[1])).orElse(name);
    List<ViewRow> found = new ArrayList<>();
    index.scan(VIEW, name, from, (row, value) -> found.add(read(row, value)) && found.size() < max);
    return found;
  }

  /** Returns the row of one document under a key. */
  public Optional<byte[]> get(byte[] key, DocumentId document) {
    return index.get(VIEW, rowKey(ended(key), document));
  }

  /** Returns the last row whose key is less than another. */
  public Optional<ViewRow> last(byte[] before) {
    List<ViewRow> found = new ArrayList<>();
    index.scanDown(
        VIEW,
        name,
        join(name, escaped(before)),
        (row, value) -> {
          found.add(read(row, value));
          return false;
        });
    return found.stream().findFirst();
  }

  private static ViewRow read(byte[] row, byte[] value) {
    int end = row.length - ID;
    byte[] key = new byte[end - 2 - NAME];
    int length = 0;
    for (int at = NAME; at < end - 2; at++) {
      key[length++] = row[at];
      if (row[at] == 0) {
        at++; // the FF behind it
      }
    }
    DocumentId document = DocumentId.of(Arrays.copyOfRange(row, end, row.length));
    return new ViewRow(Arrays.copyOf(key, length), document, value);
  }

  private static byte[] escaped(byte[] key) {
    int zeros = 0;
    for (byte one : key) {
      zeros += one == 0 ? 1 : 0;
    }
    if (zeros == 0) {
      return key;
    }
    byte[] out = new byte[key.length + zeros];
    int length = 0;
    for (byte one : key) {
      out[length++] = one;
      if (one == 0) {
        out[length++] = (byte) 0xff;
      }
    }
    return out;
  }

  private static byte[] ended(byte[] key) {
    byte[] escaped = escaped(key);
    return Arrays.copyOf(escaped, escaped.length + 2);
  }

  /** What one document has in the view from now on. */
  static final class Rows {
    private final Map<byte[], byte[]> values = new TreeMap<>(Arrays::compareUnsigned);

    void put(byte[] key, byte[] value) {
      byte[] ended = ended(key);
      if (ended.length > View.KEY_BYTES_MAX + 2 || value.length > IndexRow.VALUE_BYTES_MAX) {
        throw new IllegalArgumentException(
            "a row of a view has a key of up to "
                + View.KEY_BYTES_MAX
                + " bytes and a value of up to "
                + IndexRow.VALUE_BYTES_MAX
                + ", got "
                + key.length
                + " and "
                + value.length);
      }
      values.put(ended, value.clone());
    }
  }

  /** Returns what makes these the rows of a document that has had none. */
  List<IndexRow> put(DocumentId document, Rows rows) {
    byte[] own = join(name, document.bytes());
    List<IndexRow> changes = new ArrayList<>();
    rows.values.forEach(
        (key, value) -> {
          changes.add(IndexRow.put(VIEW, rowKey(key, document), value));
          changes.add(IndexRow.put(VIEWED, join(own, key), NOTHING));
        });
    return changes;
  }

  /** Returns what makes these the rows of a document. */
  List<IndexRow> replace(DocumentId document, Rows rows) {
    SortedSet<byte[]> gone = new TreeSet<>(Arrays::compareUnsigned);
    byte[] own = join(name, document.bytes());
    index.scan(
        VIEWED,
        own,
        own,
        (key, value) -> gone.add(Arrays.copyOfRange(key, own.length, key.length)));
    List<IndexRow> changes = new ArrayList<>();
    rows.values.forEach(
        (key, value) -> {
          changes.add(IndexRow.put(VIEW, rowKey(key, document), value));
          if (!gone.remove(key)) {
            changes.add(IndexRow.put(VIEWED, join(own, key), NOTHING));
          }
        });
    for (byte[] key : gone) {
      changes.add(IndexRow.delete(VIEW, rowKey(key, document)));
      changes.add(IndexRow.delete(VIEWED, join(own, key)));
    }
    return changes;
  }

  /**
   * Returns what deletes up to so many rows; nothing if there are none.
   *
   * @param last the last of those deleted before, behind which the rest is looked for
   */
  List<IndexRow> clear(Optional<IndexRow> last, int max) {
    List<IndexRow> changes = new ArrayList<>();
    boolean isViewClear = last.filter(row -> row.index().equals(VIEWED)).isPresent();
    for (String table : isViewClear ? List.of(VIEWED) : List.of(VIEW, VIEWED)) {
      byte[] from = last.filter(row -> row.index().equals(table)).map(IndexRow::key).orElse(name);
      index.scan(
          table,
          name,
          from,
          (key, value) -> changes.size() < max && changes.add(IndexRow.delete(table, key)));
    }
    return changes;
  }

  private byte[] rowKey(byte[] key, DocumentId document) {
    return ByteBuffer.allocate(NAME + key.length + ID)
        .put(name)
        .put(key)
        .put(document.bytes())
        .array();
  }

  private static byte[] join(byte[] first, byte[] second) {
    byte[] joined = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, joined, first.length, second.length);
    return joined;
  }
}
