package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.JsonForm;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts the fields of a document to nested maps and lists that contain no {@link Value}. Dates,
 * decimals and similar values are represented by their Java classes.
 */
public final class JavaMaps {
  private JavaMaps() {}

  /** Returns a new map with {@code _id} first, and the other fields in their given order. */
  public static Map<String, @Nullable Object> toMap(Map<String, Value> fields) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    if (fields.containsKey(Document.ID)) {
      map.put(Document.ID, null); // Reserves the first position.
    }
    fields.forEach((name, value) -> map.put(name, toObject(value)));
    return map;
  }

  static @Nullable Object toObject(Value value) {
    return switch (value.kind()) {
      case NULL, BOOL, INT, FLOAT, TEXT -> value.toJsonValue();
      case BYTES -> ((Value.ByteString) value).bytes();
      case LINK -> ((Value.Link) value).cid();
      case LIST -> toList((Value.ListValue) value);
      case MAP -> convertMap((Value.MapValue) value);
    };
  }

  private static List<@Nullable Object> toList(Value.ListValue list) {
    List<@Nullable Object> items = new ArrayList<>();
    list.values().forEach(item -> items.add(toObject(item)));
    return items;
  }

  private static Object convertMap(Value.MapValue map) {
    Optional<?> typed = toJavaType(map);
    return typed.isPresent() ? typed.get() : toMap(JsonForm.fields(map));
  }

  private static Optional<?> toJavaType(Value.MapValue map) {
    return switch (TypedValue.type(map)) {
      case DATE -> TypedValue.instant(map);
      case DECIMAL -> TypedValue.number(map);
      case UUID -> TypedValue.uuid(map);
      case OPAQUE -> Attachment.of(map);
      case OBJECT_ID, PLAIN -> Optional.empty();
    };
  }
}
