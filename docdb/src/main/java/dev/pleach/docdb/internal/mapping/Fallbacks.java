package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.FallbackConstant;
import dev.pleach.docdb.InvalidDocumentException;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows the values that one mapping reads in place of stored values which this program cannot
 * represent: the fallback constants of enums, the substitutes of time zones, and the current forms
 * of {@linkplain KotlinType Kotlin's types}. Thread-safe.
 */
public final class Fallbacks {
  /** The fallback constant of each enum that the mapping has read. */
  private final Map<Class<?>, Optional<Enum<?>>> constants = new ConcurrentHashMap<>();

  /**
   * Returns the constant of an enum that has {@link FallbackConstant}.
   *
   * @throws InvalidDocumentException if several constants have the annotation
   */
  Optional<Enum<?>> constantOf(Class<?> type) {
    return constants.computeIfAbsent(type, Fallbacks::findConstant);
  }

  /** Returns true if the mapping has read an enum with a fallback constant. */
  public boolean hasConstants() {
    return constants.values().stream().anyMatch(Optional::isPresent);
  }

  private static Optional<Enum<?>> findConstant(Class<?> type) {
    List<String> names =
        Arrays.stream(type.getDeclaredFields())
            .filter(one -> one.isEnumConstant() && one.isAnnotationPresent(FallbackConstant.class))
            .map(Field::getName)
            .toList();
    if (names.size() > 1) {
      throw new InvalidDocumentException(
          type.getName() + " has the fallback constants " + names + "; annotate only one constant");
    }
    return names.stream().findFirst().flatMap(name -> named(type, Value.of(name)));
  }

  /** Returns the constant of an enum that has a stored name. */
  static Optional<Enum<?>> named(Class<?> type, Value name) {
    for (Object constant : type.getEnumConstants()) {
      if (name instanceof Value.Text text && ((Enum<?>) constant).name().equals(text.value())) {
        return Optional.of((Enum<?>) constant);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns true if a value that the mapping has read stands for another stored value.
   *
   * @param field the name of the field that contains the value
   * @param read the stored form of the object that the mapping has read
   */
  public boolean isFallback(String field, Value stored, Value read) {
    if (stored.equals(read)) {
      return false;
    }
    if (!(stored instanceof Value.Text storedName && read instanceof Value.Text readName)) {
      return KotlinType.isFormerForm(stored, read);
    }
    if (field.equals(StandardConverters.ZONE)
        && StandardConverters.zoneOrUtc(storedName.value()).getId().equals(readName.value())) {
      return true;
    }
    return constants.values().stream()
        .flatMap(Optional::stream)
        .anyMatch(
            fallback ->
                fallback.name().equals(readName.value())
                    && named(fallback.getDeclaringClass(), stored).isEmpty());
  }
}
