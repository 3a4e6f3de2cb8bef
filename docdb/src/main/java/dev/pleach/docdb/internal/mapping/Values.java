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

/** Turns Java objects into values that a document can hold. */
public final class Values {
  private Values() {}

  /**
   * How deep a value stands.
   *
   * @param ofClass whether it is in an object that is written by its class; only there plain
   *     classes are fields, since elsewhere they may be a library's, as its dates are
   * @param converter gives what is stored in the place of an object of a program's own type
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

  /** Returns the map of an object's fields. */
  public static Value.MapValue ofFields(Object object, UnaryOperator<Object> converter) {
    return (Value.MapValue) ofFields(object, new Nesting(0, true, converter));
  }

  /** Returns the value of what stands in a field of an object. */
  public static Value ofObject(Object object, UnaryOperator<Object> converter) {
    return of(object, new Nesting(0, true, converter));
  }

  /**
   * Returns the value of a Java object; the documentation of {@link Document} lists what it may be.
   * Whole floats become integers, since JavaScript runtimes cannot tell the two apart.
   *
   * @throws InvalidDocumentException naming the type, the range or the depth that does not fit
   */
  public static Value of(Object object) {
    return of(object, Nesting.OF_DOCUMENT);
  }

  /** As {@link #of}; a message about null says of what. */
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
        what + " is given null; write Value.NULL to say null, or leave it out");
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
        "a document cannot hold a "
            + ObjectType.name(object)
            + "; give text, a number, a truth value, an Instant, a LocalDate, a UUID, bytes, a Cid,"
            + " a collection, a map, a record or a Value, or name a converter in a Mapping");
  }

  private static Value ofFields(Object object, Nesting nesting) {
    return ofMap(ObjectType.of(object.getClass()).read(object), nesting);
  }

  /** Always {@code HH:mm:ss.SSS}, so that the texts are in the order of the times. */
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

  /** Returns the text if UTF-8 can hold it. */
  public static String requireText(String text) {
    return ((Value.Text) text(text)).value();
  }

  private static Value text(String text) {
    try {
      return Value.of(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidDocumentException(e.getMessage() + "; UTF-8 cannot hold it");
    }
  }

  /**
   * A set whose order is chance is put into that of the values: equal sets are to be equal lists.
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
            throw new InvalidDocumentException("a field name must be text, got '" + key + "'");
          }
          entries.put(requireText(name), at(name, item, nesting));
        });
    return typed(entries).orElseGet(() -> Value.of(entries));
  }

  /** Types may be given as JSON writes them, as in {@code Map.of("$oid", "5f...")}. */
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
          "the whole number " + value.big() + " does not fit 64 bits; give it as a BigInteger");
    }
    return value;
  }
}
