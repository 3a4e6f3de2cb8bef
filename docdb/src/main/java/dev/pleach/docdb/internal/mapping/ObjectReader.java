package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.TypedValue;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to Java objects according to the declared field types of application classes. All
 * types that {@link Document} accepts are supported. A missing or null value becomes 0 or false for
 * a primitive type, an empty instance for an {@link Optional}, a collection or a map, and null for
 * any other type.
 */
public final class ObjectReader {
  private static final Map<Class<?>, Function<Value, Optional<?>>> SCALARS = new HashMap<>();

  static {
    scalar(String.class, v -> v instanceof Value.Text text ? text.value() : null);
    scalar(Boolean.class, v -> v instanceof Value.Bool bool ? bool.value() : null);
    scalar(Character.class, ObjectReader::character);
    scalar(Byte.class, v -> isIntegerOfBits(v, 8) ? int64(v).byteValue() : null);
    scalar(Short.class, v -> isIntegerOfBits(v, 16) ? int64(v).shortValue() : null);
    scalar(Integer.class, v -> isIntegerOfBits(v, 32) ? int64(v).intValue() : null);
    scalar(Long.class, v -> isIntegerOfBits(v, 64) ? int64(v) : null);
    SCALARS.put(Double.class, v -> TypedValue.number(v).map(BigDecimal::doubleValue));
    SCALARS.put(Float.class, v -> TypedValue.number(v).map(BigDecimal::floatValue));
    SCALARS.put(BigDecimal.class, TypedValue::printedNumber);
    SCALARS.put(BigInteger.class, ObjectReader::bigInteger);
    SCALARS.put(Instant.class, TypedValue::instant);
    SCALARS.put(Date.class, v -> TypedValue.instant(v).map(Date::from));
    SCALARS.put(
        LocalDate.class,
        v -> TypedValue.instant(v).map(at -> at.atOffset(ZoneOffset.UTC).toLocalDate()));
    SCALARS.put(
        LocalDateTime.class,
        v -> TypedValue.instant(v).map(at -> LocalDateTime.ofInstant(at, ZoneOffset.UTC)));
    SCALARS.put(
        OffsetDateTime.class, v -> TypedValue.instant(v).map(at -> at.atOffset(ZoneOffset.UTC)));
    SCALARS.put(Duration.class, Durations::read);
    scalar(LocalTime.class, ObjectReader::time);
    SCALARS.put(UUID.class, TypedValue::uuid);
    SCALARS.put(Attachment.class, Attachment::of);
    scalar(byte[].class, v -> v instanceof Value.ByteString bytes ? bytes.bytes() : null);
    scalar(Cid.class, v -> v instanceof Value.Link link ? link.cid() : null);
    scalar(
        Document.class,
        v -> PathValues.isObject(v) ? ApiBridge.mergedDocument((Value.MapValue) v) : null);
    scalar(Value.class, v -> v);
    scalar(Object.class, v -> v);
  }

  private final List<Converter<?, ?>> converters;
  private final Class<?> root;
  private final Map<Class<?>, String> subtypeNames;
  private volatile @Nullable Subtypes subtypes;

  /** Creates a reader for a mapped class that uses the first matching converter for each type. */
  public ObjectReader(
      Class<?> root, List<Converter<?, ?>> converters, Map<Class<?>, String> subtypeNames) {
    this.root = root;
    this.converters = converters;
    this.subtypeNames = subtypeNames;
  }

  /**
   * Returns the subtypes of the mapping. The classes are inspected on first use, because a mapping
   * that is still being configured lacks the converters that exclude classes from the inspection.
   */
  public Subtypes subtypes() {
    Subtypes found = subtypes;
    if (found == null) {
      found = new Subtypes(root, converters, subtypeNames);
      subtypes = found;
    }
    return found;
  }

  static boolean isScalar(Class<?> type) {
    return type.isPrimitive() || SCALARS.containsKey(type);
  }

  private static @Nullable Object time(Value value) {
    try {
      return value instanceof Value.Text text ? LocalTime.parse(text.value()) : null;
    } catch (DateTimeException e) {
      return null;
    }
  }

