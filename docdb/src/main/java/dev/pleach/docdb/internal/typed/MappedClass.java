package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.ObjectReader;
import dev.pleach.docdb.internal.mapping.Subtypes;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Relates the paths of a query to the stored fields and the types of a mapping. Thread-safe. */
public final class MappedClass {
  /** The field of a zoned time that contains the instant. */
  static final String INSTANT = "at";

  /** Paths may contain the keys of maps, so the number of paths has no natural limit. */
  static final int CACHED_PATHS_MAX = 1_024;

  private static final String ID = "id";
  private static final Set<Class<?>> NORMALIZED =
      Set.of(
          BigDecimal.class,
          Float.class,
          Double.class,
          Duration.class,
          LocalDate.class,
          LocalTime.class);

  /**
   * The parts of a mapping that concern whole documents.
   *
   * @param renames the stored name and the new name of each rename, in the order of the upcasts
   * @param defaulted the fields to which an upcast gives a default
   * @param trees the stored fields whose nodes store their {@code id} as {@code _id}
   * @param hasLift whether an upcast has an effect that only its function knows
   * @param upcast applies the upcasts to a stored document
   * @param toFields reads a stored document, and returns the fields of the object
   * @param toStored converts the fields of an object to the stored document
   */
  public record Format(
      List<Map.Entry<String, String>> renames,
      Set<String> defaulted,
      List<String> trees,
      boolean hasLift,
      UnaryOperator<Document> upcast,
      UnaryOperator<Document> toFields,
      UnaryOperator<Document> toStored) {}

  /**
   * A path of a query.
   *
   * @param name the path as the translated query writes it
   * @param types the declared types, or no type if the path is unknown
   * @param stored the path in the stored document, or empty if the values are not read from there
   * @param isInList whether the path may have several values
   */
  record Path(String name, Set<JavaType> types, Optional<FieldPath> stored, boolean isInList) {
    /** Returns the whole path, also if the name is relative to an element of a list. */
    String fullName() {
      return stored.map(FieldPath::toString).orElse(name);
    }

    Path withName(String other) {
      return new Path(other, types, stored, isInList);
    }
  }

  private final JavaType type;
  private final Format format;
  private final ObjectReader reader;
  private final Function<Object, Value> toValue;
  private final DeclaredPaths paths;
  private final List<JavaType> classes;
  private final ObjectViews views;
  private final Map<String, Path> resolved = new ConcurrentHashMap<>();
  private final Map<Class<?>, List<Value>> constants = new ConcurrentHashMap<>();

  public MappedClass(
      Class<?> type, Format format, ObjectReader reader, Function<Object, Value> toValue) {
    this.type = JavaType.of(type);
    this.format = format;
    this.reader = reader;
    this.toValue = toValue;
    this.paths = new DeclaredPaths(reader.subtypes());
    this.classes =
        type == Document.class
            ? List.of()
            : reader.subtypes().concreteTypes(type).stream().map(this.type::narrowTo).toList();
    this.views = new ObjectViews(this);
  }

  JavaType type() {
    return type;
  }

  Format format() {
    return format;
  }

  DeclaredPaths paths() {
    return paths;
  }

  ObjectViews views() {
    return views;
  }

  /** Returns the fields of the object of a stored document, or missing if it is unreadable. */
  Value toFields(Value stored) {
    return apply(format.toFields, stored);
  }

  /** Returns a stored document after the upcasts, or missing if an upcast rejects it. */
  Value upcast(Value stored) {
    return apply(format.upcast, stored);
  }

  /** Applies a function of the mapping to a document, and returns missing if the function fails. */
  static Value apply(UnaryOperator<Document> function, Value document) {
    try {
      return document instanceof Value.MapValue fields
          ? function.apply(ApiBridge.mergedDocument(fields)).toValue()
          : Missing.VALUE;
    } catch (InvalidDocumentException _) {
      return Missing.VALUE;
    }
  }

  Subtypes subtypes() {
    return reader.subtypes();
  }

  /** Returns the concrete classes of whole documents, or none for plain documents. */
  List<JavaType> classes() {
    return classes;
  }

  Value toValue(Object object) {
    return toValue.apply(object);
  }

  /** Returns false if documents may have fields and types that the class does not declare. */
  boolean knowsStoredFields() {
    return type.raw() != Document.class && !format.hasLift;
  }

