package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;

/**
 * Unwraps the instances of Kotlin's value classes. The compiler gives a field the wrapped type, but
 * passes a wrapper to a parameter of the type {@code Object}, such as an id or an operand.
 */
public final class KotlinValueClasses {
  /** The method that the Kotlin compiler generates in every value class. */
  private static final String UNWRAP = "unbox-impl";

  private KotlinValueClasses() {}

  public static boolean isInstance(Object object) {
    return KotlinType.of(object.getClass()) != null || findUnwrapper(object).isPresent();
  }

  /**
   * Returns the wrapped value of a value class, the stored value of a {@link KotlinType}, or empty
   * for any other object.
   */
  public static Optional<Object> unwrap(Object object) {
    KotlinType type = KotlinType.of(object.getClass());
    return type != null
        ? Optional.of(type.toValue(object))
        : findUnwrapper(object).map(method -> invoke(method, object));
  }

  /** Returns the primitive value inside a {@link KotlinType} that is a value class. */
  static Object unbox(Object object) {
    return invoke(unwrapperOf(object.getClass()).orElseThrow(), object);
  }

  @SuppressWarnings("ReferenceEquality") // Class loaders have no other equality.
  private static Optional<Method> findUnwrapper(Object object) {
    Class<?> type = object.getClass();
    // Every stored object passes here, so the cheap tests come before the reflection.
    if (object instanceof Value
        || object instanceof Document
        || type.getSuperclass() != Object.class
        || type.getClassLoader() == Object.class.getClassLoader()
        || ObjectReader.isScalar(type)
        || ObjectType.isMadeOfFields(type)) {
      return Optional.empty();
    }
    return unwrapperOf(type);
  }

  private static Optional<Method> unwrapperOf(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(method -> method.getName().equals(UNWRAP))
        .findFirst();
  }

  private static Object invoke(Method unwrapper, Object object) {
    try {
      unwrapper.setAccessible(true);
      Object wrapped = unwrapper.invoke(object);
      return wrapped == null ? Value.NULL : wrapped;
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new InvalidDocumentException(
          "cannot read the value class "
              + ObjectType.name(object)
              + "; pass the wrapped value: "
              + e);
    }
  }
}
