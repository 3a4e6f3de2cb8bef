package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.update.ElementIds;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Copies the fields that a schema does not define from a document into its replacement, because
 * those fields belong to another application. The copy follows {@code properties}, {@code items}
 * and {@code $ref}. If these keywords do not describe an object, all fields of the object are
 * treated as known.
 *
 * @param root the schema
 */
record UnknownFields(Value root) {
  Document copyInto(Document old, Document replacement) {
    return ApiBridge.mergedDocument(
        (Value.MapValue) copyInto(root, old.toValue(), replacement.toValue()));
  }

  private Value copyInto(Value schema, Value old, Value replacement) {
    Optional<Value> properties = keyword(schema, "properties");
    if (properties.isPresent() && PathValues.isObject(old) && PathValues.isObject(replacement)) {
      Map<String, Value> fields = new HashMap<>(((Value.MapValue) replacement).entries());
      ((Value.MapValue) old)
          .entries()
          .forEach(
              (name, value) -> {
                Optional<Value> fieldSchema = FieldPath.child(properties.get(), name);
                Value next = fields.get(name);
                if (fieldSchema.isEmpty() && next == null) {
                  fields.put(name, value);
                } else if (fieldSchema.isPresent() && next != null) {
                  fields.put(name, copyInto(fieldSchema.get(), value, next));
                }
              });
      return Value.of(fields);
    }
    Optional<Value> items = keyword(schema, "items");
    return items.isPresent()
            && old instanceof Value.ListValue before
            && replacement instanceof Value.ListValue after
        ? copyIntoElements(items.get(), before.values(), after.values())
        : replacement;
  }

  /**
   * Copies the unknown fields of list elements. An element is paired with the old element that has
   * the same id or, if the element has no id, the same known fields. If no such element exists and
   * both lists have the same length, an element without an id is paired with the old element at the
   * same index.
   */
  private Value copyIntoElements(Value schema, List<Value> old, List<Value> replacement) {
    Map<Value, List<Integer>> oldIndexes = new HashMap<>();
    for (int i = old.size() - 1; i >= 0; i--) {
      oldIndexes.computeIfAbsent(identity(schema, old.get(i)), _ -> new ArrayList<>()).add(i);
    }
    List<Value> result = new ArrayList<>(replacement);
    boolean[] isPaired = new boolean[old.size()];
    List<Integer> unpaired = new ArrayList<>();
    for (int i = 0; i < replacement.size(); i++) {
      List<Integer> candidates =
          oldIndexes.getOrDefault(identity(schema, replacement.get(i)), List.of());
      if (candidates.isEmpty()) {
        unpaired.add(i);
      } else {
        int from = candidates.remove(candidates.size() - 1);
        isPaired[from] = true;
        result.set(i, copyInto(schema, old.get(from), replacement.get(i)));
      }
    }
    for (int i : unpaired) {
      if (old.size() == replacement.size()
          && !isPaired[i]
          && ElementIds.of(replacement.get(i)).isEmpty()) {
        result.set(i, copyInto(schema, old.get(i), replacement.get(i)));
      }
    }
    return Value.of(result);
  }

  private Value identity(Value schema, Value element) {
    return ElementIds.of(element).orElseGet(() -> knownFields(schema, element));
  }

  private Value knownFields(Value schema, Value value) {
    Optional<Value> properties = keyword(schema, "properties");
    if (properties.isPresent() && PathValues.isObject(value)) {
      Map<String, Value> fields = new HashMap<>();
      ((Value.MapValue) value)
          .entries()
          .forEach(
              (name, inner) ->
                  FieldPath.child(properties.get(), name)
                      .ifPresent(fieldSchema -> fields.put(name, knownFields(fieldSchema, inner))));
      return Value.of(fields);
    }
    Optional<Value> items = keyword(schema, "items");
    return items.isPresent() && value instanceof Value.ListValue list
        ? Value.of(list.values().stream().map(one -> knownFields(items.get(), one)).toList())
        : value;
  }

  private Optional<Value> keyword(Value schema, String name) {
    return FieldPath.child(schema, name)
        .or(() -> resolveReference(schema).flatMap(other -> FieldPath.child(other, name)));
  }

  private Optional<Value> resolveReference(Value schema) {
    if (!(FieldPath.child(schema, "$ref").orElse(Value.NULL) instanceof Value.Text reference)) {
      return Optional.empty();
    }
    String pointer = reference.value();
    Optional<Value> at = Optional.of(root);
    for (int from = pointer.indexOf('/'); from >= 0; ) {
      int to = pointer.indexOf('/', from + 1);
      String part = pointer.substring(from + 1, to < 0 ? pointer.length() : to);
      at = at.flatMap(value -> FieldPath.child(value, part));
      from = to;
    }
    return at;
  }
}
