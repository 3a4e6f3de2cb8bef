package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import java.util.Map;

/**
 * Translates MongoDB's numeric type codes to type names. Only the codes of types that Pleach
 * supports by name are included.
 */
public final class TypeNumbers {
  private static final Map<Long, String> NAMES =
      Map.ofEntries(
          Map.entry(1L, "double"),
          Map.entry(2L, "string"),
          Map.entry(3L, "object"),
          Map.entry(4L, "array"),
          Map.entry(5L, "binData"),
          Map.entry(7L, "objectId"),
          Map.entry(8L, "bool"),
          Map.entry(9L, "date"),
          Map.entry(10L, "null"),
          Map.entry(11L, "regex"),
          Map.entry(13L, "javascript"),
          Map.entry(16L, "int"),
          Map.entry(17L, "timestamp"),
          Map.entry(18L, "long"),
          Map.entry(19L, "decimal"),
          Map.entry(-1L, "minKey"),
          Map.entry(127L, "maxKey"));

  private TypeNumbers() {}

  /** Returns the type name for a known numeric code, and returns any other value unchanged. */
  public static Value toName(Value type) {
    String name =
        type instanceof Value.Int number && number.isInt64() ? NAMES.get(number.int64()) : null;
    return name == null ? type : Value.of(name);
  }
}