  private static void scalar(Class<?> type, Function<Value, @Nullable Object> reader) {
    SCALARS.put(type, value -> Optional.ofNullable(reader.apply(value)));
  }

  private static boolean isIntegerOfBits(Value value, int bits) {
    return value instanceof Value.Int integer && integer.big().bitLength() < bits;
  }

  private static Long int64(Value value) {
    return ((Value.Int) value).int64();
  }

  private static @Nullable Object character(Value value) {
    return value instanceof Value.Text text && text.value().length() == 1
        ? text.value().charAt(0)
        : null;
  }

  private static Optional<BigInteger> bigInteger(Value value) {
    return TypedValue.number(value)
        .filter(number -> number.signum() == 0 || number.stripTrailingZeros().scale() <= 0)
        .map(BigDecimal::toBigInteger);
  }

  /**
   * Converts a value to an object of the given type.
   *
   * @param path the path of the value, for error messages
   * @throws InvalidDocumentException if the value cannot be converted to the type
   */
  public @Nullable Object read(Type type, Value value, String path) {
    Class<?> raw = rawType(type, path);
    for (Converter<?, ?> converter : converters) {
      if (converter.type() == boxed(raw) && value.kind() != Value.Kind.NULL) {
        Object stored = readStored(converter.stored(), value, path);
        return converter.read(Objects.requireNonNull(stored), path);
      }
    }
    return readStored(type, value, path);
  }

  private @Nullable Object readStored(Type type, Value value, String path) {
    Class<?> raw = rawType(type, path);
    if (raw == Optional.class) {
      return Optional.ofNullable(read(typeArgument(type, 0), value, path));
    }
    if (value.kind() == Value.Kind.NULL) {
      return defaultValue(raw);
    }
    if (Collection.class.isAssignableFrom(raw)) {
      Collection<Object> items = emptyCollection(raw, path);
      readAll(typeArgument(type, 0), value, path, items);
      return items;
    }
    if (raw == Map.class) {
      return readMap(typeArgument(type, 1), value, path);
    }
    Function<Value, Optional<?>> scalar = SCALARS.get(boxed(raw));
    if (scalar != null) {
      return scalar.apply(value).orElseThrow(() -> typeMismatch(raw, value, path));
    }
    return raw.isArray() ? readArray(raw, value, path) : readObject(raw, value, path);
  }

  private static InvalidDocumentException typeMismatch(
      Class<?> expectedType, Value value, String path) {
    return new InvalidDocumentException(
        "at '"
            + path
            + "': "
            + JsonText.abbreviated(value)
            + " cannot be read as "
            + expectedType.getSimpleName()
            + (TypedValue.number(value).isPresent() ? "; a BigDecimal can store every number" : "")
            + "; declare the field with the type Value, or exclude such documents with $type"
            + " in a filter");
  }

  private static Class<?> rawType(Type type, String path) {
    if (type instanceof Class<?> plain) {
      return plain;
    }
    if (type instanceof ParameterizedType parameterized) {
      return (Class<?>) parameterized.getRawType();
    }
    if (type instanceof WildcardType wildcard) {
      return rawType(wildcard.getUpperBounds()[0], path);
    }
    throw unsupported(type, path);
  }

  private static InvalidDocumentException unsupported(Type type, String path) {
    return new InvalidDocumentException(
        "at '"
            + path
            + "': cannot read values of type "
            + (type instanceof Class<?> named ? named.getTypeName() : type.toString())
            + "; register a converter in a Mapping, or the subtypes of an abstract type");
  }

  /** Returns a type argument of a generic type, or {@code Object} if the type is raw. */
  static Type typeArgument(Type type, int index) {
    return type instanceof ParameterizedType parameterized
        ? parameterized.getActualTypeArguments()[index]
        : Object.class;
  }

  private static Class<?> boxed(Class<?> type) {
    return type.isPrimitive() ? Array.get(Array.newInstance(type, 1), 0).getClass() : type;
  }

