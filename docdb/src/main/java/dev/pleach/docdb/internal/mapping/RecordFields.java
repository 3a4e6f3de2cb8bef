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
 * The order in which the canonical constructor of a record takes its fields. Android's build sorts
 * fields by name and leaves no components; there the names of the parameters tell it.
 */
final class RecordFields {
  /** Exempts a method from the build's check of signatures; its caller does without it there. */
  @interface NotOnAndroid {}

  private RecordFields() {}

  /**
   * Puts the fields of a record in order.
   *
   * @throws InvalidDocumentException if nothing tells it: a guess could swap two values unnoticed
   */
  static List<Field> inOrder(Class<?> type, Map<String, Field> fields) {
    List<String> names =
        components(type)
            .or(() -> parameters(type, fields))
            .orElseThrow(
                () ->
                    new InvalidDocumentException(
                        "the parameters of "
                            + type.getName()
                            + " have lost their names; compile it with -parameters, and keep"
                            + " its members from R8"));
    return names.stream().map(fields::get).toList();
  }

  @NotOnAndroid
  private static Optional<List<String>> components(Class<?> type) {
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
    } catch (NoSuchMethodError e) {
      return Optional.empty(); // Android 13
    }
  }

  /** Returns the names of the parameters of the one constructor that takes just these fields. */
  private static Optional<List<String>> parameters(Class<?> type, Map<String, Field> fields) {
    List<Constructor<?>> fitting =
        Arrays.stream(type.getDeclaredConstructors()).filter(one -> takes(one, fields)).toList();
    return fitting.size() == 1
        ? Optional.of(
            Arrays.stream(fitting.get(0).getParameters()).map(Parameter::getName).toList())
        : Optional.empty();
  }

  private static boolean takes(Constructor<?> constructor, Map<String, Field> fields) {
    return constructor.getParameterCount() == fields.size()
        && Arrays.stream(constructor.getParameters())
            .allMatch(
                parameter -> {
                  Field field = fields.get(parameter.getName());
                  return field != null && field.getType() == parameter.getType();
                });
  }
}
