package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Stored;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Refuses a field that another library's annotation excludes from serialization. Storing the field
 * could sync a secret, and omitting the field could lose data that only a JSON response should
 * hide.
 */
final class IgnoredFields {
  /** These simple names cover Jackson, JPA, Spring Data, JavaBeans and kotlinx.serialization. */
  private static final Set<String> ANNOTATIONS = Set.of("JsonIgnore", "Transient");

  private IgnoredFields() {}

  /** Throws an {@link InvalidDocumentException} for the first such field without {@link Stored}. */
  static void requireNone(Class<?> type, Collection<Field> fields) {
    List<Method> methods = new ArrayList<>();
    for (Class<?> owner = type;
        owner != null && !ObjectType.isOfJdk(owner);
        owner = owner.getSuperclass()) {
      methods.addAll(List.of(owner.getDeclaredMethods()));
    }
    for (Field field : fields) {
      List<Annotation> annotations = new ArrayList<>(List.of(field.getAnnotations()));
      methods.stream()
          .filter(method -> isGetter(method, field.getName()))
          .forEach(getter -> annotations.addAll(List.of(getter.getAnnotations())));
      for (Annotation annotation : annotations) {
        if (excludes(annotation) && !field.isAnnotationPresent(Stored.class)) {
          throw new InvalidDocumentException(
              "the field '"
                  + field.getName()
                  + "' of "
                  + type.getName()
                  + " has @"
                  + annotation.annotationType().getSimpleName()
                  + ", which Pleach does not apply; add @Stored to store and sync the field, or"
                  + (type.getSuperclass() == Record.class
                      ? " remove the component from the record"
                      : " make the field transient (in Kotlin, kotlin.jvm.Transient)"));
        }
      }
    }
  }

  /** Kotlin appends a suffix to some getters, and to the method with a property's annotations. */
  static boolean isGetter(Method method, String field) {
    String name = method.getName().split("[-$]", -1)[0];
    String capitalized = field.substring(0, 1).toUpperCase(Locale.ROOT) + field.substring(1);
    return method.getParameterCount() == 0
        && (name.equals(field)
            || name.equals("get" + capitalized)
            || name.equals("is" + capitalized));
  }

  private static boolean excludes(Annotation annotation) {
    // Jackson and JavaBeans turn their annotations off with the value false.
    return ANNOTATIONS.contains(annotation.annotationType().getSimpleName())
        && !annotation.toString().endsWith("false)");
  }
}
