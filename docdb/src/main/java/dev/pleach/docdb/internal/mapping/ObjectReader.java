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
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to Java objects according to the declared field types of application classes. All
 * types that {@link Document} accepts are supported. A missing or null value becomes 0 or false for
 * a primitive type, an empty instance for an {@link Optional}, a collection or a map, and null for
 * any other type.
 */
public final class ObjectReader {
  private static final Map<Class<?>, Function<Value, Optional<?>>> SCALARS = new HashMap<>();

  private static final Map<Class<?>, Class<?>> WRAPPERS =
      Map.of(
          boolean.class,
          Boolean.class,
          char.class,
          Character.class,
          byte.class,
          Byte.class,
          short.class,
          Short.class,
          int.class,
          Integer.class,
          long.class,
          Long.class,
          float.class,
          Float.class,
          double.class,
          Double.class);

  static {
    scalar(String.class, v -> v instanceof Value.Text text ? text.value() : null);
    scalar(Boolean.class, v -> v instanceof Value.Bool bool ? bool.value() : null);
    scalar(Character.class, ObjectReader::character);
    wholeNumber(Byte.class, Long::byteValue);
    wholeNumber(Short.class, Long::shortValue);
    wholeNumber(Integer.class, Long::intValue);
    SCALARS.put(Long.class, TypedValue::exactLong);
    SCALARS.put(Double.class, ObjectReader::nearestDouble);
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
    SCALARS.put(OffsetDateTime.class, TypedValue::offsetDateTime);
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
    scalar(Object.class, ObjectReader::plainObject);
    scalar(Number.class, v -> plainObject(v) instanceof Number number ? number : null);
  }

  private final List<Converter<?, ?>> converters;
  private final Class<?> root;
  private final Map<Class<?>, String> subtypeNames;
  private final InitializerCheck initializers;
  private final Fallbacks fallbacks;
  private final Consumer<String> onStoredFallback;
  private volatile @Nullable Subtypes subtypes;

  /** Creates a reader for a mapped class that uses the first matching converter for each type. */
  public ObjectReader(
      Class<?> root, List<Converter<?, ?>> converters, Map<Class<?>, String> subtypeNames) {
    this.root = root;
    this.converters = converters;
    this.subtypeNames = subtypeNames;
    this.initializers = new InitializerCheck(converters);
    this.fallbacks = new Fallbacks();
    this.onStoredFallback = _ -> {};
  }

  private ObjectReader(ObjectReader original, Consumer<String> onStoredFallback) {
    this.root = original.root;
    this.converters = original.converters;
    this.subtypeNames = original.subtypeNames;
    this.initializers = original.initializers;
    this.fallbacks = original.fallbacks;
    this.subtypes = original.subtypes();
    this.onStoredFallback = onStoredFallback;
  }

  /** Returns a copy that reports each path at which a fallback constant's own name is stored. */
  public ObjectReader reportingFallbacks(Consumer<String> onPath) {
    return new ObjectReader(this, onPath);
  }

  public Fallbacks fallbacks() {
    return fallbacks;
  }

  List<Converter<?, ?>> converters() {
    return converters;
  }