  /** Returns true if the class, or a subtype of the class, declares a field. */
  public boolean hasField(String name) {
    return classes.stream().anyMatch(one -> paths.fieldsOf(one).containsKey(name));
  }

  /** Returns the name in the class of a stored field, or empty if a rename hides the field. */
  Optional<String> fieldName(String stored) {
    String name = stored;
    for (Map.Entry<String, String> rename : format.renames) {
      if (name.equals(rename.getKey())) {
        name = rename.getValue();
      } else if (name.equals(rename.getValue())) {
        return Optional.empty();
      }
    }
    if (!isIdRenamed()) {
      return Optional.of(name);
    }
    return name.equals(ID) ? Optional.empty() : Optional.of(name.equals(Document.ID) ? ID : name);
  }

  /** Returns the stored name of a field that has, or once had, the given name in the class. */
  String storedName(String field) {
    String name = field;
    for (int i = format.renames.size() - 1; i >= 0; i--) {
      Map.Entry<String, String> rename = format.renames.get(i);
      name = name.equals(rename.getValue()) ? rename.getKey() : name;
    }
    return name.equals(ID) && isIdRenamed() ? Document.ID : name;
  }

  private boolean isIdRenamed() {
    return hasField(ID) && !hasField(Document.ID);
  }

  /** Returns true if a path starts with the name of one field and the stored name of another. */
  boolean isAmbiguous(String path) {
    if (format.renames.size() < 2) {
      return false;
    }
    String name = split(path).get(0);
    return !storedName(name).equals(name) && fieldName(name).isPresent();
  }

  /** Resolves a path that starts with a name of the class or with a stored name. */
  Path resolve(String path) {
    Path known = resolved.get(path);
    if (known == null) {
      known = resolveUncached(path);
      if (resolved.size() < CACHED_PATHS_MAX) {
        resolved.put(path, known);
      }
    }
    return known;
  }

  private Path resolveUncached(String path) {
    List<String> parts = new ArrayList<>(split(path));
    if (fieldName(parts.get(0)).isEmpty()) {
      parts.set(0, storedName(parts.get(0)));
    }
    if (format.trees.contains(parts.get(0))
        && parts.get(parts.size() - 1).equals(ID)
        && parts.stream().skip(1).allMatch(part -> part.equals(ID) || part.equals("children"))) {
      parts.set(parts.size() - 1, Document.ID);
    }
    Path field = below(parts.get(0), rootTypes(parts.get(0)), parts.subList(1, parts.size()));
    return new Path(field.name, field.types, Optional.of(new FieldPath(parts)), field.isInList);
  }

  /** Resolves a path below a field that has the given types. */
  Path below(String field, Set<JavaType> roots, List<String> rest) {
    boolean isInList = false;
    for (int i = 0; i <= rest.size(); i++) {
      isInList |=
          paths.typesAt(roots, rest.subList(0, i)).stream()
              .anyMatch(one -> paths.isList(DeclaredPaths.withoutOptional(one)));
    }
    String name = rest.isEmpty() ? field : field + "." + String.join(".", rest);
    return new Path(name, paths.typesAt(roots, rest), Optional.empty(), isInList);
  }

  /** Returns the declared types of a stored top-level field. */
  Set<JavaType> rootTypes(String stored) {
    Set<JavaType> types = new HashSet<>();
    for (JavaType one : classes) {
      fieldName(stored).map(paths.fieldsOf(one)::get).ifPresent(types::add);
    }
    boolean isReserved = stored.equals(Document.ID) || stored.equals(FieldPath.SUBTYPE);
    return types.isEmpty() && isReserved ? Set.of(DeclaredPaths.UNKNOWN) : types;
  }

  static List<String> split(String path) {
    return List.of(path.split("\\.", -1));
  }

  /** Returns true if the values or elements of all the types are zoned times. */
  boolean isZonedTime(Set<JavaType> types) {
    return types.size() == 1 && paths.isZonedTime(types.iterator().next());
  }

  /** Returns true if the types are one set, whose elements are not collections. */
  boolean isSet(Set<JavaType> types) {
    if (types.size() != 1) {
      return false;
    }
    JavaType type = DeclaredPaths.withoutOptional(types.iterator().next());
    return Set.class.isAssignableFrom(type.raw())
        && paths.isList(type)
        && !paths.isList(type.argument(0));
  }

