package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Executes the {@code $group} stage. The stage stores one {@link AccumulatorState} for each group
 * and field, and does not retain documents.
 */
public record GroupStage(Expression key, List<Accumulator> fields) implements StageExecutor {
  public GroupStage {
    Set<String> names = new HashSet<>(Set.of(Document.ID));
    for (Accumulator field : fields) {
      if (!names.add(ApiBridge.field(field))) {
        throw new InvalidQueryException(
            "the group already has a field '" + ApiBridge.field(field) + "'; use another name");
      }
    }
  }

  @Override
  public OrderDependence orderDependence() {
    return fields.stream().anyMatch(one -> ApiBridge.kind(one).needsOrder())
        ? OrderDependence.REQUIRED
        : OrderDependence.IGNORED;
  }

  @Override
  public Stream<Document> run(
      Stream<Document> documents, Function<String, Collection> collections) {
    Map<Value, Group> groups = new TreeMap<>(DocumentOrder.INSTANCE);
    documents.forEachOrdered(
        document -> {
          Value id = key.evaluate(document.toValue()).orElse(Value.NULL);
          groups.computeIfAbsent(id, first -> new Group(first, fields)).add(id, document);
        });
    return groups.values().stream().map(Group::result);
  }

  private static final class Group {
    private final List<Accumulator> fields;
    private final List<AccumulatorState> states;
    private Value id;

    Group(Value id, List<Accumulator> fields) {
      this.id = id;
      this.fields = fields;
      this.states = fields.stream().map(field -> ApiBridge.kind(field).newState()).toList();
    }

    void add(Value key, Document document) {
      if (!key.equals(id) && AccumulatorState.STRICT_ORDER.compare(key, id) < 0) {
        id = key;
      }
      for (int i = 0; i < states.size(); i++) {
        states.get(i).add(ApiBridge.expression(fields.get(i)).evaluate(document.toValue()));
      }
    }

    Document result() {
      Map<String, Value> values = new HashMap<>(Map.of(Document.ID, id));
      for (int i = 0; i < states.size(); i++) {
        values.put(ApiBridge.field(fields.get(i)), states.get(i).result());
      }
      return ApiBridge.mergedDocument((Value.MapValue) Value.of(values));
    }
  }
}
