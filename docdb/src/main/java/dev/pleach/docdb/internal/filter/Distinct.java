package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the distinct values that documents have at a path. */
public final class Distinct {
  private Distinct() {}

  public static List<Value> of(Stream<Value> found) {
    TreeSet<Value> values = new TreeSet<>(DocumentOrder.INSTANCE);
    found.forEach(values::add);
    return List.copyOf(values);
  }
}
