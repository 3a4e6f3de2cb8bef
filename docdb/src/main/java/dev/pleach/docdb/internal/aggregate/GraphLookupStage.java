package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.filter.Distinct;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.Reservation;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Executes {@code $graphLookup} as a breadth-first search that visits each document once. */
final class GraphLookupStage implements StageExecutor.PerRow {
  private final String from;
  private final Function<Row, Value> startWith;
  private final FieldPath connectFrom;
  private final FieldPath connectTo;
  private final FieldPath as;
  private final long maxDepth;
  private final Optional<FieldPath> depthField;
  private final Filter restriction;
  private final QueryOrder equality;

  GraphLookupStage(Operand source, QueryContext context) {
    source.options(
        "from startWith connectFromField connectToField as maxDepth? depthField? restrictSearchWithMatch?");
    from = source.get("from").text();
    startWith = new ExpressionParser(context).function(source.get("startWith").value());
    connectFrom = source.get("connectFromField").path();
    connectTo = source.get("connectToField").path();
    as = source.get("as").path();
    maxDepth = source.optional("maxDepth").map(depth -> depth.atLeast(0)).orElse(Long.MAX_VALUE);
    depthField = source.optional("depthField").map(Operand::path);
    restriction =
        source
            .optional("restrictSearchWithMatch")
            .map(filter -> FilterParser.parse(filter.map(), context))
            .orElse(Filter.all());
    equality = context.equality();
  }

  @Override
  public Run start(Consumer<Row> output, Sources sources) {
    JoinedCollection graph = sources.join(from, connectTo, equality);
    return Run.streaming(row -> output.accept(row.with(as, search(startWith.apply(row), graph))));
  }

  private Value search(Value start, JoinedCollection graph) {
    List<Value> keys =
        start instanceof Value.ListValue list
            ? list.values()
            : Missing.is(start) ? List.of() : List.of(start);
    Reservation memory = Reservation.current().rowsInProgress();
    Set<Value> visited = new HashSet<>();
    List<Value> results = new ArrayList<>();
    for (long depth = 0; depth <= maxDepth && !keys.isEmpty(); depth++) {
      List<Document> reached = new ArrayList<>();
      long before = memory.bytes();
      long retained = 0;
      long copies = 0;
      for (Value found : graph.find(keys)) {
        Row node = Row.of(found);
        // Unlike in $lookup, null does not match a missing field.
        if (!PathValues.of(connectTo, found).values().isEmpty()
            && visited.add(Fields.get(found, Document.ID))
            && restriction.matches(node.toDocument())) {
          reached.add(node.toDocument());
          retained += HeapSize.atMost(found, memory.bytes() - before - retained);
          copies += HeapSize.ENTRY + (depthField.isPresent() ? HeapSize.shallow(found) : 0);
          results.add(
              depthField.isPresent()
                  ? node.with(depthField.get(), Value.of(depth)).value()
                  : found);
        }
      }
      memory.shrinkTo(before + 2 * retained); // Releases the documents that were found again.
      memory.add(copies, JoinedCollection.MATCHES);
      keys = Distinct.of(connectFrom, reached.stream());
    }
    return Value.of(results);
  }
}
