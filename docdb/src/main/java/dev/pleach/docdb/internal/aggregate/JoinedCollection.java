package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.expression.BufferedRow;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.limit.Reservation;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents of a collection by the value at a path, during one run of a pipeline. Without
 * a suitable index, the collection is read once and kept in memory. Not thread-safe.
 */
final class JoinedCollection {
  static final MemoryUse MATCHES =
      new MemoryUse(
          "the result of a join ($lookup or $graphLookup)", "join on a field with fewer matches");

  private final Collection collection;
  private final FieldPath path;
  private final QueryOrder equality;
  private final boolean isById;
  private final boolean isIndexed;
  private final List<BufferedRow> rows = new ArrayList<>();
  private final BufferMemory rowMemory;
  private final BufferMemory tableMemory;
  private @Nullable Map<Value, List<BufferedRow>> table;

  JoinedCollection(Collection collection, FieldPath path, QueryOrder equality) {
    this.collection = collection;
    this.path = path;
    this.equality = equality;
    MemoryUse use =
        new MemoryUse(
            "a join ($lookup or $graphLookup) without an index",
            "create an index on '" + path + "' of the joined collection");
    this.tableMemory = BufferMemory.growing(use);
    this.rowMemory = BufferMemory.growing(use).encoding(rows, true);
    this.isById = path.toString().equals(Document.ID);
    // Avoid one query per key in a transaction that has written: each query scans all of the
    // transaction's uncommitted writes.
    this.isIndexed =
        !ApiBridge.hasUncommittedWrites(collection) && ApiBridge.isIndexed(collection, path);
  }

  /**
   * Returns the documents that match at least one key, in {@code _id} order. The documents count as
   * a part of the row in progress.
   */
  List<Value> find(List<Value> keys) {
    Map<Value, Value> byId = new TreeMap<>(DocumentOrder.INSTANCE);
    BufferMemory memory = BufferMemory.growing(MATCHES);
    BiConsumer<Value, Boolean> addMatch =
        (found, isCopy) -> {
          if (byId.putIfAbsent(Fields.get(found, Document.ID), found) == null && isCopy) {
            memory.retain(Row.of(found));
          }
        };
    for (Value given : keys) {
      QueryCancellation.check();
      Value key = Missing.toNull(given);
      Optional<Stream<Document>> stored = query(key);
      if (stored.isPresent()) {
        stored.get().forEach(found -> addMatch.accept(found.toValue(), true));
      } else {
        table()
            .getOrDefault(key, List.of())
            .forEach(
                found -> addMatch.accept(found.buffered().get(), found.buffered().isEncoded()));
      }
    }
    long bytes = memory.bytes() + (long) HeapSize.SLOT * byId.size();
    memory.clear();
    Reservation.current().rowsInProgress().add(bytes, MATCHES);
    return List.copyOf(byId.values());
  }

  /** Reads the matches from the store, or returns empty if no index can find the key. */
  private Optional<Stream<Document>> query(Value key) {
    if (!equality.agreesWithIndexFor(key)) {
      return Optional.empty();
    }
    if (isById && DocumentIds.isValid(key)) {
      return Optional.of(collection.findById(key).stream());
    }
    if (isById && key.kind() == Value.Kind.NULL) {
      return Optional.of(Stream.empty());
    }
    // An index cannot distinguish between long values with the same prefix.
    return isIndexed && !OrderedKey.isTruncated(OrderedKey.of(key))
        ? Optional.of(collection.find(Filter.in(path.toString(), List.of(key))).stream())
        : Optional.empty();
  }

  private Map<Value, List<BufferedRow>> table() {
    if (table == null) {
      Map<Value, List<BufferedRow>> byKey = new TreeMap<>(equality);
      collection.find().stream()
          .forEach(
              document -> {
                List<Value> keys =
                    List.copyOf(
                        Condition.elements(PathValues.of(path, document.toValue()), equality));
                BufferedRow row = new BufferedRow(keys, Row.of(document.toValue()));
                rows.add(row);
                rowMemory.retain(row);
                for (Value key : keys) {
                  List<BufferedRow> matches = byKey.computeIfAbsent(key, _ -> new ArrayList<>(1));
                  tableMemory.add(matches.isEmpty() ? 2 * HeapSize.ENTRY : HeapSize.SLOT);
                  matches.add(row);
                }
              });
      table = byKey;
    }
    return table;
  }
}
