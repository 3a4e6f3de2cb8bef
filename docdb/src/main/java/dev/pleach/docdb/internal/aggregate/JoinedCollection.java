package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents of a collection by the value at a path, during one run of a pipeline. Without
 * a suitable index, the collection is read once and kept in memory. Not thread-safe.
 */
final class JoinedCollection {
  private final Collection collection;
  private final FieldPath path;
  private final QueryOrder equality;
  private final boolean isById;
  private final boolean isIndexed;
  private @Nullable Map<Value, List<Document>> table;

  JoinedCollection(Collection collection, FieldPath path, QueryOrder equality) {
    this.collection = collection;
    this.path = path;
    this.equality = equality;
    this.isById = path.toString().equals(Document.ID);
    // Avoid one query per key in a transaction that has written: each query scans all of the
    // transaction's uncommitted writes.
    this.isIndexed =
        !ApiBridge.hasUncommittedWrites(collection) && ApiBridge.isIndexed(collection, path);
  }

  /** Returns the documents that match at least one key, in {@code _id} order. */
  List<Value> find(List<Value> keys) {
    Map<Value, Value> byId = new TreeMap<>(DocumentOrder.INSTANCE);
    for (Value key : keys) {
      find(Missing.toNull(key))
          .forEach(found -> byId.put(found.id().orElseThrow(), found.toValue()));
    }
    return List.copyOf(byId.values());
  }

  private List<Document> find(Value key) {
    if (!equality.agreesWithIndexFor(key)) {
      return table().getOrDefault(key, List.of());
    }
    if (isById && DocumentIds.isValid(key)) {
      return collection.findById(key).stream().toList();
    }
    if (isById && key.kind() == Value.Kind.NULL) {
      return List.of();
    }
    // An index cannot distinguish between long values with the same prefix.
    return isIndexed && !OrderedKey.isTruncated(OrderedKey.of(key))
        ? collection.find(Filter.in(path.toString(), key)).toList()
        : table().getOrDefault(key, List.of());
  }

  private Map<Value, List<Document>> table() {
    if (table == null) {
      Map<Value, List<Document>> byKey = new TreeMap<>(equality);
      collection.find().stream()
          .forEach(
              document -> {
                for (Value key :
                    Condition.elements(PathValues.of(path, document.toValue()), equality)) {
                  byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(document);
                }
              });
      table = byKey;
    }
    return table;
  }
}
