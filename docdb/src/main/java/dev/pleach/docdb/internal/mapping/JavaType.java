package dev.pleach.docdb.internal.mapping;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes a declared type whose type variables and wildcards are resolved.
 *
 * @param arguments the type arguments, the component type of an array, or the primitive type to
 *     which Kotlin has compiled the field of a value class; empty for a raw type
 */
public record JavaType(Class<?> raw, List<JavaType> arguments) {
  static final JavaType OBJECT = of(Object.class);

  public static JavaType of(Class<?> type) {
    return new JavaType(type, type.isArray() ? List.of(of(type.getComponentType())) : List.of());
  }

  /** Returns a type argument, or {@code Object} if this type is raw. */
  public JavaType argument(int index) {
    return index < arguments.size() ? arguments.get(index) : OBJECT;
  }

  /** Returns the Kotlin type of a field that has only the primitive value, or else null. */
  public @Nullable KotlinType unboxedKotlinType() {
    return arguments.isEmpty() ? null : KotlinType.of(raw);
  }

  /** Returns the type of a field as its source code declares the field, also in Kotlin. */
  public JavaType sourceType(Field field) {
    return KotlinType.declaredClassOf(field)
        .map(declared -> new JavaType(declared, List.of(of(field.getType()))))
        .orElseGet(() -> fieldType(field));
  }

  /** Returns the type of a field that this class declares or inherits. */
  public JavaType fieldType(Field field) {
    return field.getDeclaringClass() == raw
        ? resolve(field.getGenericType())
        : resolve(Objects.requireNonNull(raw.getGenericSuperclass())).fieldType(field);
  }

  /**
   * Returns a subtype with the type arguments that the subtype passes directly to its supertypes.
   */
  public JavaType narrowTo(Class<?> subtype) {
    if (subtype == raw) {
      return this;
    }
    List<JavaType> inferred = new ArrayList<>();
    for (Type variable : subtype.getTypeParameters()) {
      inferred.add(infer(subtype, variable));
    }
    return new JavaType(subtype, inferred);
  }

  private JavaType infer(Class<?> subtype, Type variable) {
    List<Type> parents = new ArrayList<>(List.of(subtype.getGenericInterfaces()));
    Optional.ofNullable(subtype.getGenericSuperclass()).ifPresent(parents::add);
    for (Type parent : parents) {
      if (parent instanceof ParameterizedType generic && raw.isAssignableFrom(erasure(generic))) {
        int index = List.of(generic.getActualTypeArguments()).indexOf(variable);
        if (index >= 0) {
          return narrowTo(erasure(generic)).argument(index);
        }
      }
    }
    return OBJECT;
  }

  private JavaType resolve(Type type) {
    if (type instanceof ParameterizedType generic) {
      return new JavaType(
          erasure(generic),
          Arrays.stream(generic.getActualTypeArguments()).map(this::resolve).toList());
    }
    if (type instanceof WildcardType wildcard) {
      return resolve(wildcard.getUpperBounds()[0]);
    }
    if (type instanceof GenericArrayType array) {
      JavaType component = resolve(array.getGenericComponentType());
      return new JavaType(Array.newInstance(component.raw, 0).getClass(), List.of(component));
    }
    if (type instanceof TypeVariable) {
      int index = Arrays.<Type>asList(raw.getTypeParameters()).indexOf(type);
      if (index >= 0 && erasure(type).isAssignableFrom(argument(index).raw)) {
        return argument(index);
      }
    }
    return of(erasure(type));
  }

  private static Class<?> erasure(Type type) {
    if (type instanceof TypeVariable<?> variable) {
      return erasure(variable.getBounds()[0]);
    }
    return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
  }
}
