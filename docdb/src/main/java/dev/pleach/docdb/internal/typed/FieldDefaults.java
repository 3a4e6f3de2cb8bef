package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the value that a class reads for a field that is missing or null.
 *
 * <p>A constructor is arbitrary code, so the only way to learn a default is to read an object. A
 * default counts as constant if the class reads it from an empty object, and from two samples whose
 * other fields differ. An index can then exclude the documents without the field. Any other default
 * is found by reading each document that lacks the field. Thread-safe.
 */
final class FieldDefaults {
  private static final int SAMPLE_DEPTH_MAX = 4;

  /** The candidates for the fields of the two samples. A field gets the first that it can read. */
  static final List<List<Value>> SAMPLES =
      List.of(candidates(1, "a", false), candidates(1_000_000, "Bb@example.org", true));

  /**
   * A field of a concrete class.
   *
   * @param isRoot whether the object is a whole document, to which the upcasts apply
   * @param name the stored name
   */
  record Field(JavaType owner, boolean isRoot, String name) {}

  private record Key(Field field, boolean isNull) {}

  private final MappedClass mapped;
  private final Map<Key, Optional<Value>> constants = new ConcurrentHashMap<>();

  FieldDefaults(MappedClass mapped) {
    this.mapped = mapped;
  }

  private static List<Value> candidates(long number, String text, boolean flag) {
    Value date = TypedValue.date(number * 86_400_000);
    return List.of(
        Value.of(text),
        Value.of(number),
        Value.of(flag ? 100 : 1),
        Value.of(flag ? "b" : "a"),
        Value.of(flag),
        date,
        TypedValue.uuid(new UUID(number, number)),
        Fields.of(List.of(MappedClass.INSTANT, "zone"), date, Value.of("UTC")));
  }

  /** Returns the value of an absent field in a stored object, or missing if there is no default. */
  Value valueIn(Field field, Value object) {
    Optional<Value> constant = constant(field, !Missing.is(Fields.get(object, field.name)));
    return constant.isPresent() ? constant.get() : read(field, object).orElse(Missing.VALUE);
  }

  /**
   * Returns the default of a field, which is {@link Missing#VALUE} if the field stays null. Returns
   * empty if the default may depend on the other fields.
   *
   * @param isNull whether the field is stored as null instead of missing
   */
  Optional<Value> constant(Field field, boolean isNull) {
    if (field.isRoot && mapped.format().hasLift()) {
      return Optional.empty();
    }
    Key key = new Key(field, isNull);
    Optional<Value> known = constants.get(key);
    if (known == null) {
      known = probe(field, isNull ? Value.NULL : Missing.VALUE);
      if (constants.size() < MappedClass.CACHED_PATHS_MAX) {
        constants.put(key, known);
      }
    }
    return known;
  }

  private Optional<Value> probe(Field field, Value absent) {
    Set<Value> results = new HashSet<>();
    List<String> path = List.of(field.name);

    if (field.owner.raw() != Document.class) {
      for (List<Value> candidates : SAMPLES) {
        Value sample = sampleObject(field.owner, field.isRoot, candidates, 0);
        Optional<Value> result = read(field, Fields.with(sample, path, absent));
        if (result.isEmpty()) {
          return Optional.empty();
        }
        results.add(result.get());
      }
    }
    read(field, Fields.with(emptyObject(field.owner), path, absent)).ifPresent(results::add);
    return results.size() == 1 ? Optional.of(results.iterator().next()) : Optional.empty();
  }

  /** Returns the value of a field after the class has read an object, or empty if that fails. */
  private Optional<Value> read(Field field, Value object) {
    if (!field.isRoot) {
      Value fields = mapped.readBack(field.owner, object);
      return Missing.is(fields) ? Optional.empty() : Optional.of(valueOf(fields, field.name));
    }
    try {
      Document stored = ApiBridge.mergedDocument((Value.MapValue) object);
      Value fields = mapped.format().toFields().apply(stored).toValue();
      return mapped.fieldName(field.name).map(name -> valueOf(fields, name));
    } catch (InvalidDocumentException _) {
      return Optional.empty();
    }
  }

  private static Value valueOf(Value fields, String name) {
    Value value = Fields.get(fields, name);
    return value.equals(Value.NULL) ? Missing.VALUE : value;
  }

  private Value.MapValue emptyObject(JavaType type) {
    return Fields.of(
        FieldPath.SUBTYPE,
        mapped.subtypes().nameOfClass(type.raw()).<Value>map(Value::of).orElse(Missing.VALUE));
  }

  Value sampleObject(JavaType type, boolean isRoot, List<Value> candidates, int depth) {
    Map<String, Value> fields = new HashMap<>(emptyObject(type).entries());
    for (Map.Entry<String, JavaType> field : mapped.paths().fieldsOf(type).entrySet()) {
      String name = isRoot ? mapped.storedName(field.getKey()) : field.getKey();
      Fields.put(fields, name, sample(field.getValue(), candidates, depth + 1));
    }
    return Value.of(fields);
  }

  /** Returns a value that a type can read, or missing if there is no such candidate. */
  private Value sample(JavaType declared, List<Value> candidates, int depth) {
    JavaType type = DeclaredPaths.withoutOptional(declared);
    DeclaredPaths paths = mapped.paths();
    boolean isFirst = candidates.equals(SAMPLES.get(0));
    List<Value> options = mapped.constantsOf(Set.of(type));
    if (depth > SAMPLE_DEPTH_MAX) {
      return Missing.VALUE;
    } else if (paths.isList(type) || paths.isMap(type)) {
      Value item = sample(type.argument(paths.isMap(type) ? 1 : 0), candidates, depth + 1);
      Value list = Value.of(isFirst ? List.of(item) : List.of(item, item));
      options = Missing.is(item) ? List.of() : List.of(list, Fields.of("1", item));
    } else if (!options.isEmpty()) {
      return options.get(isFirst ? 0 : options.size() - 1);
    } else if (paths.classesOf(type).isEmpty()) {
      options = candidates;
    } else {
      options = List.of(sampleObject(paths.classesOf(type).get(0), false, candidates, depth));
    }
    return options.stream()
        .filter(option -> !Missing.is(mapped.readBack(type, option)))
        .findFirst()
        .orElse(Missing.VALUE);
  }
}