  private static @Nullable Object defaultValue(Class<?> type) {
    if (type.isPrimitive()) {
      return Array.get(Array.newInstance(type, 1), 0);
    }
    if (type == Value.class) {
      return Value.NULL;
    }
    if (type == Map.class) {
      return new LinkedHashMap<>();
    }
    return Collection.class.isAssignableFrom(type) ? emptyCollection(type, "") : null;
  }

  private static Collection<Object> emptyCollection(Class<?> type, String path) {
    if (type.isAssignableFrom(ArrayList.class)) {
      return new ArrayList<>();
    }
    if (type.isAssignableFrom(LinkedHashSet.class)) {
      return new LinkedHashSet<>();
    }
    throw unsupported(type, path);
  }

  private void readAll(Type item, Value value, String path, Collection<@Nullable Object> target) {
    if (!(value instanceof Value.ListValue list)) {
      throw typeMismatch(List.class, value, path);
    }
    for (int i = 0; i < list.values().size(); i++) {
      target.add(read(item, list.values().get(i), path + "." + i));
    }
  }

  private Object readArray(Class<?> type, Value value, String path) {
    List<@Nullable Object> items = new ArrayList<>();
    readAll(type.getComponentType(), value, path, items);
    Object array = Array.newInstance(type.getComponentType(), items.size());
    for (int i = 0; i < items.size(); i++) {
      Array.set(array, i, items.get(i));
    }
    return array;
  }

  private Object readMap(Type item, Value value, String path) {
    if (!PathValues.isObject(value)) {
      throw typeMismatch(Map.class, value, path);
    }
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    ((Value.MapValue) value)
        .entries()
        .forEach((key, one) -> map.put(key, read(item, one, path + "." + key)));
    return map;
  }

  private Object readObject(Class<?> type, Value value, String path) {
    if (type.isEnum()) {
      return Arrays.stream(type.getEnumConstants())
          .filter(constant -> Value.of(((Enum<?>) constant).name()).equals(value))
          .findFirst()
          .orElseThrow(() -> typeMismatch(type, value, path));
    }
    if (Subtypes.isAbstract(type) && !subtypes().concreteTypes(type).isEmpty()) {
      return readSubtype(type, value, path);
    }
    if (!ObjectType.isMadeOfFields(type)) {
      throw unsupported(type, path);
    }
    if (!PathValues.isObject(value)) {
      throw typeMismatch(type, value, path);
    }
    return ObjectType.of(type).make(this, withId(((Value.MapValue) value).entries()), path + ".");
  }

  private Object readSubtype(Class<?> type, Value value, String path) {
    List<Object> unnamed =
        FieldPath.child(value, FieldPath.SUBTYPE).isEmpty()
            ? readUnnamed(type, value, path)
            : List.of();
    if (unnamed.size() > 1) {
      throw new InvalidDocumentException(
          "at '"
              + path
              + "': "
              + JsonText.abbreviated(value)
              + " matches several subtypes; register a converter for "
              + type.getName());
    }
    return unnamed.isEmpty()
        ? Objects.requireNonNull(read(subtypes().resolve(type, value, path + "."), value, path))
        : unnamed.get(0);
  }

  /** Reads a value as each subtype that is stored without a name: enums and converted classes. */
  private List<Object> readUnnamed(Class<?> type, Value value, String path) {
    List<Object> objects = new ArrayList<>();
    for (Class<?> subtype : subtypes().concreteTypes(type)) {
      if (subtype.isEnum() || subtypes().hasConverter(subtype)) {
        try {
          objects.add(Objects.requireNonNull(read(subtype, value, path)));
        } catch (InvalidDocumentException e) {
          // The value may belong to another subtype. The caller reports a value without a subtype.
        }
      }
    }
    return objects;
  }

  /**
   * Copies the {@code _id} of a tree node to the field {@code id}, as is done for the {@code _id}
   * of a document.
   */
  private static Map<String, Value> withId(Map<String, Value> fields) {
    if (!(fields.get(Document.ID) instanceof Value.Text id)
        || !(fields.get("children") instanceof Value.ListValue)) {
      return fields;
    }
    Map<String, Value> node = new HashMap<>(fields);
    node.put("id", id);
    return node;
  }
}
