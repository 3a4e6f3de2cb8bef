package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.KotlinType;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Set;

/** Prepares an operand if the operand or its field has a {@link KotlinType}. */
final class KotlinOperands {
  private KotlinOperands() {}

  /**
   * Returns the stored value or the Java object that has the operand's meaning for a path, or else
   * the operand itself.
   *
   * @throws InvalidQueryException if the operand would be compared or stored with another meaning
   */
  static Object adapt(DeclaredPaths paths, String path, Set<JavaType> types, Object operand) {
    KotlinType kind = KotlinType.of(operand.getClass());
    boolean hasConverter =
        paths.storedType(JavaType.of(operand.getClass())).raw() != operand.getClass();
    for (JavaType declared : types) {
      JavaType field = paths.elementOf(declared);
      if (kind != null && kind.isCompiledTo(field.raw()) && isId(path)) {
        return Value.of(KotlinType.bitsOf(operand));
      }
      if (kind == KotlinType.DURATION && field.raw() == Duration.class) {
        return KotlinType.toJavaDuration(operand);
      }
      KotlinType fieldKind =
          paths.storedType(field).equals(field)
              ? KotlinType.of(field.raw())
              : field.unboxedKotlinType();
      if (fieldKind != null) {
        return adaptToField(path, fieldKind, operand);
      }
    }
    if (kind == KotlinType.DURATION && !hasConverter) {
      throw new InvalidQueryException(
          "the Duration "
              + operand
              + " belongs to no public field of the type Duration; pass a number in the unit of the"
              + " field, or mapping.toValue(operand) for Kotlin's stored form");
    }
    return kind == KotlinType.INSTANT && !hasConverter
        ? Instant.parse(operand.toString())
        : operand;
  }

  private static Object adaptToField(String path, KotlinType field, Object operand) {
    if (KotlinType.of(operand.getClass()) == field) {
      return field.toValue(operand);
    }
    if (field == KotlinType.DURATION && operand instanceof Duration duration) {
      return KotlinType.durationToValue(duration);
    }
    boolean isDuration =
        operand instanceof Duration || KotlinType.of(operand.getClass()) == KotlinType.DURATION;
    boolean isNumber = operand instanceof Number || KotlinType.of(operand.getClass()) != null;
    boolean isLocalTime = operand instanceof LocalDate || operand instanceof LocalDateTime;
    if (isDuration || isLocalTime || (field == KotlinType.DURATION && isNumber)) {
      throw new InvalidQueryException(
          "'"
              + path
              + "' has the type "
              + field.className()
              + ", so the operand "
              + operand
              + " would have another meaning; pass an operand of that type, or the changed object"
              + " to updateOne");
    }
    return operand;
  }

  private static boolean isId(String path) {
    return path.equals(Document.ID) || path.equals("id") || path.endsWith(".id");
  }
}
