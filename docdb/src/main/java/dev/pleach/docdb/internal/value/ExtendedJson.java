package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Hex;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads typed values from the JSON objects that represent types which plain JSON lacks. Both modes
 * of MongoDB's Extended JSON v2 are read, and {@code JsonForm} writes the relaxed mode. {@code
 * $bytes} and {@code $link} are extensions of Pleach.
 *
 * @see <a
 *     href="https://github.com/mongodb/specifications/blob/master/source/extended-json.md">Extended
 *     JSON</a>
 */
public final class ExtendedJson {
  private static final String BYTES = "$bytes";
  private static final String LINK = "$link";
  private static final String BINARY = "$binary";
  private static final String INT = "$numberInt";
  private static final String LONG = "$numberLong";
  private static final String DOUBLE = "$numberDouble";
  private static final String DECIMAL = "$numberDecimal";

  /**
   * The maximum length of a number string, which is enough for MongoDB's smallest decimal written
   * without an exponent.
   */
  private static final int NUMBER_CHARS_MAX = 6_300;

  private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,19}");
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][-+]?[0-9]{1,9})?");
  private static final Pattern NOT_FINITE = Pattern.compile("-?Infinity|NaN");
  private static final Pattern NOT_FINITE_DECIMAL = Pattern.compile("[-+]?(infinity|inf|nan)");
  private static final Pattern UUID_TEXT =
      Pattern.compile("([0-9a-f]{8})-?([0-9a-f]{4})-?([0-9a-f]{4})-?([0-9a-f]{4})-?([0-9a-f]{12})");
  private static final Pattern OBJECT_ID_TEXT = Pattern.compile("[0-9a-f]{24}");

  private static final Map<String, Function<Value, Value>> READERS = new LinkedHashMap<>();

  static {
    TypedValue.OPAQUE.forEach((name, _) -> READERS.put(name, value -> opaque(name, value)));
    READERS.put(BYTES, value -> Value.of(base64(text(BYTES, value, "base64"))));
    READERS.put(LINK, value -> Value.of(Cid.parse(text(LINK, value, "a CID"))));
    READERS.put(BINARY, ExtendedJson::binary);
    READERS.put(INT, value -> integer(INT, value, Integer.MIN_VALUE, Integer.MAX_VALUE));
    READERS.put(LONG, value -> integer(LONG, value, Long.MIN_VALUE, Long.MAX_VALUE));
    READERS.put(DOUBLE, ExtendedJson::float64);
    READERS.put(DECIMAL, ExtendedJson::decimal);
    READERS.put(TypedValue.DATE, ExtendedJson::date);
    READERS.put(TypedValue.UUID, ExtendedJson::uuid);
    READERS.put(TypedValue.OBJECT_ID, ExtendedJson::objectId);
    READERS.put(TypedValue.DECIMAL, value -> storedForm(TypedValue.DECIMAL, value));
  }

  private ExtendedJson() {}

  /**
   * Returns the value that the entries of a JSON object represent, or empty if the entries are
   * plain fields.
   *
   * @throws IllegalArgumentException if the object names a type but is malformed; the message
   *     describes the problem
   */
  public static Optional<Value> read(Map<String, Value> entries) {
    for (Map.Entry<String, Value> entry : entries.entrySet()) {
      String name = entry.getKey();
      Function<Value, Value> reader = name.startsWith("$") ? READERS.get(name) : null;
      if (reader != null) {
        if (entries.size() == 1) {
          return Optional.of(reader.apply(entry.getValue()));
        }
        if (TypedValue.isDateWithOffset(entries)) {
          return Optional.of(Value.of(entries));
        }
        if (name.equals(BINARY) && entries.keySet().equals(Set.of(BINARY, "$type"))) {
          return Optional.of(legacyBinary(entries));
        }
        if (!TypedValue.OPAQUE_KEY_SETS.contains(entries.keySet())) {
          throw new IllegalArgumentException(
              name + " must be the only field in its object, got " + entries.keySet());
        }
      }
    }
    return Optional.empty();
  }

  /** Returns true if a key, such as {@code $date}, makes its JSON object a typed value. */
  public static boolean isTypeName(String key) {
    return READERS.containsKey(key);
  }

  private static IllegalArgumentException invalidValue(String name, String expected, Value actual) {
    return new IllegalArgumentException(
        name + " takes " + expected + ", got " + JsonText.abbreviated(actual));
  }

  private static String text(String name, Value value, String expected) {
    if (value instanceof Value.Text text) {
      return text.value();
    }
    throw invalidValue(name, expected, value);
  }

  /**
   * Decodes canonical base64. Non-zero bits after the last byte are rejected, because they would
   * give one value a second spelling.
   */
  private static byte[] base64(String text) {
    byte[] bytes = Base64.getDecoder().decode(text);
    if (!Base64.getEncoder().encodeToString(bytes).equals(text)) {
      throw new IllegalArgumentException("'" + text + "' is not canonical base64 with padding");
    }
    return bytes;
  }

  private static Value opaque(String name, Value value) {
    if (TypedValue.OPAQUE.get(name) == value.kind()) {
      return Value.of(Map.of(name, value));
    }
    throw invalidValue(name, "a " + TypedValue.OPAQUE.get(name), value);
  }

  private static Value storedForm(String name, Value value) {
    Value typed = Value.of(Map.of(name, value));
    if (TypedValue.isTyped(typed)) {
      return typed;
    }
    throw invalidValue(
        name, "the stored encoding of a decimal; write {\"$numberDecimal\": \"12.50\"}", value);
  }

  /**
   * Reads a {@code $binary} value. Generic bytes and UUIDs are converted to their own types. Other
   * subtypes are stored as opaque values.
   */
  private static Value binary(Value value) {
    String expected = "{\"base64\": \"...\", \"subType\": \"00\"}";
    Map<String, Value> parts =
        value instanceof Value.MapValue map ? map.entries() : Map.<String, Value>of();
    if (!parts.keySet().equals(Set.of("base64", "subType"))) {
      throw invalidValue(BINARY, expected, value);
    }
    byte[] bytes = base64(text(BINARY, parts.getOrDefault("base64", Value.NULL), expected));
    String subType = text(BINARY, parts.getOrDefault("subType", Value.NULL), expected);
    return switch (subType) {
      case "0", "00" -> Value.of(bytes);
      case "4", "04" ->
          bytes.length == 16
              ? Value.of(Map.of(TypedValue.UUID, Value.of(bytes)))
              : opaque(BINARY, value);
      default -> opaque(BINARY, value);
    };
  }

  /**
   * Reads the legacy form that mongoexport wrote up to version 4.0: {@code {"$binary": "AQL/",
   * "$type": "00"}}.
   */
  private static Value legacyBinary(Map<String, Value> entries) {
    Value bytes = entries.getOrDefault(BINARY, Value.NULL);
    Value subType = entries.getOrDefault("$type", Value.NULL);
    return binary(Value.of(Map.of("base64", bytes, "subType", subType)));
  }

  private static Value integer(String name, Value value, long min, long max) {
    String expected = "an integer from " + min + " to " + max + " as a string";
    String text = text(name, value, expected);
    BigDecimal number =
        INTEGER.matcher(text).matches() ? new BigDecimal(text) : BigDecimal.valueOf(0.5);
    try {
      long integer = number.longValueExact();
      if (integer >= min && integer <= max) {
        return Value.of(integer);
      }
    } catch (ArithmeticException _) {
      // Reported below, in the same way as a string that is not a number.
    }
    throw invalidValue(name, expected, value);
  }

  private static boolean isNumber(String text) {
    return text.length() <= NUMBER_CHARS_MAX && NUMBER.matcher(text).matches();
  }

  private static Value float64(Value value) {
    String expected = "a number as a string";
    String text = text(DOUBLE, value, expected);
    if (NOT_FINITE.matcher(text).matches()) {
      return opaque(DOUBLE, value);
    }
    if (!isNumber(text)) {
      throw invalidValue(DOUBLE, expected, value);
    }
    return TypedValue.ofDouble(Double.parseDouble(text));
  }

  /**
   * Reads a decimal. Negative zero becomes zero. Infinities and NaN are stored as opaque values,
   * because {@link BigDecimal} cannot represent them.
   */
  private static Value decimal(Value value) {
    String expected = "a number as a string, as in \"12.50\"";
    String text = text(DECIMAL, value, expected);
    String lowerCase = text.toLowerCase(Locale.ROOT);
    if (NOT_FINITE_DECIMAL.matcher(lowerCase).matches()) {
      String infinity = text.startsWith("-") ? "-Infinity" : "Infinity";
      return opaque(DECIMAL, Value.of(lowerCase.endsWith("nan") ? "NaN" : infinity));
    }
    if (!isNumber(text)) {
      throw invalidValue(DECIMAL, expected, value);
    }
    return TypedValue.decimal(new BigDecimal(text));
  }

  private static Value date(Value value) {
    if (value instanceof Value.Int millis && millis.isInt64()) {
      return TypedValue.date(millis.int64());
    }
    String expected = "a date as in \"2026-01-31T12:00:00Z\", with a zone";
    String text = text(TypedValue.DATE, value, expected);
    try {
      return TypedValue.date(
          text.length() <= "2026-01-31".length()
              ? DateTimeParser.date(text).atStartOfDay().atOffset(ZoneOffset.UTC)
              : DateTimeParser.dateTime(text));
    } catch (DateTimeException _) {
      throw invalidValue(TypedValue.DATE, expected, value);
    }
  }

  private static Value uuid(Value value) {
    if (TypedValue.isTyped(Value.of(Map.of(TypedValue.UUID, value)))) {
      return Value.of(Map.of(TypedValue.UUID, value));
    }
    String expected = "a UUID as in \"c8edabc3-f738-4ca3-b68d-ab92a91478a3\"";
    String text = text(TypedValue.UUID, value, expected).toLowerCase(Locale.ROOT);
    if (!UUID_TEXT.matcher(text).matches()) {
      throw invalidValue(TypedValue.UUID, expected, value);
    }
    return TypedValue.uuid(UUID.fromString(UUID_TEXT.matcher(text).replaceFirst("$1-$2-$3-$4-$5")));
  }

  private static Value objectId(Value value) {
    if (TypedValue.isTyped(Value.of(Map.of(TypedValue.OBJECT_ID, value)))) {
      return Value.of(Map.of(TypedValue.OBJECT_ID, value));
    }
    String expected = "24 hexadecimal digits";
    String text = text(TypedValue.OBJECT_ID, value, expected).toLowerCase(Locale.ROOT);
    if (!OBJECT_ID_TEXT.matcher(text).matches()) {
      throw invalidValue(TypedValue.OBJECT_ID, expected, value);
    }
    return TypedValue.objectId(Hex.parse(text));
  }
}
