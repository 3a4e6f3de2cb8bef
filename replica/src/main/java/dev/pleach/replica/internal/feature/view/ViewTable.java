package dev.pleach.replica.internal.feature.view;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewRow;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.SnapshotRows;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.ViewVersions;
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
 * Reads the rows of one view, and computes the changes to them.
 *
 * <p>The view's key prefix v is the first 16 bytes of the SHA-256 of the name of its {@link
 * ViewRecord}. If the view was rebuilt because of corruption, a space and the rebuild count are
 * appended to the name before hashing. A key k is encoded so that it is self-delimiting and keeps
 * its order: each byte 00 is written as 00 FF, and 00 00 follows the last byte. Below, d is the
 * document id.
 *
 * <ul>
 *   <li>{@code view}: v(16) k d(32) → value
 *   <li>{@code viewed}: v(16) d(32) k → empty value; lists the rows of each document
 * </ul>
 *
 * <p>In a list of changes, a new {@code viewed} row directly follows its {@code view} row. {@link
 * ViewVersions} recognizes insertions by this order, without reading the store.
 */
public final class ViewTable {
  static final String ROWS_TABLE = StoreSchema.Tables.VIEW_ROWS;
  static final String BY_DOCUMENT_TABLE = StoreSchema.Tables.VIEW_ROWS_BY_DOCUMENT;

  private static final int PREFIX_BYTES = 16;
  private static final int ID_BYTES = 32;
  private static final byte[] NOTHING = {};

  private final IndexStore index;
  private final byte[] name;
  private final Value nameValue;

  public ViewTable(IndexStore index, String record, int rebuilds) {
    this.index = index;
    String hashedName = rebuilds == 0 ? record : record + " " + rebuilds;
    byte[] full = hashedName.getBytes(StandardCharsets.UTF_8);
    this.name = Arrays.copyOf(Digest.sha256(full).bytes(), PREFIX_BYTES);
    this.nameValue = Value.of(name);
  }

  private ViewTable(IndexStore index, ViewTable other) {
    this.index = index;
    this.name = other.name;
    this.nameValue = other.nameValue;
  }

  /** Returns the rows as they were at a snapshot, for reading only. */
  public ViewTable at(ViewVersions.Reader snapshot) {
    return new ViewTable(snapshot.rows(nameValue), this);
  }

  /** Returns true if this table reads a snapshot, and a later commit has written a row. */
  public boolean hasChanged(byte[] key, DocumentId document) {
    return index instanceof SnapshotRows rows && rows.hasChanged(rowKey(terminated(key), document));
  }

  public byte[] keyPrefix() {
    return name.clone();
  }

  /** Visits the rows with a key. Always returns true. */
  public boolean get(byte[] key, Predicate<ViewRow> visitor) {
    byte[] prefix = RowKeys.concat(name, terminated(key));
    index.scan(ROWS_TABLE, prefix, prefix, (row, value) -> visitor.test(read(row, value)));
    return true;
  }

  /** Visits rows starting at a key, like {@link View#scan}. Always returns true. */
  public boolean scan(byte[] prefix, byte[] from, Predicate<ViewRow> visitor) {
    index.scan(
        ROWS_TABLE,
        RowKeys.concat(name, escaped(prefix)),
        RowKeys.concat(name, escaped(from)),
        (row, value) -> visitor.test(read(row, value)));
    return true;
  }

  /** Visits rows like {@link View#scanRange}. Always returns true. */
  public boolean scanRange(
      byte[] from, byte[] below, boolean isDescending, Predicate<ViewRow> visitor) {
    byte[] first = RowKeys.concat(name, escaped(from));
    byte[] end = RowKeys.concat(name, escaped(below));
    if (Backports.compareUnsigned(first, end) >= 0) {
      return true;
    }
    byte[] prefix = Arrays.copyOf(first, Backports.mismatch(first, end));
    if (isDescending) {
      index.scanDown(
          ROWS_TABLE,
          prefix,
          end,
          (row, value) ->
              Backports.compareUnsigned(row, first) >= 0 && visitor.test(read(row, value)));
    } else {
      index.scan(
          ROWS_TABLE,
          prefix,
          first,
          (row, value) ->
              Backports.compareUnsigned(row, end) < 0 && visitor.test(read(row, value)));
    }
    return true;
  }

  public long count(byte[] from, byte[] below) {
    return Backports.compareUnsigned(from, below) >= 0
        ? 0
        : index.count(
            ROWS_TABLE, RowKeys.concat(name, escaped(from)), RowKeys.concat(name, escaped(below)));
  }

  /** Returns up to {@code max} rows after the given row, or from the first row if none is given. */
  List<ViewRow> rowsAfter(Optional<ViewRow> last, int max) {
    byte[] from =
        last.map(row -> RowKeys.concat(rowKey(terminated(row.key()), row.document()), new byte[1]))
            .orElse(name);
    List<ViewRow> found = new ArrayList<>();
    index.scan(
        ROWS_TABLE, name, from, (row, value) -> found.add(read(row, value)) && found.size() < max);
    return found;
  }

  /** Returns the row of one document under a key. */
  public Optional<byte[]> get(byte[] key, DocumentId document) {
    return index.get(ROWS_TABLE, rowKey(terminated(key), document));
  }

  /** Returns the value of the first row of a document. The table must not read a snapshot. */
  public Optional<byte[]> firstValueOf(DocumentId document) {
    byte[] prefix = RowKeys.concat(name, document.bytes());
    List<byte[]> keys = new ArrayList<>();
    index.scan(
        BY_DOCUMENT_TABLE,
        prefix,
        prefix,
        (key, _) -> {
          keys.add(Arrays.copyOfRange(key, prefix.length, key.length));
          return false;
        });
    return keys.stream().findFirst().flatMap(key -> index.get(ROWS_TABLE, rowKey(key, document)));
  }

