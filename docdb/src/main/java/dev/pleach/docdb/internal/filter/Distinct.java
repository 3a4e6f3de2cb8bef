package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the distinct values that documents have at a path. */
public final class Distinct {
  private static final MemoryUse MEMORY_USE =
      new MemoryUse("a set of distinct values", "narrow the filter");

  private Distinct() {}

  public static List<Value> of(Stream<Value> found) {
    TreeSet<Value> values = new TreeSet<>(DocumentOrder.INSTANCE);
    BufferMemory memory = BufferMemory.growing(MEMORY_USE);
    found.forEach(
        value -> {
          if (values.add(value)) {
            memory.add(HeapSize.ENTRY);
            memory.retain(value);
          }
        });
    memory.clear();
    return List.copyOf(values);
  }

  /** Returns the distinct values at a path. A list contributes its elements. */
  public static List<Value> of(FieldPath path, Stream<Document> documents) {
    return of(
        documents.flatMap(document -> PathValues.of(path, document.toValue()).elements().stream()));
  }
}
