package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.ExtendedJson;
import dev.pleach.docdb.internal.value.TypedValue;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Converts Java objects to values that can be stored in a document. */
public final class Values {
  private Values() {}

  /**
   * The nesting depth and the settings with which a value is converted.
   *
   * @param ofClass whether the value is inside an object that is mapped by its class. Plain classes
   *     are mapped field by field only in that case, because elsewhere they may be library types,
   *     such as a library's dates
   * @param converter returns the object to store in place of an object of an application type
   */
  private record Nesting(int depth, boolean ofClass, UnaryOperator<Object> converter) {
    private static final Nesting OF_DOCUMENT = new Nesting(0, false, object -> object);

    Nesting deeper() {
      if (depth >= Document.NESTING_MAX) {
        throw new InvalidDocumentException(
            "nested deeper than " + Document.NESTING_MAX + " levels; flatten the document");
      }
      return new Nesting(depth + 1, ofClass, converter);
    }
  }

  /** Converts an object to a map of its fields. */
  public static Value.MapValue ofFields(Object object, UnaryOperator<Object> converter) {
    return (Value.MapValue) ofFields(object, new Nesting(0, true, converter));
  }

  /** Converts the content of one field of a mapped object to a value. */
  public static Value ofObject(Object object, UnaryOperator<Object> converter) {
    return of(object, new Nesting(0, true, converter));
  }

  /**
   * Converts a Java object to a value. The documentation of {@link Document} lists the supported
   * types. Floats without a fractional part become integers, because JavaScript runtimes cannot
   * distinguish the two.
   *
   * @throws InvalidDocumentException if the type, the range or the nesting depth is not supported;
   *     the message names which
   */
  public static Value of(Object object) {
    return of(object, Nesting.OF_DOCUMENT);
  }

  /**
   * Converts a Java object in the same way as {@link #of}. If the object is null, the error message
   * includes the given name.
   */
  public static Value at(String name, Object object) {
    return at(name, object, Nesting.OF_DOCUMENT);
  }

  private static Value at(String name, Object object, Nesting nesting) {
    if (object == null) {
      throw isNull("'" + name + "'");
    }
    return of(object, nesting);
  }

  private static InvalidDocumentException isNull(String what) {
    return new InvalidDocumentException(
        what + " is null; use Value.NULL to store null, or omit the value");
  }

  private static Value of(Object given, Nesting nesting) {
    if (given == null) {
      throw isNull("a value");
    }
    Object object = nesting.converter().apply(given);
    if (object instanceof Value value) {
      return normal(value, nesting);
    }
    if (object instanceof Document document) {
      return normal(document.toValue(), nesting);
    }
    if (object instanceof Optional<?> optional) {
      return optional.isPresent() ? of(optional.get(), nesting) : Value.NULL;
    }
    if (object instanceof Collection<?> collection) {
      return ofList(collection, nesting.deeper());
    }
    if (object instanceof Map<?, ?> map) {
      return ofMap(map, nesting.deeper());
    }
    if (object.getClass().isArray() && !(object instanceof byte[])) {
      return ofArray(object, nesting.deeper());
    }
    return ofScalar(object, nesting);
  }

  private static Value ofScalar(Object object, Nesting nesting) {
    if (object instanceof CharSequence || object instanceof Character) {
      return text(object.toString());
    }
    if (object instanceof Boolean bool) {
      return Value.of(bool.booleanValue());
    }
    if (object instanceof Double || object instanceof Float) {
      return TypedValue.real(((Number) object).doubleValue());
    }
    if (object instanceof Long
        || object instanceof Integer
        || object instanceof Short
        || object instanceof Byte) {
      return Value.of(((Number) object).longValue());
    }
    if (object instanceof byte[] bytes) {
      return Value.of(bytes);
    }
    if (object instanceof Cid cid) {
      return Value.of(cid);
    }
    return ofTyped(object, nesting);
  }

