package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.InvalidDocumentException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates objects of an application class by calling one of its constructors through reflection.
 *
 * @param parameters the fields that the constructor takes, in parameter order
 * @param withDefaults the synthetic constructor that Kotlin generates for a constructor with
 *     default values. The synthetic constructor takes the same parameters, then one int per 32
 *     parameters with a bit set for each omitted parameter, then a null. The bit of a parameter
 *     without a default value is ignored
 * @param isGuessed whether the parameter names are unavailable, so that the parameters were assumed
 *     to be the first fields in declaration order
 */
record ObjectConstructor(
    Constructor<?> constructor,
    List<Field> parameters,
    Optional<Constructor<?>> withDefaults,
    boolean isGuessed) {
  private static final String MARKER = "DefaultConstructorMarker";

  /** Returns the canonical constructor of a record. */
  static ObjectConstructor ofRecord(Class<?> type, Map<String, Field> fields) {
    List<Field> parameters = RecordFields.inOrder(type, fields);
    try {
      Constructor<?> canonical =
          type.getDeclaredConstructor(
              parameters.stream().map(Field::getType).toArray(Class<?>[]::new));
      return new ObjectConstructor(canonical, parameters, withDefaults(canonical), false);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("the record has no canonical constructor", e);
    }
  }

  /**
   * Selects the constructor of a class. The order of preference is a constructor that takes fields
   * and has default values, then the constructor without parameters, then the constructor that
   * takes the most fields.
   */
  static Optional<ObjectConstructor> ofClass(Class<?> type, Map<String, Field> fields) {
    return Arrays.stream(type.getDeclaredConstructors())
        .filter(one -> !one.isSynthetic())
        .flatMap(one -> matchFields(one, fields).stream())
        .max(
            Comparator.comparing((ObjectConstructor one) -> one.withDefaults.isPresent())
                .thenComparing(one -> one.parameters.isEmpty())
                .thenComparing(one -> one.parameters.size()));
  }

  private static Optional<ObjectConstructor> matchFields(
      Constructor<?> constructor, Map<String, Field> fields) {
    List<Field> declared = List.copyOf(fields.values());
    List<Field> matched = new ArrayList<>();
    boolean isGuessed = false;
    for (Parameter parameter : constructor.getParameters()) {
      isGuessed = !parameter.isNamePresent();
      Field next = matched.size() < declared.size() ? declared.get(matched.size()) : null;
      Field field = isGuessed ? next : fields.get(parameter.getName());
      if (field == null || !hasType(field, parameter.getType(), constructor.getDeclaringClass())) {
        return Optional.empty();
      }
      matched.add(field);
    }
    return Optional.of(
        new ObjectConstructor(constructor, matched, withDefaults(constructor), isGuessed));
  }

  private static boolean hasType(Field field, Class<?> type, Class<?> owner) {
    return field.getType() == type || JavaType.of(owner).fieldType(field).raw() == type;
  }

  private static Optional<Constructor<?>> withDefaults(Constructor<?> constructor) {
    List<Class<?>> expectedTypes = new ArrayList<>(List.of(constructor.getParameterTypes()));
    for (int i = 0; i < constructor.getParameterCount(); i += Integer.SIZE) {
      expectedTypes.add(int.class);
    }
    for (Constructor<?> other : constructor.getDeclaringClass().getDeclaredConstructors()) {
      List<Class<?>> types = List.of(other.getParameterTypes());
      if (!expectedTypes.isEmpty()
          && types.size() == expectedTypes.size() + 1
          && types.subList(0, expectedTypes.size()).equals(expectedTypes)
          && endsWithMarker(other, expectedTypes)) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  /**
   * Recognizes Kotlin's marker parameter even if an obfuscator has renamed its class. A synthetic
   * constructor that only gives access to a private constructor with the leading parameters does
   * not match.
   */
  private static boolean endsWithMarker(Constructor<?> candidate, List<Class<?>> leadingTypes) {
    Class<?> last = candidate.getParameterTypes()[leadingTypes.size()];
    return last.getSimpleName().equals(MARKER)
        || (candidate.isSynthetic()
            && !ObjectType.isOfJdk(last)
            && last.getDeclaredFields().length == 0
            && Arrays.stream(candidate.getDeclaringClass().getDeclaredConstructors())
                .noneMatch(other -> List.of(other.getParameterTypes()).equals(leadingTypes)));
  }

  void makeAccessible() {
    constructor.setAccessible(true);
    withDefaults.ifPresent(other -> other.setAccessible(true));
  }

  /**
   * Creates an object.
   *
   * @param missing the indexes of the parameters that receive their default values, if they have
   *     any
   * @throws InvalidDocumentException if the constructor throws
   */
  Object newInstance(List<@Nullable Object> arguments, BitSet missing) {
    if (withDefaults.isEmpty() || missing.isEmpty()) {
      return call(constructor, arguments, arguments);
    }
    List<@Nullable Object> allArguments = new ArrayList<>(arguments);
    for (int from = 0; from < arguments.size(); from += Integer.SIZE) {
      long[] bits = missing.get(from, from + Integer.SIZE).toLongArray();
      allArguments.add(bits.length == 0 ? 0 : (int) bits[0]);
    }
    allArguments.add(null);
    return call(withDefaults.get(), allArguments, arguments);
  }

  private static Object call(
      Constructor<?> constructor,
      List<@Nullable Object> allArguments,
      List<@Nullable Object> reportedArguments) {
    try {
      return constructor.newInstance(allArguments.toArray());
    } catch (InvocationTargetException e) {
      throw new InvalidDocumentException(
          "the constructor of "
              + constructor.getName()
              + " rejected "
              + reportedArguments
              + ": "
              + e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call a constructor that was made accessible", e);
    }
  }
}
