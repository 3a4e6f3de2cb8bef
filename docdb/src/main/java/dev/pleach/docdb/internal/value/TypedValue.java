package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.dag.internal.DecimalCodec;
import dev.pleach.docdb.InvalidDocumentException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Creates and reads the typed values for which the block encoding has no native kind: dates,
 * decimals, UUIDs, ObjectIds and the other types of MongoDB's Extended JSON.
 *
 * <p>A typed value is stored as a map whose keys begin with {@code $}, as in {@code {"$date":
 * milliseconds}}. The map is nevertheless one value, which is written, compared and merged
 * atomically. {@link ExtendedJson} parses typed values, and {@code JsonForm} prints them.
 */
public final class TypedValue {
  /** The type of a value. */
  public enum Type {
    /** A value of a kind that the block encoding supports natively. */
    PLAIN,
    DECIMAL,
    UUID,
    OBJECT_ID,
    DATE,
    /** A value that is stored unchanged and that queries and updates do not interpret. */
    OPAQUE
  }

  static final String DECIMAL = "$decimal";
  static final String UUID = "$uuid";
  static final String OBJECT_ID = "$oid";
  static final String DATE = "$date";
  private static final String OFFSET = "$offset";
  public static final String ATTACHMENT = "$attachment";

  /**
   * The names of the opaque types, each with the kind of the value that is stored under the name.
   */
  static final Map<String, Value.Kind> OPAQUE =
      Map.ofEntries(
          Map.entry(ATTACHMENT, Value.Kind.MAP),
          Map.entry("$binary", Value.Kind.MAP),
          Map.entry("$code", Value.Kind.TEXT),
          Map.entry("$dbPointer", Value.Kind.MAP),
          Map.entry("$maxKey", Value.Kind.INT),
          Map.entry("$minKey", Value.Kind.INT),
          Map.entry("$numberDecimal", Value.Kind.TEXT),
          Map.entry("$numberDouble", Value.Kind.TEXT),
          Map.entry("$regularExpression", Value.Kind.MAP),
          Map.entry("$symbol", Value.Kind.TEXT),
          Map.entry("$timestamp", Value.Kind.MAP),
          Map.entry("$undefined", Value.Kind.BOOL));

  /**
   * The key sets of the opaque types that have several keys: code with its variables, and document
   * references.
   */
  static final Set<Set<String>> OPAQUE_KEY_SETS =
      Set.of(Set.of("$code", "$scope"), Set.of("$ref", "$id"), Set.of("$ref", "$id", "$db"));

  private static final double INT64_END = 0x1p63;
  private static final int OFFSET_SECONDS_MAX = 18 * 3600;
  private static final int UUID_BYTES = 16;
  private static final int OBJECT_ID_BYTES = 12;

  private TypedValue() {}

  /**
   * Returns true if a value is a map that represents one typed value, and not an object with
   * fields.
   */
  public static boolean isTyped(Value value) {
    return type(value) != Type.PLAIN;
  }

  public static Type type(Value value) {
    if (!(value instanceof Value.MapValue map) || map.entries().isEmpty()) {
      return Type.PLAIN;
    }
    Map.Entry<String, Value> first = map.entries().entrySet().iterator().next();
    if (!first.getKey().startsWith("$")) {
      return Type.PLAIN;
    }
    if (isDateWithOffset(map.entries())) {
      return Type.DATE;
    }
    if (map.entries().size() > 1) {
      return OPAQUE_KEY_SETS.contains(map.entries().keySet()) ? Type.OPAQUE : Type.PLAIN;
    }
    return type(first.getKey(), first.getValue());
  }

  private static Type type(String name, Value content) {
    Type type =
        switch (name) {
          case DATE -> Type.DATE;
          case DECIMAL -> Type.DECIMAL;
          case UUID -> Type.UUID;
          case OBJECT_ID -> Type.OBJECT_ID;
          default -> Type.OPAQUE;
        };
    boolean isWellFormed =
        switch (type) {
          case DATE -> content instanceof Value.Int millis && millis.isInt64();
          case DECIMAL -> DecimalCodec.isValid(content);
          case UUID -> isBytes(content, UUID_BYTES);
          case OBJECT_ID -> isBytes(content, OBJECT_ID_BYTES);
          default -> OPAQUE.get(name) == content.kind();
        };
    return isWellFormed ? type : Type.PLAIN;
  }

  private static boolean isBytes(Value content, int length) {
    return content instanceof Value.ByteString bytes && bytes.length() == length;
  }

  private static Value of(String name, Value content) {
    return Value.of(Map.of(name, content));
  }

  /** Returns the value that is stored under the type name of a typed value. */
  public static Value content(Value typed) {
    return ((Value.MapValue) typed).entries().values().iterator().next();
  }

  // ---------------------------------------------------------------- floats

