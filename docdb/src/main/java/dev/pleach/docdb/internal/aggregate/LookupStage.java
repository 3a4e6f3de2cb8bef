package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.filter.Distinct;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes the {@code $lookup} stage, which joins each document with the matching documents of
 * another collection.
 */
public record LookupStage(String from, FieldPath local, FieldPath foreign, FieldPath as)
    implements StageExecutor {
  @Override
  public OrderDependence orderDependence() {
    return OrderDependence.PRESERVED;
  }

  @Override
  public Stream<Document> run(
      Stream<Document> documents, Function<String, Collection> collections) {
    ForeignCollection foreignCollection = new ForeignCollection(collections.apply(from), foreign);
    return documents.map(
        document -> {
          Set<Document> found = new TreeSet<>(ApiBridge.order(Sort.BY_ID).comparator());
          keys(document).forEach(key -> found.addAll(foreignCollection.findMatching(key)));
          Value list = Value.of(found.stream().<Value>map(Document::toValue).toList());
          return ProjectStage.withValue(document, as, Optional.of(list));
        });
  }

  private List<Value> keys(Document document) {
    List<Value> keys = Distinct.of(local, Stream.of(document));
    return keys.isEmpty() ? List.of(Value.NULL) : keys;
  }

  /**
   * Finds documents in the foreign collection during one execution of the stage. Not thread-safe.
   */
  private static final class ForeignCollection {
    private final Collection collection;
    private final FieldPath path;
    private final boolean isById;
    private final boolean isIndexed;
    private @Nullable Map<Value, List<Document>> table;

    ForeignCollection(Collection collection, FieldPath path) {
      this.collection = collection;
      this.path = path;
      this.isById = path.toString().equals(Document.ID);
      // Avoid one query per key in a transaction that has written: each query scans all of the
      // transaction's uncommitted writes.
      this.isIndexed =
          !ApiBridge.hasUncommittedWrites(collection)
              && collection.find(Filter.eq(path.toString(), 0)).explain().isNarrow();
    }

    List<Document> findMatching(Value key) {
      if (isById && DocumentIds.isValid(key)) {
        return collection.findById(key).stream().toList();
      }
      if (isById && key.kind() == Value.Kind.NULL) {
        return List.of();
      }
      // An index cannot distinguish between maps, or between long strings with the same prefix.
      return isIndexed && !OrderedKey.isTruncated(OrderedKey.of(key))
          ? collection.find(Filter.in(path.toString(), key)).toList()
          : table().getOrDefault(key, List.of());
    }

    private Map<Value, List<Document>> table() {
      if (table == null) {
        Map<Value, List<Document>> byKey = new TreeMap<>(DocumentOrder.INSTANCE);
        collection.find().stream()
            .forEach(
                document -> {
                  for (Value key : Condition.elements(PathValues.of(path, document.toValue()))) {
                    byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(document);
                  }
                });
        table = byKey;
      }
      return table;
    }
  }
}
