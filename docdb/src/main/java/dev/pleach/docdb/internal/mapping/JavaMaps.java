package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.ExtendedJson;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts the fields of a document to nested maps and lists that contain no {@link Value}. */
public enum JavaMaps {
  /** Represents dates, decimals and similar values by their Java classes. */
  JAVA_TYPES,

  /** Represents dates, decimals and similar values by their Extended JSON objects. */
  JSON_TYPES;

  /** Returns a new map with {@code _id} first, and the other fields in their given order. */
  public Map<String, @Nullable Object> toMap(Map<String, Value> fields) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    if (fields.containsKey(Document.ID)) {
      map.put(Document.ID, null); // Reserves the first position.
    }
    fields.forEach((name, value) -> map.put(name, toObject(value)));
    return map;
  }

  @Nullable Object toObject(Value value) {
    return switch (value.kind()) {
      case NULL -> null;
      case BOOL -> ((Value.Bool) value).value();
      case INT -> toNumber((Value.Int) value);
      case FLOAT -> ((Value.Float64) value).value();
      case TEXT -> ((Value.Text) value).value();
      case BYTES -> convertBytes(((Value.ByteString) value).bytes());
      case LINK -> convertLink((Value.Link) value);
      case LIST -> toList((Value.ListValue) value);
      case MAP -> convertMap((Value.MapValue) value);
    };
  }

  private static Number toNumber(Value.Int integer) {
    return integer.isInt64() ? Long.valueOf(integer.int64()) : integer.big();
  }

  private Object convertBytes(byte[] bytes) {
    return this == JAVA_TYPES ? bytes : Map.of("$bytes", Base64.getEncoder().encodeToString(bytes));
  }

  private Object convertLink(Value.Link link) {
    return this == JAVA_TYPES ? link.cid() : Map.of("$link", link.cid().toString());
  }

  private List<@Nullable Object> toList(Value.ListValue list) {
    List<@Nullable Object> items = new ArrayList<>();
    list.values().forEach(item -> items.add(toObject(item)));
    return items;
  }

  private Object convertMap(Value.MapValue map) {
    Optional<?> typed = this == JAVA_TYPES ? toJavaType(map) : Optional.empty();
    return typed.isPresent() ? typed.get() : toMap(ExtendedJson.toJsonForm(map));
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
