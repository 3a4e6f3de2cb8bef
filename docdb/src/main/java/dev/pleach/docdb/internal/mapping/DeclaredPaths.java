package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.internal.value.FieldPath;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the paths of a filter against the fields that the mapped classes declare. */
public final class DeclaredPaths {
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
   * Returns false if a path names a field that a mapped class lacks. Paths inside values of unknown
   * structure, such as maps and converted values, are accepted.
   */
  public boolean contains(Class<?> root, List<String> path) {
    Set<Type> types = Set.of(root);
    for (String part : path) {
      types = types.stream().flatMap(type -> childTypes(type, part)).collect(Collectors.toSet());
    }
    return !types.isEmpty();
  }

  /** Returns the possible types of a child. {@code Object} represents an unknown structure. */
  private Stream<Type> childTypes(Type type, String name) {
    if (type instanceof WildcardType wildcard) {
      return childTypes(wildcard.getUpperBounds()[0], name);
    }
    Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
    if (!(raw instanceof Class<?> plain)
        || subtypes.hasConverter(plain)
        || ObjectReader.isScalar(plain)
        || Map.class.isAssignableFrom(plain)
        || name.equals(FieldPath.ID)) {
      return Stream.of(Object.class);
    }
    if (plain == Optional.class) {
      return childTypes(ObjectReader.typeArgument(type, 0), name);
    }
    if (plain.isArray() || Collection.class.isAssignableFrom(plain)) {
      Type item = plain.isArray() ? plain.getComponentType() : ObjectReader.typeArgument(type, 0);
      return FieldPath.index(name).isPresent() ? Stream.of(item) : childTypes(item, name);
    }
    if (name.equals(FieldPath.SUBTYPE)) {
      return Stream.of(String.class);
    }
    if (Subtypes.isAbstract(plain)) {
      return subtypes.concreteTypes(plain).stream().flatMap(one -> childTypes(one, name));
    }
    return ObjectType.fields(plain)
        .filter(field -> field.getName().equals(name))
        .map(field -> field.getGenericType());
  }
}