  InitializerCheck initializers() {
    return initializers;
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

  public static boolean isScalar(Class<?> type) {
    return type.isPrimitive() || SCALARS.containsKey(type) || KotlinType.of(type) != null;
  }

  /** Reads a value whose declared type is {@code Object}. Converters do not apply. */
  private static @Nullable Object plainObject(Value value) {
    if (value instanceof Value.ListValue list) {
      List<@Nullable Object> items = new ArrayList<>();
      list.values().forEach(item -> items.add(plainObject(item)));
      return items;
    }
    if (PathValues.isObject(value)) {
      Map<String, @Nullable Object> map = new LinkedHashMap<>();
      ((Value.MapValue) value)
          .entries()
          .forEach((name, item) -> map.put(MapKeys.unescape(name), plainObject(item)));
      return map;
    }
    return value instanceof Value.Int integer && integer.big().bitLength() < Integer.SIZE
        ? Integer.valueOf((int) integer.int64())
        : JavaMaps.toObject(value);
  }

  private static @Nullable Object time(Value value) {
    try {
      return value instanceof Value.Text text ? LocalTime.parse(text.value()) : null;
    } catch (DateTimeException _) {
      return null;
    }
  }

  private static void scalar(Class<?> type, Function<Value, @Nullable Object> reader) {
    SCALARS.put(type, value -> Optional.ofNullable(reader.apply(value)));
  }

  /** Registers a type that reads each whole number which its narrowing conversion preserves. */
  private static void wholeNumber(Class<?> type, Function<Long, Number> narrow) {
    Predicate<Long> fits = whole -> narrow.apply(whole).longValue() == whole;
    SCALARS.put(type, value -> TypedValue.exactLong(value).filter(fits).map(narrow));
  }

  private static @Nullable Object character(Value value) {
    return value instanceof Value.Text text && text.value().length() == 1
        ? text.value().charAt(0)
        : null;
  }

  private static Optional<Double> nearestDouble(Value value) {
    return value instanceof Value.Float64 real
        ? Optional.of(real.value() + 0.0) // The sum turns -0.0 into 0.0, as a BigDecimal does.
        : TypedValue.number(value).map(BigDecimal::doubleValue);
  }

  static Optional<BigInteger> bigInteger(Value value) {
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
  public @Nullable Object read(Class<?> type, Value value, String path) {
    return read(JavaType.of(type), value, path);
  }

  public @Nullable Object read(JavaType type, Value value, String path) {
    KotlinType unboxed = type.unboxedKotlinType();
    if (unboxed != null) {
      // Earlier releases applied no converter of the value class to such a field either.
      return readStored(type, value.kind() == Value.Kind.NULL ? Value.of(0L) : value, path);
    }
    Class<?> boxed = boxed(type.raw());
    for (Converter<?, ?> converter : converters) {
      if (converter.type() == boxed && value.kind() != Value.Kind.NULL) {
        Object stored = readStored(JavaType.of(converter.stored()), value, path);
        return converter.read(Objects.requireNonNull(stored), path);
      }
    }
    return readStored(type, value, path);
  }

  private @Nullable Object readStored(JavaType type, Value value, String path) {
    Class<?> raw = type.raw();
    if (raw == Optional.class) {
      return value.kind() == Value.Kind.NULL
          ? Optional.empty()
          : Optional.ofNullable(read(type.argument(0), value, path));
    }
    if (value.kind() == Value.Kind.NULL) {
      return defaultValue(type);
    }
    if (Collection.class.isAssignableFrom(raw)) {
      return readCollection(type, value, path);
    }
    if (Map.class.isAssignableFrom(raw)) {
      return readMap(type, value, path);
    }
    Function<Value, Optional<?>> scalar = SCALARS.get(boxed(raw));
    if (scalar != null) {
      return scalar.apply(value).orElseThrow(() -> typeMismatch(raw, value, path));
    }
    KotlinType kotlin = KotlinType.of(raw);
    if (kotlin != null) {
      return kotlin.read(raw, value).orElseThrow(() -> typeMismatch(raw, value, path));
    }
    return raw.isArray() ? readArray(type, value, path) : readObject(type, value, path);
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
            + (expectedType.isEnum() ? "; an enum can have a @FallbackConstant" : "")
            + (TypedValue.number(value).isPresent() ? "; a BigDecimal can store every number" : "")
            + "; declare the field with the type Value, or exclude such documents with $type"
            + " in a filter");
  }

  private static InvalidDocumentException unsupported(Class<?> type, String path) {
    return new InvalidDocumentException(
        "at '"
            + path
            + "': cannot read values of type "
            + type.getTypeName()
            + "; register a converter in a Mapping, or the subtypes of an abstract type");
  }

  public static Class<?> boxed(Class<?> type) {
    return WRAPPERS.getOrDefault(type, type);
  }

  private static @Nullable Object defaultValue(JavaType type) {
    Class<?> raw = type.raw();
    if (raw.isPrimitive()) {
      return Array.get(Array.newInstance(raw, 1), 0);
    }
    if (raw == Value.class) {
      return Value.NULL;
    }
    if (Map.class.isAssignableFrom(raw)) {
      return Containers.newMap(type);
    }
    return Collection.class.isAssignableFrom(raw) ? Containers.newCollection(type) : null;
  }

  private Object readCollection(JavaType type, Value value, String path) {
    Collection<@Nullable Object> collection = Containers.newCollection(type);
    if (collection == null) {
      throw unsupported(type.raw(), path);
    }
    List<@Nullable Object> items = readAll(type.argument(0), value, path);
    try {
      collection.addAll(items);
    } catch (NullPointerException | ClassCastException _) {
      throw rejectedContent(type, value, path);
    }
    return collection;
  }

  private static InvalidDocumentException rejectedContent(JavaType type, Value value, String path) {
    return new InvalidDocumentException(
        "at '"
            + path
            + "': "
            + JsonText.abbreviated(value)
            + " has a null or an element without a natural order, which "
            + type.raw().getSimpleName()
            + " rejects; declare the field as a List, a Set or a Map");
  }

  private List<@Nullable Object> readAll(JavaType item, Value value, String path) {
    if (!(value instanceof Value.ListValue list)) {
      throw typeMismatch(List.class, value, path);
    }
    List<@Nullable Object> items = new ArrayList<>();
    for (int i = 0; i < list.values().size(); i++) {
      items.add(read(item, list.values().get(i), path + "." + i));
    }
    return items;
  }

  private Object readArray(JavaType type, Value value, String path) {
    List<@Nullable Object> items = readAll(type.argument(0), value, path);
    Object array = Array.newInstance(type.argument(0).raw(), items.size());
    for (int i = 0; i < items.size(); i++) {
      Array.set(array, i, items.get(i));
    }
    return array;
  }

  private Object readMap(JavaType type, Value value, String path) {
    Map<Object, @Nullable Object> map = Containers.newMap(type);
    if (map == null) {
      throw unsupported(type.raw(), path);
    }
    if (!PathValues.isObject(value)) {
      throw typeMismatch(Map.class, value, path);
    }
    for (Map.Entry<String, Value> entry : ((Value.MapValue) value).entries().entrySet()) {
      String entryPath = path + "." + entry.getKey();
      Object key = readKey(type.argument(0), MapKeys.unescape(entry.getKey()), entryPath);
      Object item = read(type.argument(1), entry.getValue(), entryPath);
      try {
        map.put(key, item);
      } catch (NullPointerException | ClassCastException _) {
        throw rejectedContent(type, value, path);
      }
    }
    return map;
  }

  private Object readKey(JavaType type, String text, String path) {
    if (type.raw().isInstance(text)) {
      return text;
    }
    if (type.raw().isEnum() && !subtypes().hasConverter(type.raw())) {
      return Fallbacks.named(type.raw(), Value.of(text))
          .orElseThrow(
              () ->
                  new InvalidDocumentException(
                      "at '"
                          + path
                          + "': the key cannot be read as "
                          + type.raw().getSimpleName()
                          + "; declare the keys as strings"));
    }
    try {
      return Objects.requireNonNull(read(type, Value.of(text), path));
    } catch (InvalidDocumentException notText) {
      return Objects.requireNonNull(
          read(type, MapKeys.parse(text).orElseThrow(() -> notText), path));
    }
  }

  private Object readObject(JavaType declared, Value value, String path) {
    Class<?> type = declared.raw();
    if (type.isEnum()) {
      Optional<Enum<?>> fallback = fallbacks.constantOf(type);
      Optional<Enum<?>> named = Fallbacks.named(type, value);
      if (named.isPresent() && named.equals(fallback)) {
        onStoredFallback.accept(path);
      }
      return named
          .or(() -> fallback.filter(_ -> value instanceof Value.Text))
          .orElseThrow(() -> typeMismatch(type, value, path));
    }
    if (Subtypes.isAbstract(type) && !subtypes().concreteTypes(type).isEmpty()) {
      return readSubtype(declared, value, path);
    }
    if (!ObjectType.isMadeOfFields(type)) {
      throw unsupported(type, path);
    }
    if (!PathValues.isObject(value)) {
      throw typeMismatch(type, value, path);
    }
    Class<?> concrete = subtypes().resolve(type, value, path + ".");
    return ObjectType.of(concrete)
        .make(
            this,
            declared.narrowTo(concrete),
            withId(((Value.MapValue) value).entries()),
            path + ".");
  }

  private Object readSubtype(JavaType declared, Value value, String path) {
    Class<?> type = declared.raw();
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
        ? Objects.requireNonNull(
            read(declared.narrowTo(subtypes().resolve(type, value, path + ".")), value, path))
        : unnamed.get(0);
  }

  /** Reads a value as each subtype that is stored without a name: enums and converted classes. */
  private List<Object> readUnnamed(Class<?> type, Value value, String path) {
    List<Object> objects = new ArrayList<>();
    for (Class<?> subtype : subtypes().concreteTypes(type)) {
      if (subtype.isEnum() || subtypes().hasConverter(subtype)) {
        try {
          objects.add(Objects.requireNonNull(read(subtype, value, path)));
        } catch (InvalidDocumentException _) {
          // The value may belong to another subtype. The caller reports a value without a subtype.
        }
      }
    }
    // A fallback constant applies only to a value that no other subtype can read.
    List<Object> exact =
        objects.stream()
            .filter(
                one ->
                    !(one instanceof Enum<?> constant
                        && fallbacks.isFallback("", value, Value.of(constant.name()))))
            .toList();
    return exact.isEmpty() ? objects : exact;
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