  /**
   * Converts a double to a value. A double without a fractional part becomes an integer, because
   * JavaScript runtimes cannot distinguish the two.
   *
   * @throws InvalidDocumentException if the double is not finite
   */
  public static Value ofDouble(double value) {
    if (!Double.isFinite(value)) {
      throw new InvalidDocumentException("a document cannot contain the number " + value);
    }
    return Math.rint(value) == value && value >= -INT64_END && value < INT64_END
        ? Value.of((long) value)
        : Value.of(value);
  }

  // ---------------------------------------------------------------- dates

  /**
   * Returns a date value, truncated to milliseconds.
   *
   * @throws InvalidDocumentException if the date is too far from 1970
   */
  public static Value date(Instant instant) {
    try {
      return date(instant.toEpochMilli());
    } catch (ArithmeticException _) {
      throw new InvalidDocumentException(
          "the date "
              + instant
              + " is too far from 1970 for 64 bits of milliseconds; omit the date");
    }
  }

  public static Value date(long millis) {
    return of(DATE, Value.of(millis));
  }

  /** Returns a date that also has the offset from UTC, which comparisons ignore. */
  public static Value date(OffsetDateTime time) {
    Value date = date(time.toInstant());
    long seconds = time.getOffset().getTotalSeconds();
    return seconds == 0 ? date : Value.of(Map.of(DATE, content(date), OFFSET, Value.of(seconds)));
  }

  static boolean isDateWithOffset(Map<String, Value> entries) {
    return entries.size() == 2
        && entries.get(DATE) instanceof Value.Int millis
        && millis.isInt64()
        && entries.get(OFFSET) instanceof Value.Int seconds
        && seconds.isInt64()
        && seconds.int64() >= -OFFSET_SECONDS_MAX
        && seconds.int64() <= OFFSET_SECONDS_MAX;
  }

  /** Returns a date at its stored offset, or else in UTC. */
  public static Optional<OffsetDateTime> offsetDateTime(Value value) {
    return instant(value)
        .map(
            at ->
                at.atOffset(
                    ((Value.MapValue) value).entries().get(OFFSET) instanceof Value.Int seconds
                        ? ZoneOffset.ofTotalSeconds((int) seconds.int64())
                        : ZoneOffset.UTC));
  }

  public static Optional<Instant> instant(Value value) {
    return type(value) == Type.DATE
        ? Optional.of(Instant.ofEpochMilli(((Value.Int) content(value)).int64()))
        : Optional.empty();
  }

  // ---------------------------------------------------------------- decimals

  /**
   * Returns a decimal value that preserves all digits, including trailing zeros.
   *
   * @throws InvalidDocumentException if the decimal has more digits or a larger exponent than
   *     MongoDB supports
   */
  public static Value decimal(BigDecimal decimal) {
    try {
      return of(DECIMAL, DecimalCodec.encode(decimal));
    } catch (IllegalArgumentException e) {
      throw new InvalidDocumentException(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the exact numeric value of an integer, a float or a decimal, and empty for any other
   * value.
   */
  public static Optional<BigDecimal> number(Value value) {
    if (value instanceof Value.Int integer) {
      return Optional.of(new BigDecimal(integer.big()));
    }
    if (value instanceof Value.Float64 real) {
      return Optional.of(new BigDecimal(real.value()));
    }
    return type(value) == Type.DECIMAL
        ? Optional.of(DecimalCodec.decode(content(value)))
        : Optional.empty();
  }

  /**
   * Returns the numeric value like {@link #number}, except that a float has only the digits with
   * which it is printed.
   */
  public static Optional<BigDecimal> printedNumber(Value value) {
    return value instanceof Value.Float64 real
        ? Optional.of(BigDecimal.valueOf(real.value()))
        : number(value);
  }

  /**
   * Returns an integer, a float or a decimal as a long, or empty if the value is not a whole number
   * of 64 bits.
   */
  public static Optional<Long> exactLong(Value value) {
    if (value instanceof Value.Int integer && integer.isInt64()) {
      return Optional.of(integer.int64());
    }
    return number(value)
        .filter(number -> BigDecimal.valueOf(number.longValue()).compareTo(number) == 0)
        .map(BigDecimal::longValue);
  }

  // ---------------------------------------------------------------- UUIDs, ObjectIds

  public static Value uuid(UUID uuid) {
    ByteBuffer bytes = ByteBuffer.allocate(UUID_BYTES);
    bytes.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
    return of(UUID, Value.of(bytes.array()));
  }

  public static Optional<UUID> uuid(Value value) {
    if (type(value) != Type.UUID) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.wrap(((Value.ByteString) content(value)).bytes());
    return Optional.of(new UUID(bytes.getLong(), bytes.getLong()));
  }

  /** Returns the ObjectId that consists of the given 12 bytes. */
  public static Value objectId(byte[] bytes) {
    return of(OBJECT_ID, Value.of(bytes));
  }

  public static Optional<byte[]> objectId(Value value) {
    return type(value) == Type.OBJECT_ID
        ? Optional.of(((Value.ByteString) content(value)).bytes())
        : Optional.empty();
  }
}
