package dev.pleach.docdb.internal.query;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Backports;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.store.CollectionView;
import dev.pleach.docdb.internal.store.DocumentMaterializer;
import dev.pleach.docdb.internal.store.PrimaryIndex;
import dev.pleach.docdb.internal.store.RowValue;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.QueryOrder;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.ViewOfView;
import dev.pleach.replica.ViewRow;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Derives the rows of an index from documents. The values are {@link RowValue}s. Small documents
 * are stored in the index itself, because looking up each document would take most of the time of a
 * query. Each key starts with one of these bytes:
 *
 * <ul>
 *   <li>{@link #SINGLE}: followed by the {@link OrderedKey} parts of the values at the indexed
 *       paths, and then the part of the {@code _id}. There is one row for each document that has
 *       one value at each path. A missing value is treated as null.
 *   <li>{@link #LIST_ELEMENT}: followed by the part of one value at the first path, and then the
 *       {@code _id}. A document with lists has one row for each distinct element.
 *   <li>{@link #OVERSIZED_LIST}: followed only by the part of the {@code _id}. Used for documents
 *       with more than {@value #ELEMENTS_MAX} elements. Every query checks these documents.
 * </ul>
 *
 * <p>{@link TextIndex} describes the rows of a text index.
 */
final class IndexRows implements ViewOfView {
  static final byte SINGLE = 1;
  static final byte LIST_ELEMENT = 2;
  static final byte OVERSIZED_LIST = 3;

  static final int VERSION = 1;
  static final int ELEMENTS_MAX = 1_000;
  private static final int VALUE_BYTES_MAX = 1_024;

  private final DocumentMaterializer materializer;
  private final Index index;
  private final AtomicLong indexedCount = new AtomicLong();
  private volatile boolean hasLists;

  IndexRows(DocumentMaterializer materializer, Index index) {
    this.materializer = materializer;
    this.index = index;
  }

  /** Returns the number of documents that were indexed. */
  long indexedCount() {
    return indexedCount.get();
  }

  /**
   * Returns true if the index may contain rows of documents with lists. Otherwise, queries skip the
   * scan for such rows.
   */
  boolean hasLists() {
    return hasLists;
  }

  /**
   * Checks whether rows of documents with lists were stored before this startup. If the view is
   * corrupt, assumes that such rows exist.
   */
  void detectListRows(CollectionView view) {
    try {
      view.scan(
          new byte[] {LIST_ELEMENT},
          row -> {
            hasLists = true;
            return false;
          });
    } catch (CorruptDataException e) {
      hasLists = true;
    }
  }

  @Override
  public void derive(DocumentId document, DocumentSnapshot state, Rows rows) {
    derive(document, state, List::of, rows);
  }

  @Override
  public void derive(
      DocumentId document, DocumentSnapshot state, Supplier<List<Block>> history, Rows rows) {
    indexedCount.incrementAndGet();
    materializer.materialize(document, state, history).ifPresent(found -> put(found, rows));
  }

  @Override
  public String source() {
    return PrimaryIndex.VIEW;
  }

  @Override
  public boolean deriveFrom(ViewRow source, Rows rows) {
    Optional<DocumentMaterializer.Materialized> found =
        DocumentMaterializer.fromRow(source.value());
    if (found.isPresent()) {
      indexedCount.incrementAndGet();
      put(found.get(), rows);
    }
    return found.isPresent();
  }

  private void put(DocumentMaterializer.Materialized found, Rows rows) {
    if (index.isText()) {
      byte[] id = found.value().encode(0);
      TextIndex.keys(index, found.document().toValue()).forEach(key -> rows.put(key, id));
      return;
    }
    byte[] value = found.value().encode(VALUE_BYTES_MAX);
    for (byte[] key : keys(found.document().toValue(), OrderedKey.of(found.id()))) {
      rows.put(key, value);
    }
  }

  private List<byte[]> keys(Value document, byte[] id) {
    List<PathValues> found =
        ApiBridge.fieldPaths(index).stream().map(path -> PathValues.of(path, document)).toList();
    if (found.stream().allMatch(IndexRows::isSingle)) {
      List<byte[]> parts = new ArrayList<>();
      found.forEach(item -> parts.add(OrderedKey.of(value(item))));
      parts.add(id);
      return List.of(key(SINGLE, parts));
    }
    hasLists = true;
    Set<Value> elements = Condition.elements(found.get(0), QueryOrder.SIMPLE);
    return elements.size() > ELEMENTS_MAX
        ? List.of(key(OVERSIZED_LIST, List.of(id)))
        : elements.stream()
            .map(item -> key(LIST_ELEMENT, List.of(OrderedKey.of(item), id)))
            .toList();
  }

  private static boolean isSingle(PathValues found) {
    return found.values().isEmpty()
        || (found.values().size() == 1
            && !found.isMissing()
            && found.values().get(0).kind() != Value.Kind.LIST);
  }

  private static Value value(PathValues found) {
    return found.values().isEmpty() ? Value.NULL : found.values().get(0);
  }

  /**
   * Builds a key from parts. The parts after a truncated part are omitted, because they would not
   * sort correctly.
   */
  private static byte[] key(byte kind, List<byte[]> parts) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    key.write(kind);
    for (byte[] part : parts) {
      if (!OrderedKey.canAppendPart(key.size())) {
        Backports.writeBytes(key, OrderedKey.truncate(part));
        break;
      }
      Backports.writeBytes(key, part);
      if (OrderedKey.isTruncated(part)) {
        break;
      }
    }
    return key.toByteArray();
  }
}