  /** Returns true for a day or a time of day that is stored as if its zone were UTC. */
  boolean isLocalTime(JavaType declared) {
    Class<?> stored = paths.storedType(paths.elementOf(declared)).raw();
    return stored == LocalDate.class || stored == LocalDateTime.class;
  }

  /**
   * Returns the class of the values or elements if that class reads several stored values as one
   * object, such as the float and the decimal 19.99. Returns {@code Object} otherwise.
   */
  Class<?> normalizedType(Set<JavaType> types) {
    Class<?> element =
        types.size() == 1
            ? ObjectReader.boxed(paths.elementOf(types.iterator().next()).raw())
            : Object.class;
    return NORMALIZED.contains(element) && !subtypes().hasConverter(element)
        ? element
        : Object.class;
  }

  /** Returns a value, or its elements, in the form that a {@link #normalizedType} stores. */
  Value normalize(Set<JavaType> types, Value value) {
    Class<?> element = normalizedType(types);
    if (element == Object.class || Missing.isNullOrMissing(value)) {
      return value;
    }
    if (value instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(item -> normalize(types, item)).toList());
    }
    Value read = isUsualForm(element, value) ? value : readBack(JavaType.of(element), value);
    return Missing.is(read) ? value : read;
  }

  /** Recognizes quickly most of the values that a {@link #normalizedType} reads unchanged. */
  static boolean isUsualForm(Class<?> type, Value value) {
    if (type == LocalDate.class) {
      return TypedValue.type(value) == TypedValue.Type.DATE
          && ((Value.Int) TypedValue.content(value)).int64() % PathView.MILLIS_PER_DAY == 0;
    }
    if (value instanceof Value.Int number && number.isInt64()) {
      return type != Float.class && Math.abs(number.int64()) < 1L << 53;
    }
    return type == Double.class
        ? value instanceof Value.Float64
        : type == BigDecimal.class && TypedValue.type(value) == TypedValue.Type.DECIMAL;
  }

  /** Normalizes an operand. An instant is not rounded to a day, so that it can be refused. */
  Value normalizeOperand(Set<JavaType> types, Value operand) {
    return normalizedType(types) == LocalDate.class ? operand : normalize(types, operand);
  }

  /** Returns true if the class reads two values of a stored top-level field as the same object. */
  boolean readsAlike(String field, Value left, Value right) {
    return DocumentOrder.equal(left, right)
        || rootTypes(field).stream()
            .anyMatch(
                one -> {
                  Value read = readBack(one, Missing.toNull(left));
                  return !Missing.is(read)
                      && DocumentOrder.equal(read, readBack(one, Missing.toNull(right)));
                });
  }

  /** Returns the stored constants in declaration order if the types are one enum, or else none. */
  List<Value> constantsOf(Set<JavaType> types) {
    Class<?> element = Object.class;
    for (JavaType one : types) {
      Class<?> next = paths.elementOf(one).raw();
      if (!next.isEnum() || (element.isEnum() && element != next)) {
        return List.of();
      }
      element = next;
    }
    return element.isEnum() ? constants.computeIfAbsent(element, this::storedConstants) : List.of();
  }

  private List<Value> storedConstants(Class<?> enumType) {
    List<Value> stored = new ArrayList<>();
    for (Object constant : enumType.getEnumConstants()) {
      try {
        stored.add(toValue(constant));
      } catch (InvalidDocumentException _) {
        // No document has a constant that its converter rejects.
      }
    }
    return List.copyOf(stored);
  }

  /** Returns true if a value that a type can read contains a fallback constant's own name. */
  boolean hasFallback(JavaType declared, Value value) {
    List<String> found = new ArrayList<>();
    if (reader.fallbacks().hasConstants() && !Missing.is(readBack(declared, value))) {
      Object _ = reader.reportingFallbacks(found::add).read(declared, value, "");
    }
    return !found.isEmpty();
  }

  /**
   * Reads a value as a type, and returns the value that the resulting object would store. Returns
   * {@link Missing#VALUE} if the type cannot read the value.
   */
  Value readBack(JavaType declared, Value value) {
    try {
      Object read = reader.read(declared, value, "");
      return read == null ? Value.NULL : toValue(read);
    } catch (InvalidDocumentException _) {
      return Missing.VALUE;
    }
  }
}
