package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.InvalidDocumentException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines the order in which the canonical constructor of a record takes its fields. The Android
 * build sorts fields by name and removes the record components, so on Android the order is derived
 * from the parameter names.
 */
final class RecordFields {
  /**
   * Exempts a method from the build's check of Android API signatures. The caller of the method
   * must have a fallback for Android.
   */
  @interface NotOnAndroid {}

  private RecordFields() {}

  /**
   * Returns the fields of a record in the order of the canonical constructor.
   *
   * @throws InvalidDocumentException if the order cannot be determined, because a guess could
   *     silently swap two values
   */
  static List<Field> inOrder(Class<?> type, Map<String, Field> fields) {
    List<String> names =
        componentNames(type)
            .or(() -> parameterNames(type, fields))
            .orElseThrow(
                () ->
                    new InvalidDocumentException(
                        "the parameters of "
                            + type.getName()
                            + " have no names; compile with -parameters, and add an R8 keep rule"));
    return names.stream().map(fields::get).toList();
  }

  @NotOnAndroid
  private static Optional<List<String>> componentNames(Class<?> type) {
    try {
      RecordComponent[] components = type.getRecordComponents();
      if (components == null) {
        return Optional.empty();
      }
      String[] names = new String[components.length];
      for (int i = 0; i < names.length; i++) {
        names[i] = components[i].getName();
      }
      return Optional.of(List.of(names));
    } catch (NoSuchMethodError _) {
      return Optional.empty(); // Android 13 has no record components.
    }
  }

  /**
   * Returns the parameter names of the constructor that takes exactly the given fields. Returns
   * empty unless there is exactly one such constructor.
   */
  private static Optional<List<String>> parameterNames(Class<?> type, Map<String, Field> fields) {
    List<Constructor<?>> matching =
        Arrays.stream(type.getDeclaredConstructors())
            .filter(one -> takesExactly(one, fields))
            .toList();
    return matching.size() == 1
        ? Optional.of(
            Arrays.stream(matching.get(0).getParameters()).map(Parameter::getName).toList())
        : Optional.empty();
  }

  private static boolean takesExactly(Constructor<?> constructor, Map<String, Field> fields) {
    return constructor.getParameterCount() == fields.size()
        && Arrays.stream(constructor.getParameters())
            .allMatch(
                parameter -> {
                  Field field = fields.get(parameter.getName());
                  return field != null && field.getType() == parameter.getType();
                });
  }
}
