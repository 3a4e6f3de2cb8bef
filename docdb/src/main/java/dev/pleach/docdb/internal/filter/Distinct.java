package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the distinct values that documents have at a path. */
public final class Distinct {
  private Distinct() {}

  public static List<Value> of(FieldPath path, Stream<Document> documents) {
    TreeSet<Value> values = new TreeSet<>(DocumentOrder.INSTANCE);
    documents
        .flatMap(document -> PathValues.of(path, document.toValue()).values().stream())
        .forEach(
            value -> {
              if (value instanceof Value.ListValue list) {
                values.addAll(list.values());
              } else {
                values.add(value);
              }
            });
    return List.copyOf(values);
  }
}