  /** Returns the last row whose key is less than the given key. */
  public Optional<ViewRow> last(byte[] before) {
    List<ViewRow> found = new ArrayList<>();
    index.scanDown(
        ROWS_TABLE,
        name,
        RowKeys.concat(name, escaped(before)),
        (row, value) -> {
          found.add(read(row, value));
          return false;
        });
    return found.stream().findFirst();
  }

  private static ViewRow read(byte[] row, byte[] value) {
    int end = row.length - ID_BYTES;
    byte[] key = new byte[end - 2 - PREFIX_BYTES];
    int length = 0;
    for (int at = PREFIX_BYTES; at < end - 2; at++) {
      key[length++] = row[at];
      if (row[at] == 0) {
        at++; // skip the FF that follows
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

  private static byte[] terminated(byte[] key) {
    byte[] escaped = escaped(key);
    return Arrays.copyOf(escaped, escaped.length + 2);
  }

  /** The new rows of one document in the view. */
  static final class Rows {
    private final Map<byte[], byte[]> values = new TreeMap<>(Backports::compareUnsigned);

    void put(byte[] key, byte[] value) {
      byte[] terminated = terminated(key);
      if (terminated.length > View.KEY_BYTES_MAX + 2 || value.length > IndexRow.VALUE_BYTES_MAX) {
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
      values.put(terminated, value.clone());
    }
  }

  /** Returns the changes that add the rows of a document that has no rows yet. */
  List<IndexRow> put(DocumentId document, Rows rows) {
    byte[] documentPrefix = RowKeys.concat(name, document.bytes());
    List<IndexRow> changes = new ArrayList<>();
    rows.values.forEach(
        (key, value) -> {
          changes.add(IndexRow.put(ROWS_TABLE, rowKey(key, document), value));
          changes.add(
              IndexRow.put(BY_DOCUMENT_TABLE, RowKeys.concat(documentPrefix, key), NOTHING));
        });
    return changes;
  }

  /** What is known about the values of one document's rows. */
  enum Values {
    ANY,
    /** All rows have the same value. */
    UNIFORM,
    /** The value of a row never changes. */
    CONSTANT
  }

  /** Returns true if both the new rows and one of the stored rows have empty values. */
  private boolean staysEmpty(DocumentId document, Rows rows, SortedSet<byte[]> storedKeys) {
    return !storedKeys.isEmpty()
        && !rows.values.isEmpty()
        && rows.values.values().iterator().next().length == 0
        && index
            .get(ROWS_TABLE, rowKey(storedKeys.first(), document))
            .filter(value -> value.length == 0)
            .isPresent();
  }

  /** Returns the changes that replace the rows of a document. */
  List<IndexRow> replace(DocumentId document, Rows rows, Values values) {
    SortedSet<byte[]> obsolete = new TreeSet<>(Backports::compareUnsigned);
    byte[] documentPrefix = RowKeys.concat(name, document.bytes());
    index.scan(
        BY_DOCUMENT_TABLE,
        documentPrefix,
        documentPrefix,
        (key, _) -> obsolete.add(Arrays.copyOfRange(key, documentPrefix.length, key.length)));
    boolean keepsValues =
        values == Values.CONSTANT
            || (values == Values.UNIFORM && staysEmpty(document, rows, obsolete));
    List<IndexRow> changes = new ArrayList<>();
    rows.values.forEach(
        (key, value) -> {
          boolean isNew = !obsolete.remove(key);
          if (isNew || !keepsValues) {
            changes.add(IndexRow.put(ROWS_TABLE, rowKey(key, document), value));
          }
          if (isNew) {
            changes.add(
                IndexRow.put(BY_DOCUMENT_TABLE, RowKeys.concat(documentPrefix, key), NOTHING));
          }
        });
    for (byte[] key : obsolete) {
      changes.add(IndexRow.delete(ROWS_TABLE, rowKey(key, document)));
      changes.add(IndexRow.delete(BY_DOCUMENT_TABLE, RowKeys.concat(documentPrefix, key)));
    }
    return changes;
  }

  /**
   * Returns the deletions of up to {@code max} rows, or an empty list if no rows are left.
   *
   * @param last the last row of the previous deletion, after which the scan continues
   */
  List<IndexRow> clear(Optional<IndexRow> last, int max) {
    List<IndexRow> changes = new ArrayList<>();
    index.scan(
        ROWS_TABLE,
        name,
        last.map(IndexRow::key).orElse(name),
        (key, _) -> {
          // The keys in the headers of small documents cannot be scanned by view.
          changes.add(IndexRow.delete(BY_DOCUMENT_TABLE, byDocumentKey(key)));
          changes.add(IndexRow.delete(ROWS_TABLE, key));
          return changes.size() < max;
        });
    return changes;
  }

  private byte[] byDocumentKey(byte[] rowKey) {
    int idStart = rowKey.length - ID_BYTES;
    return ByteBuffer.allocate(rowKey.length)
        .put(name)
        .put(rowKey, idStart, ID_BYTES)
        .put(rowKey, PREFIX_BYTES, idStart - PREFIX_BYTES)
        .array();
  }

  private byte[] rowKey(byte[] key, DocumentId document) {
    return ByteBuffer.allocate(PREFIX_BYTES + key.length + ID_BYTES)
        .put(name)
        .put(key)
        .put(document.bytes())
        .array();
  }
}
