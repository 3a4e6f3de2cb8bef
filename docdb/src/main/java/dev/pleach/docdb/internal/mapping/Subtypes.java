package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists the classes that one mapping stores with their name in the field {@code _subtype}. These
 * are the registered classes, and the subtypes of each sealed type that the mapped class uses at
 * any depth. A stored name only selects from this list, and never causes a class to be loaded.
 *
 * <p>Immutable and thread-safe.
 */
public final class Subtypes {
  private final List<Converter<?, ?>> converters;
  private final Map<Class<?>, String> names;
  private final List<Class<?>> sealedTypes = new ArrayList<>();

  Subtypes(Class<?> root, List<Converter<?, ?>> converters, Map<Class<?>, String> registered) {
    this.converters = converters;
    this.names = new LinkedHashMap<>(registered);
    Set<Type> visited = new HashSet<>();
    visitClass(root, visited);
    registered.keySet().forEach(type -> visit(type, visited));
    converters.forEach(converter -> visit(converter.stored(), visited));
  }

  /** Returns true for a sealed interface or a sealed abstract class of an application. */
  public static boolean isSealed(Class<?> type) {
    return isAbstract(type)
        && type != Value.class
        && !ObjectType.isOfJdk(type)
        && !permitted(type).isEmpty();
  }

  /** Returns true for an interface or an abstract class, but not for an enum. */
  public static boolean isAbstract(Class<?> type) {
    return Modifier.isAbstract(type.getModifiers()) && !type.isEnum();
  }

  @RecordFields.NotOnAndroid
  private static List<Class<?>> permitted(Class<?> type) {
    try {
      Class<?>[] permitted = type.getPermittedSubclasses();
      return permitted == null ? List.of() : List.of(permitted);
    } catch (NoSuchMethodError _) {
      return List.of(); // Older Android versions have no sealed classes.
    }
  }

  private void visit(Type type, Set<Type> visited) {
    if (!visited.add(type)) {
      return;
    }
    if (type instanceof ParameterizedType generic && !hasConverter(generic.getRawType())) {
      visit(generic.getRawType(), visited);
      List.of(generic.getActualTypeArguments()).forEach(argument -> visit(argument, visited));
    } else if (type instanceof WildcardType wildcard) {
      visit(wildcard.getUpperBounds()[0], visited);
    } else if (type instanceof GenericArrayType array) {
      visit(array.getGenericComponentType(), visited);
    } else if (type instanceof Class<?> plain && !hasConverter(plain)) {
      visitClass(plain, visited);
    }
  }

  private void visitClass(Class<?> type, Set<Type> visited) {
    if (type.isArray()) {
      visit(type.getComponentType(), visited);
    } else if (isSealed(type)) {
      sealedTypes.add(type);
      addPermitted(type, visited);
    } else if (!ObjectReader.isScalar(type) && ObjectType.isMadeOfFields(type)) {
      IgnoredFields.requireNone(type, ObjectType.fields(type).toList());
      ObjectType.fields(type).forEach(field -> visit(field.getGenericType(), visited));
      ObjectType.fields(type)
          .filter(field -> field.getDeclaringClass().getTypeParameters().length > 0)
          .forEach(field -> visitResolved(JavaType.of(type).fieldType(field), visited));
    }
  }

  /** Visits the classes that a subclass or a bound supplies for the type variables of a field. */
  private void visitResolved(JavaType type, Set<Type> visited) {
    if (!hasConverter(type.raw())) {
      visit(type.raw(), visited);
      type.arguments().forEach(argument -> visitResolved(argument, visited));
    }
  }

  private void addPermitted(Class<?> type, Set<Type> visited) {
    for (Class<?> subtype : permitted(type)) {
      if (!isAbstract(subtype) || hasConverter(subtype)) {
        names.putIfAbsent(subtype, subtype.getSimpleName());
        visit(subtype, visited);
      }
      if (!subtype.isEnum() && !hasConverter(subtype)) {
        addPermitted(subtype, visited);
      }
    }
  }

  /** Returns the stored name of a subtype, or empty if the class is stored without a name. */
  public Optional<String> nameOfClass(Class<?> type) {
    return Optional.ofNullable(names.get(type));
  }

