package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.filter.Projection;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Executes the {@code $project} stage, which applies a projection and then sets computed fields in
 * the result.
 */
public record ProjectStage(Projection projection, Map<FieldPath, Expression> computed)
    implements StageExecutor {
  public static ProjectStage parse(Value.MapValue source) {
    Map<String, Value> flags = new HashMap<>();
    Map<FieldPath, Expression> computed = new LinkedHashMap<>();
    List<Map.Entry<String, Value>> leaves = flatten("", source).toList();
    FieldPath.requireDisjoint(
        leaves.stream().map(leaf -> FieldPath.parse(leaf.getKey())).toList(),
        (one, other) ->
            new InvalidQueryException(
                "$project names both '" + one + "' and '" + other + "'; remove one of them"));
    for (Map.Entry<String, Value> leaf : leaves) {
      Value.Kind kind = leaf.getValue().kind();
      if (kind == Value.Kind.BOOL || kind == Value.Kind.INT || kind == Value.Kind.FLOAT) {
        flags.put(leaf.getKey(), leaf.getValue());
      } else {
        computed.put(FieldPath.parse(leaf.getKey()), Expression.parse(leaf.getValue()));
        flags.put(leaf.getKey(), Value.of(true));
      }
    }
    Projection projection =
        Projection.parse(ApiBridge.mergedDocument((Value.MapValue) Value.of(flags)));
    return new ProjectStage(projection, computed);
  }

  /**
   * Flattens nested maps to dotted paths, so that <code>{"a": {"b": 1}}</code> is read as <code>
   * {"a.b": 1}</code>.
   */
  private static Stream<Map.Entry<String, Value>> flatten(String prefix, Value.MapValue source) {
    if (source.entries().isEmpty()) {
      throw new InvalidQueryException("$project takes at least one path, such as {\"title\": 1}");
    }
    return source.entries().entrySet().stream()
        .flatMap(
            entry ->
                entry.getValue() instanceof Value.MapValue map
                        && map.entries().keySet().stream().noneMatch(key -> key.startsWith("$"))
                    ? flatten(prefix + entry.getKey() + ".", map)
                    : Stream.of(Map.entry(prefix + entry.getKey(), entry.getValue())));
  }

  @Override
  public OrderDependence orderDependence() {
    return OrderDependence.PRESERVED;
  }

  @Override
  public Stream<Document> run(
      Stream<Document> documents, Function<String, Collection> collections) {
    return documents.map(this::project);
  }

  private Document project(Document document) {
    Value result = projection.apply(document).toValue();
    for (Map.Entry<FieldPath, Expression> field : computed.entrySet()) {
      result =
          set(result, field.getKey().parts(), field.getValue().evaluate(document.toValue()), true);
    }
    return ApiBridge.mergedDocument((Value.MapValue) result);
  }

  /**
   * Returns a copy of a document in which a path has the given value, or is removed if the value is
   * empty. Any value along the path that is not a map is replaced with a map.
   */
  static Document withValue(Document document, FieldPath path, Optional<Value> value) {
    return ApiBridge.mergedDocument(
        (Value.MapValue) set(document.toValue(), path.parts(), value, false));
  }

  private static Value set(
      Value target, List<String> parts, Optional<Value> value, boolean appliesToElements) {
    if (appliesToElements && target instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(item -> set(item, parts, value, true)).toList());
    }
    Map<String, Value> fields =
        new HashMap<>(PathValues.isObject(target) ? ((Value.MapValue) target).entries() : Map.of());
    String name = parts.get(0);
    if (parts.size() > 1) {
      List<String> rest = parts.subList(1, parts.size());
      fields.put(name, set(fields.getOrDefault(name, Value.NULL), rest, value, appliesToElements));
    } else {
      value.ifPresentOrElse(one -> fields.put(name, one), () -> fields.remove(name));
    }
    return Value.of(fields);
  }
}
