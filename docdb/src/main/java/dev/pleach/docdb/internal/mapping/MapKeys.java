package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.TypedValue;
import dev.pleach.docdb.internal.value.WellFormedText;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys of Java maps to and from field names. A key that is not a valid field name is
 * stored as {@code %:} followed by the key with percent-encoded dots and percent signs. All other
 * names are unchanged, so a name that an application has percent-encoded itself is never decoded.
 */
public final class MapKeys {
  private static final String PREFIX = "%:";
  private static final String MIDNIGHT = "T00:00:00Z";

  private MapKeys() {}

  /**
   * Returns a map with the same values whose keys are field names.
   *
   * @throws InvalidDocumentException if a key has no field name of its own
   */
  public static Map<?, ?> withFieldNames(Map<?, ?> map, Function<Object, Value> toValue) {
    if (map.keySet().stream().allMatch(key -> key instanceof String name && isValid(name))
        || isExtendedJson(map)) {
      return map;
    }
    Map<String, @Nullable Object> fields = new HashMap<>();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      String name = toFieldName(entry.getKey(), toValue);
      if (fields.containsKey(name)) {
        throw new InvalidDocumentException(
            "two keys of a map would be stored as '" + name + "'; remove one of the keys");
      }
      fields.put(name, entry.getValue());
    }
    return fields;
  }

  private static boolean isExtendedJson(Map<?, ?> map) {
    try {
      return map.keySet().stream()
              .allMatch(key -> key instanceof String name && name.startsWith("$"))
          && !PathValues.isObject(ValueConverter.ofNullable(map));
    } catch (InvalidDocumentException _) {
      return false;
    }
  }

  static String toFieldName(@Nullable Object key, Function<Object, Value> toValue) {
    if (key instanceof String text) {
      return escape(WellFormedText.of(text));
    }
    return escape(
        Optional.ofNullable(key)
            .map(toValue)
            .flatMap(MapKeys::format)
            .orElseThrow(
                () ->
                    new InvalidDocumentException(
                        "the map key '"
                            + key
                            + "' cannot be a field name; use strings, integers, booleans, enums,"
                            + " UUIDs or dates in UTC as keys, or register a converter in a Mapping")));
  }

  private static Optional<String> format(Value key) {
    return switch (key.kind()) {
      case TEXT -> Optional.of(((Value.Text) key).value());
      case INT, BOOL -> Optional.of(JsonText.abbreviated(key));
      default ->
          TypedValue.uuid(key)
              .map(UUID::toString)
              .or(
                  () ->
                      TypedValue.instant(key)
                          .filter(at -> TypedValue.date(at).equals(key))
                          .map(at -> at.toString().replace(MIDNIGHT, "")));
    };
  }

  /** Returns the integer, UUID, date or boolean that is stored as exactly the given text. */
  static Optional<Value> parse(String text) {
    // As a constant, this list would add the data of all locales and time zones to web pages.
    List<Function<String, Value>> parsers =
        List.of(
            key -> Value.of(Long.parseLong(key)),
            key -> TypedValue.uuid(UUID.fromString(key)),
            key -> TypedValue.date(Instant.parse(key.contains("T") ? key : key + MIDNIGHT)),
            key -> Value.of(Boolean.parseBoolean(key)));
    for (Function<String, Value> parser : parsers) {
      try {
        return Optional.of(parser.apply(text)).filter(key -> format(key).equals(Optional.of(text)));
      } catch (IllegalArgumentException | DateTimeException _) {
        // The next parser may accept the text.
      }
    }
    return Optional.empty();
  }

  /** Returns true if the keys look like operators, such as {@code $gt}, and not like data. */
  public static boolean areOperators(Set<?> keys) {
    return !keys.isEmpty()
        && keys.stream()
            .allMatch(
                key ->
                    key instanceof String name
                        && name.length() > 2
                        && name.charAt(0) == '$'
                        && Character.isLowerCase(name.charAt(1)));
  }

  static boolean isValid(String name) {
    return !name.isEmpty() && !name.startsWith("$") && name.indexOf('.') < 0;
  }

  /** Returns the field name for a key. A valid field name is returned unchanged. */
  public static String escape(String key) {
    return isValid(key) ? key : PREFIX + key.replace("%", "%25").replace(".", "%2E");
  }

  /**
   * Widens the condition of a {@code $pull} whose keys a mapping has escaped. The key {@code a.b}
   * may name an entry of a stored map or a nested field, so the result matches both.
   *
   * @param givenKeys the keys of the Java map from which the condition was converted
   */
  public static Value matchingKeysOrPaths(Value condition, Set<?> givenKeys) {
    if (!PathValues.isObject(condition)) {
      return condition;
    }
    Map<String, Value> withPaths = new HashMap<>();
    ((Value.MapValue) condition)
        .entries()
        .forEach(
            (name, value) -> {
              String key = unescape(name);
              boolean isPath =
                  givenKeys.contains(key)
                      && Arrays.stream(key.split("\\.", -1)).allMatch(MapKeys::isValid);
              withPaths.put(isPath ? key : name, value);
            });
    Value alternative = Value.of(withPaths);
    return alternative.equals(condition)
        ? condition
        : Value.of(Map.of("$or", Value.of(List.of(condition, alternative))));
  }

  /** Returns the key for a field name. Only a result of {@link #escape} is decoded. */
  public static String unescape(String name) {
    if (!name.startsWith(PREFIX)) {
      return name;
    }
    String key = name.substring(PREFIX.length()).replace("%2E", ".").replace("%25", "%");
    return escape(key).equals(name) ? key : name;
  }
}