  public boolean hasConverter(Type type) {
    return converters.stream().anyMatch(converter -> converter.type() == type);
  }

  /** Returns the type to which the first converter for a type converts. */
  public Optional<Class<?>> storedType(Class<?> type) {
    for (Converter<?, ?> converter : converters) {
      if (converter.type() == type) {
        return Optional.of(converter.stored());
      }
    }
    return Optional.empty();
  }

  /** Returns the listed subtypes of a type, and the type itself unless the type is abstract. */
  public List<Class<?>> concreteTypes(Class<?> type) {
    Stream<Class<?>> listed = names.keySet().stream().filter(type::isAssignableFrom);
    return isAbstract(type)
        ? listed.toList()
        : Stream.concat(Stream.<Class<?>>of(type), listed).distinct().toList();
  }

  /**
   * Returns the name that is stored with an object, or empty if the object needs no name.
   *
   * @throws InvalidDocumentException if the class of the object could not be determined on reading
   */
  public Optional<String> nameOf(Object object) {
    if (object instanceof Enum) {
      return Optional.empty();
    }
    Class<?> type = object.getClass();
    String name = names.get(type);
    for (Class<?> sealed : sealedTypes) {
      if (sealed.isInstance(object) && (name == null || named(sealed, Value.of(name)).size() > 1)) {
        throw new InvalidDocumentException(
            type.getName()
                + " has no unique name among the subtypes of "
                + sealed.getName()
                + "; name the class with Mapping.withSubtype");
      }
    }
    if (name != null && ObjectType.of(type).hasField(FieldPath.SUBTYPE)) {
      throw new InvalidDocumentException(
          type.getName() + " declares the reserved field _subtype; rename the field");
    }
    return Optional.ofNullable(name);
  }

  /** Returns a map of the fields and the name of a listed object, or any other object unchanged. */
  public Object addName(Object object) {
    Optional<String> name = nameOf(object);
    if (name.isEmpty()) {
      return object;
    }
    Map<String, Object> fields = ObjectType.of(object.getClass()).read(object);
    fields.put(FieldPath.SUBTYPE, Value.of(name.get()));
    return fields;
  }

  private List<Class<?>> named(Class<?> type, Value name) {
    return concreteTypes(type).stream()
        .filter(one -> name instanceof Value.Text text && text.value().equals(names.get(one)))
        .toList();
  }

  /** An update that did not use the mapping has stored the fields without the name. */
  private List<Class<?>> withFieldsOf(Class<?> type, Value value) {
    Set<String> fields = value instanceof Value.MapValue map ? map.entries().keySet() : Set.of();
    return concreteTypes(type).stream()
        .filter(
            one ->
                !fields.isEmpty()
                    && !hasConverter(one)
                    && ObjectType.isMadeOfFields(one)
                    && fields.stream().allMatch(ObjectType.of(one)::hasField))
        .toList();
  }

  /**
   * Returns the subtype that a stored value names, or else the only subtype with all its fields. A
   * class that is not abstract is its own default.
   *
   * @param prefix the path of the value with a trailing dot, or an empty string for a document
   * @throws InvalidDocumentException unless the value names exactly one subtype
   */
  public Class<?> resolve(Class<?> type, Value value, String prefix) {
    Value name = FieldPath.child(value, FieldPath.SUBTYPE).orElse(Value.NULL);
    if (!isAbstract(type) && (name.equals(Value.NULL) || named(type, name).size() != 1)) {
      return type;
    }
    List<Class<?>> matching =
        name.equals(Value.NULL) ? withFieldsOf(type, value) : named(type, name);
    if (matching.size() != 1) {
      throw new InvalidDocumentException(
          "at '"
              + prefix
              + FieldPath.SUBTYPE
              + "': expected exactly one of "
              + concreteTypes(type).stream().map(names::get).sorted().toList()
              + ", got "
              + JsonText.abbreviated(name)
              + "; update objects through the typed collection, and give a renamed class its"
              + " stored name with Mapping.withSubtype");
    }
    return matching.get(0);
  }
}
