package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.internal.value.FieldPath;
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
    Set<JavaType> types = Set.of(JavaType.of(root));
    for (String part : path) {
      types = types.stream().flatMap(type -> childTypes(type, part)).collect(Collectors.toSet());
    }
    return !types.isEmpty();
  }

  /** Returns the possible types of a child. {@code Object} represents an unknown structure. */
  private Stream<JavaType> childTypes(JavaType type, String name) {
    Class<?> plain = type.raw();
    if (subtypes.hasConverter(plain)
        || ObjectReader.isScalar(plain)
        || Map.class.isAssignableFrom(plain)
        || name.equals(FieldPath.ID)) {
      return Stream.of(JavaType.OBJECT);
    }
    if (plain == Optional.class) {
      return childTypes(type.argument(0), name);
    }
    if (plain.isArray() || Collection.class.isAssignableFrom(plain)) {
      JavaType item = type.argument(0);
      return FieldPath.index(name).isPresent() ? Stream.of(item) : childTypes(item, name);
    }
    if (name.equals(FieldPath.SUBTYPE)) {
      return Stream.of(JavaType.of(String.class));
    }
    Stream<JavaType> inSubtypes =
        subtypes.concreteTypes(plain).stream()
            .filter(one -> one != plain)
            .flatMap(one -> childTypes(type.narrowTo(one), name));
    return Stream.concat(
        inSubtypes,
        ObjectType.fields(plain)
            .filter(field -> field.getName().equals(name))
            .map(type::fieldType));
  }
}
