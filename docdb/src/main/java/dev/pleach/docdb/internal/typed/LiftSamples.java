package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Finds the fields that the lifts of a mapping store or convert. A lift is arbitrary code, so the
 * only way to learn its effect is to apply the lift to sample objects. Immutable and thread-safe.
 */
final class LiftSamples {
  /** The fields of an object under their stored names, and the document that is stored for them. */
  private record Sample(Value shown, Value stored) {}

  private final MappedClass mapped;
  private final List<Sample> samples = new ArrayList<>();

  /** The stored top-level fields whose values differ from those of the object. */
  private final Set<String> different = new HashSet<>();

  LiftSamples(MappedClass mapped) {
    this.mapped = mapped;
    FieldDefaults defaults = new FieldDefaults(mapped);
    for (JavaType type : mapped.classes()) {
      for (List<Value> candidates : FieldDefaults.SAMPLES) {
        Value object = defaults.sampleObject(type, false, candidates, 0);
        for (Map.Entry<String, JavaType> field : mapped.paths().fieldsOf(type).entrySet()) {
          List<Value> values = new ArrayList<>(candidates);
          values.add(Value.of(1.25));
          values.addAll(mapped.constantsOf(Set.of(field.getValue())));
          for (Value value : values) {
            Value read = mapped.readBack(field.getValue(), value);
            if (!Missing.is(read)) {
              add(Fields.with(object, List.of(field.getKey()), read));
            }
          }
        }
      }
    }
  }

  private void add(Value object) {
    Map<String, Value> fields = new HashMap<>();
    Map<String, Value> shown = new HashMap<>();
    for (Map.Entry<String, Value> field : ((Value.MapValue) object).entries().entrySet()) {
      String name = mapped.storedName(field.getKey());
      fields.put(name.equals(Document.ID) ? name : field.getKey(), field.getValue());
      shown.put(name, field.getValue());
    }
    if (apply(mapped.format().toStored(), Value.of(fields)) instanceof Value.MapValue stored
        && !Missing.is(stored)) {
      samples.add(new Sample(Value.of(shown), stored));
      for (Map.Entry<String, Value> field : stored.entries().entrySet()) {
        if (!DocumentOrder.equal(
            field.getValue(), shown.getOrDefault(field.getKey(), Value.NULL))) {
          different.add(field.getKey());
        }
      }
    }
  }

  /** Applies a function of the mapping to a document, and returns missing if the function fails. */
  static Value apply(UnaryOperator<Document> function, Value document) {
    try {
      return function.apply(ApiBridge.mergedDocument((Value.MapValue) document)).toValue();
    } catch (InvalidDocumentException _) {
      return Missing.VALUE;
    }
  }

  /** Returns the values at a stored path in all elements of the lists along the path. */
  static Value valuesAt(String path, Value document) {
    List<String> parts = new ArrayList<>(MappedClass.split(path));
    parts.subList(1, parts.size()).removeIf(DeclaredPaths::isPosition);
    return Value.of(PathValues.of(new FieldPath(parts), document).elements());
  }

  /** Returns true if documents store the field of a path, but with other values than objects. */
  boolean converts(String path) {
    return different.contains(MappedClass.split(path).get(0))
        && samples.stream()
            .anyMatch(
                one -> !DocumentOrder.equal(valuesAt(path, one.shown), valuesAt(path, one.stored)));
  }

  /** Returns true if the stored form may have a path that the class does not declare. */
  boolean mayHavePath(String path) {
    String field = MappedClass.split(path).get(0);
    if (samples.isEmpty() || different.contains(field)) {
      return true;
    }
    // A downcast may write a field only for some objects, but the upcast always looks for it.
    Value stored = samples.get(0).stored;
    return mapped.rootTypes(field).isEmpty()
        && FieldDefaults.SAMPLES.get(0).stream()
            .anyMatch(
                value -> !upcastWith(stored, field, value).equals(upcastWith(stored, "?", value)));
  }

  /** Returns the added field after the upcast, and the other fields. */
  private List<Value> upcastWith(Value stored, String field, Value value) {
    Value result = apply(mapped.format().upcast(), Fields.with(stored, List.of(field), value));
    return Missing.is(result)
        ? List.of()
        : List.of(Fields.get(result, field), Fields.with(result, List.of(field), Missing.VALUE));
  }

  /** Returns true if the stored form may have a value that the declared type cannot have. */
  boolean mayHaveValue(String path, Value value) {
    if (samples.isEmpty() || !converts(path)) {
      return samples.isEmpty();
    }
    return Missing.is(value)
        || value instanceof Value.ListValue
        || samples.stream()
            .flatMap(one -> ((Value.ListValue) valuesAt(path, one.stored)).values().stream())
            .anyMatch(one -> Arrays.equals(OrderedKey.bracketOf(one), OrderedKey.bracketOf(value)));
  }
}
