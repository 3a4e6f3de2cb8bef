package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the types that the mapped classes declare for the paths of filters and updates. */
public final class DeclaredPaths {
  /** The type of a value whose structure the classes do not describe. */
  private static final JavaType UNKNOWN = JavaType.of(Value.class);

  private final Subtypes subtypes;

  public DeclaredPaths(Subtypes subtypes) {
    this.subtypes = subtypes;
  }

  /** Returns true if a class, or any subtype of an abstract class, declares a field. */
  public boolean hasField(Class<?> type, String name) {
    return subtypes.concreteTypes(type).stream()
        .flatMap(ObjectType::fields)
        .anyMatch(field -> field.getName().equals(name));
  }

  /**
   * Returns the possible types at a path below values of the given types. The result is empty only
   * if the path names a field that a mapped class lacks. Every path inside a map, a converted value
   * or a document has a type.
   */
  public Set<JavaType> typesAt(Set<JavaType> roots, List<String> path) {
    Set<JavaType> types = roots;
    for (String part : path) {
      types = types.stream().flatMap(type -> childTypes(type, part)).collect(Collectors.toSet());
    }
    return types;
  }

  /** Returns true if the object can be a value of one of the types, or an element of the value. */
  boolean canHold(Set<JavaType> types, Object object) {
    return types.stream().anyMatch(type -> canHold(type, object));
  }

  private static boolean canHold(JavaType type, Object object) {
    return ObjectReader.boxed(type.raw()).isInstance(object)
        || ((type.raw() == Optional.class || isList(type.raw()))
            && canHold(type.argument(0), object));
  }

  private static boolean isList(Class<?> type) {
    return type.isArray() || Collection.class.isAssignableFrom(type);
  }

  private Stream<JavaType> childTypes(JavaType type, String name) {
    Class<?> plain = type.raw();
    Optional<Class<?>> stored = subtypes.storedType(plain);
    if (stored.isPresent()) {
      return Stream.concat(Stream.of(UNKNOWN), fieldTypes(JavaType.of(stored.get()), name));
    }
    if (ObjectReader.isScalar(plain)) {
      return Stream.of(plain == Object.class ? type : UNKNOWN);
    }
    if (Map.class.isAssignableFrom(plain)) {
      return Stream.of(UNKNOWN, type.argument(1));
    }
    if (plain == Optional.class) {
      return childTypes(type.argument(0), name);
    }
    if (isList(plain)) {
      JavaType item = type.argument(0);
      boolean isElement = FieldPath.isPosition(name) || FieldPath.index(name).isPresent();
      return isElement ? Stream.of(item) : childTypes(item, name);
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
            ? Stream.concat(Stream.of(UNKNOWN), fieldTypes(type, "id"))
            : Stream.empty();
    return Stream.concat(inSubtypes, Stream.concat(asId, fieldTypes(type, name)));
  }

  private static Stream<JavaType> fieldTypes(JavaType type, String name) {
    return ObjectType.fields(type.raw())
        .filter(field -> field.getName().equals(name))
        .map(type::fieldType);
  }
}
