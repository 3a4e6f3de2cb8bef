package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.ObjectReader;
import dev.pleach.docdb.internal.mapping.ObjectType;
import dev.pleach.docdb.internal.mapping.Subtypes;
import dev.pleach.docdb.internal.value.FieldPath;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the types that the mapped classes declare for the paths of a query. Thread-safe. */
final class DeclaredPaths {
  /** The type of a value whose structure the classes do not describe. */
  static final JavaType UNKNOWN = JavaType.of(Value.class);

  private static final Set<Class<?>> WITH_ANY_FIELD =
      Set.of(Value.class, Document.class, Attachment.class);

  private static final Set<String> ZONED_TIME_FIELDS = Set.of(MappedClass.INSTANT, "zone", "nanos");

  private final Subtypes subtypes;
  private final Map<JavaType, Map<String, JavaType>> fieldsByClass = new ConcurrentHashMap<>();

  DeclaredPaths(Subtypes subtypes) {
    this.subtypes = subtypes;
  }

  /** Returns the types of the fields of a concrete class. */
  Map<String, JavaType> fieldsOf(JavaType type) {
    return fieldsByClass.computeIfAbsent(
        type,
        _ -> {
          Map<String, JavaType> fields = new LinkedHashMap<>();
          ObjectType.fields(type.raw())
              .forEach(field -> fields.putIfAbsent(field.getName(), type.sourceType(field)));
          return fields;
        });
  }

  /** Returns the classes of the objects of a type that are stored field by field. */
  List<JavaType> classesOf(JavaType type) {
    return subtypes.hasConverter(type.raw())
        ? List.of()
        : subtypes.concreteTypes(type.raw()).stream()
            .filter(this::isStoredAsFields)
            .map(type::narrowTo)
            .toList();
  }

  boolean isStoredAsFields(Class<?> type) {
    return !ObjectReader.isScalar(type)
        && !subtypes.hasConverter(type)
        && ObjectType.isMadeOfFields(type);
  }

  /**
   * Returns the possible types at a path below values of the given types, or no type if no such
   * value has the path. Every path inside a map, an {@code Object} or a document has a type.
   */
  Set<JavaType> typesAt(Set<JavaType> roots, List<String> path) {
    Set<JavaType> types = roots;
    boolean isInMap = false;
    for (int i = 0; i < path.size(); i++) {
      String part = path.get(i);
      boolean isOfZonedTime = i == path.size() - 1 && ZONED_TIME_FIELDS.contains(part);
      isInMap |= types.stream().anyMatch(type -> isMap(elementOf(type)));
      types =
          types.stream()
              .filter(
                  type ->
                      isOfZonedTime
                          || !isZonedTime(type)
                          || (isPosition(part) && isList(withoutOptional(type))))
              .flatMap(type -> childTypes(type, part))
              .collect(Collectors.toSet());
    }
    return types.isEmpty() && isInMap ? Set.of(UNKNOWN) : types;
  }

  /** Returns true if the object can be a value of one of the types, or an element of the value. */
  boolean canHold(Set<JavaType> types, Object object) {
    return types.stream().anyMatch(type -> canHold(type, object));
  }

  private static boolean canHold(JavaType type, Object object) {
    return ObjectReader.boxed(type.raw()).isInstance(object)
        || ((type.raw() == Optional.class || isContainer(type.raw()))
            && canHold(type.argument(0), object));
  }

  private static boolean isContainer(Class<?> type) {
    return (type.isArray() && type != byte[].class) || Collection.class.isAssignableFrom(type);
  }

  boolean isList(JavaType type) {
    return isContainer(type.raw()) && !subtypes.hasConverter(type.raw());
  }

  boolean isMap(JavaType type) {
    return Map.class.isAssignableFrom(type.raw()) && !subtypes.hasConverter(type.raw());
  }

  /**
   * Returns true if the values or elements of a type are zoned times that are stored as objects.
   */
  boolean isZonedTime(JavaType type) {
    JavaType element = elementOf(type);
    return element.raw() == ZonedDateTime.class && storedType(element).raw() == Document.class;
  }

  /** Returns true if a type is a set, or a list of sets at any depth. */
  boolean hasSet(JavaType declared) {
    JavaType type = withoutOptional(declared);
    return isList(type) && (Set.class.isAssignableFrom(type.raw()) || hasSet(type.argument(0)));
  }

  /** Returns true for a type that can have every value. */
  static boolean isUnknown(JavaType type) {
    return type.raw() == Value.class || type.raw() == Object.class;
  }

  static JavaType withoutOptional(JavaType type) {
    return type.raw() == Optional.class ? withoutOptional(type.argument(0)) : type;
  }

  /** Returns the innermost type of lists and optional values, and any other type unchanged. */
  JavaType elementOf(JavaType type) {
    return type.raw() == Optional.class || isList(type) ? elementOf(type.argument(0)) : type;
  }

  /** Returns the type that the converter of a type writes, or the type itself. */
  JavaType storedType(JavaType type) {
    return subtypes.storedType(type.raw()).map(JavaType::of).orElse(type);
  }

  static boolean isPosition(String part) {
    return FieldPath.isPosition(part) || FieldPath.index(part).isPresent();
  }

  private Stream<JavaType> childTypes(JavaType declared, String name) {
    JavaType type = storedType(withoutOptional(declared));
    Class<?> plain = type.raw();
    if (plain == Object.class || WITH_ANY_FIELD.contains(plain)) {
      return Stream.of(plain == Object.class ? type : UNKNOWN);
    }
    if (ObjectReader.isScalar(plain)) {
      return Stream.empty();
    }
    if (Map.class.isAssignableFrom(plain)) {
      return Stream.of(type.argument(1));
    }
    if (isContainer(plain)) {
      JavaType item = type.argument(0);
      // A number is a position, but may also be a key of the maps in the list.
      List<JavaType> inItems =
          Stream.concat(
                  Stream.of(item).filter(_ -> isPosition(name)),
                  isPosition(name) && !isMap(item) ? Stream.empty() : childTypes(item, name))
              .toList();
      // An update names the node of a tree by the id of the node.
      return inItems.isEmpty() && isTreeNode(item) ? Stream.of(item) : inItems.stream();
    }
    if (name.equals(FieldPath.SUBTYPE)) {
      return Stream.of(UNKNOWN);
    }
    Stream<JavaType> inSubtypes =
        subtypes.concreteTypes(plain).stream()
            .filter(one -> one != plain)
            .flatMap(one -> childTypes(type.narrowTo(one), name));
    Stream<JavaType> asId =
        name.equals(FieldPath.ID)
            ? Stream.concat(Stream.of(UNKNOWN), fieldType(type, "id"))
            : Stream.empty();
    return Stream.concat(inSubtypes, Stream.concat(asId, fieldType(type, name)));
  }

  private boolean isTreeNode(JavaType type) {
    return classesOf(type).stream()
        .map(this::fieldsOf)
        .anyMatch(fields -> fields.containsKey("id") && fields.containsKey("children"));
  }

  private Stream<JavaType> fieldType(JavaType type, String name) {
    return type.raw().isEnum()
        ? Stream.empty()
        : Optional.ofNullable(fieldsOf(type).get(name)).stream();
  }
}
