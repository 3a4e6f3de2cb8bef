package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and builds maps in the order in which their fields were written. A map without a recorded
 * order, such as a stored map, uses the canonical order.
 */
public final class Fields {
  private Fields() {}

  public static Iterable<String> names(Value.MapValue map) {
    Optional<List<String>> written = map.writtenOrder();
    return written.isPresent() ? written.get() : map.entries().keySet();
  }

  /** Returns true if the order of the fields is the order that the author of the map chose. */
  public static boolean hasKnownOrder(Value.MapValue map) {
    return map.entries().size() < 2 || map.writtenOrder().isPresent();
  }

  /** Returns a field, or {@link Missing#VALUE} if the value is not a map or lacks the field. */
  public static Value get(Value map, String name) {
    Value field = map instanceof Value.MapValue fields ? fields.entries().get(name) : null;
    return field == null ? Missing.VALUE : field;
  }

  /** Returns a modifiable copy of the fields. */
  public static Map<String, Value> copy(Value.MapValue map) {
    Map<String, Value> fields = new LinkedHashMap<>();
    names(map).forEach(name -> fields.put(name, get(map, name)));
    return fields;
  }

  /** Sets a field, or removes the field if the value is missing. */
  public static void put(Map<String, Value> fields, String name, Value value) {
    if (Missing.is(value)) {
      fields.remove(name);
    } else {
      fields.put(name, value);
    }
  }

  /** Returns a map that records the iteration order of the fields. */
  public static Value.MapValue of(Map<String, Value> fields) {
    return Value.MapValue.withWrittenOrder(fields);
  }

  /** Returns a map that records the iteration order of the fields only if the order is known. */
  public static Value.MapValue of(Map<String, Value> fields, boolean hasKnownOrder) {
    return hasKnownOrder ? of(fields) : (Value.MapValue) Value.of(fields);
  }

  /** Returns a map of each name to the value at the same index. */
  public static Value.MapValue of(List<String> names, Value... values) {
    Map<String, Value> fields = new LinkedHashMap<>();
    for (int i = 0; i < values.length; i++) {
      put(fields, names.get(i), values[i]);
    }
    return of(fields);
  }

  public static Value.MapValue of(String name, Value value) {
    return of(List.of(name), value);
  }

  /**
   * Returns a copy of a map in which a path has the given value, or is removed if the value is
   * missing. Any value along the path that is not a map is replaced with a map.
   */
  public static Value.MapValue with(Value map, List<String> path, Value value) {
    Map<String, Value> fields =
        PathValues.isObject(map) ? copy((Value.MapValue) map) : new LinkedHashMap<>();
    String name = path.get(0);
    put(
        fields,
        name,
        path.size() == 1 ? value : with(get(map, name), path.subList(1, path.size()), value));
    return of(fields);
  }

  /**
   * Adds a field under its {@linkplain WellFormedText well-formed} name.
   *
   * @throws InvalidDocumentException if another field has the same well-formed name
   */
  public static void putNew(Map<String, Value> fields, String name, Value value) {
    String wellFormed = WellFormedText.of(name);
    if (fields.put(wellFormed, value) != null) {
      throw new InvalidDocumentException(
          "two field names with an unpaired surrogate would both be stored as '"
              + wellFormed
              + "'; do not cut a name inside an emoji");
    }
  }
}