  private static Value ofTyped(Object object, Nesting nesting) {
    if (object instanceof Enum<?> constant) {
      return text(constant.name());
    }
    if (object instanceof Instant at) {
      return TypedValue.date(at);
    }
    if (object instanceof Date date) {
      return TypedValue.date(date.getTime());
    }
    if (object instanceof LocalDate day) {
      return TypedValue.date(day.atStartOfDay().toInstant(ZoneOffset.UTC));
    }
    if (object instanceof LocalDateTime time) {
      return TypedValue.date(time.toInstant(ZoneOffset.UTC));
    }
    if (object instanceof LocalTime time) {
      return Value.of(text(time));
    }
    if (object instanceof BigDecimal decimal) {
      return TypedValue.decimal(decimal);
    }
    if (object instanceof BigInteger whole) {
      return whole.bitLength() < 64
          ? Value.of(whole.longValue())
          : TypedValue.decimal(new BigDecimal(whole));
    }
    if (object instanceof UUID uuid) {
      return TypedValue.uuid(uuid);
    }
    if (object instanceof Attachment attachment) {
      return ApiBridge.toValue(attachment);
    }
    if (object instanceof Record
        || (nesting.ofClass() && ObjectType.isMadeOfFields(object.getClass()))) {
      return ofFields(object, nesting.deeper());
    }
    throw new InvalidDocumentException(
        "a document cannot contain a "
            + ObjectType.name(object)
            + "; use a string, a number, a boolean, an Instant, a LocalDate, a UUID, bytes, a"
            + " Cid, a collection, a map, a record or a Value, or register a converter in a"
            + " Mapping");
  }

  private static Value ofFields(Object object, Nesting nesting) {
    return ofMap(ObjectType.of(object.getClass()).read(object), nesting);
  }

  /**
   * Formats a time as {@code HH:mm:ss.SSS}. The width is fixed, so that the strings sort in time
   * order.
   */
  private static String text(LocalTime time) {
    return digits(time.getHour(), 100)
        + ":"
        + digits(time.getMinute(), 100)
        + ":"
        + digits(time.getSecond(), 100)
        + "."
        + digits(time.getNano() / 1_000_000, 1_000);
  }

  private static String digits(int number, int limit) {
    return Integer.toString(limit + number).substring(1);
  }

  /** Returns the string if the string can be encoded as UTF-8. */
  public static String requireText(String text) {
    return ((Value.Text) text(text)).value();
  }

  private static Value text(String text) {
    try {
      return Value.of(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidDocumentException(
          e.getMessage() + "; the string cannot be encoded as UTF-8");
    }
  }

  /**
   * Converts a collection to a list. A set without a defined iteration order is sorted by value, so
   * that equal sets become equal lists.
   */
  private static Value ofList(Collection<?> items, Nesting nesting) {
    List<Value> values = new ArrayList<>(items.size());
    for (Object item : items) {
      values.add(of(item, nesting));
    }
    boolean hasOrder =
        !(items instanceof Set) || items instanceof SortedSet || items instanceof LinkedHashSet;
    if (!hasOrder) {
      values.sort(DocumentOrder.INSTANCE);
    }
    return Value.of(values);
  }

  private static Value ofArray(Object array, Nesting nesting) {
    int length = Array.getLength(array);
    List<Value> values = new ArrayList<>(length);
    for (int i = 0; i < length; i++) {
      values.add(of(Array.get(array, i), nesting));
    }
    return Value.of(values);
  }

  private static Value ofMap(Map<?, ?> map, Nesting nesting) {
    Map<String, Value> entries = new LinkedHashMap<>();
    map.forEach(
        (key, item) -> {
          if (!(key instanceof String name)) {
            throw new InvalidDocumentException("a field name must be a string, got '" + key + "'");
          }
          entries.put(requireText(name), at(name, item, nesting));
        });
    return typed(entries).orElseGet(() -> Value.of(entries));
  }

  /**
   * Recognizes a typed value that is given in its Extended JSON form, as in {@code Map.of("$oid",
   * "5f...")}.
   */
  private static Optional<Value> typed(Map<String, Value> entries) {
    try {
      return ExtendedJson.read(entries);
    } catch (InvalidDocumentException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new InvalidDocumentException(String.valueOf(e.getMessage()));
    }
  }

  private static Value normal(Value value, Nesting nesting) {
    return switch (value.kind()) {
      case INT -> requireInt64((Value.Int) value);
      case FLOAT -> TypedValue.real(((Value.Float64) value).value());
      case LIST -> ofList(((Value.ListValue) value).values(), nesting.deeper());
      case MAP -> ofMap(((Value.MapValue) value).entries(), nesting.deeper());
      default -> value;
    };
  }

  private static Value requireInt64(Value.Int value) {
    if (!value.isInt64()) {
      throw new InvalidDocumentException(
          "the integer " + value.big() + " does not fit in 64 bits; pass it as a BigInteger");
    }
    return value;
  }
}
