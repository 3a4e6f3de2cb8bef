package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.mapping.Converter;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.KotlinValueClasses;
import dev.pleach.docdb.internal.mapping.MapKeys;
import dev.pleach.docdb.internal.mapping.ObjectReader;
import dev.pleach.docdb.internal.mapping.ObjectType;
import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts an operand to the value that a mapping stores for the same object at the operand's path.
 *
 * <p>The declared type of the path decides whether the mapping applies. For example, a converter
 * for {@code Long} must not change the operand 500 if the path has the type {@code Money}, because
 * that operand is already a stored value. If the type is unknown, as for the output of a stage, the
 * mapping applies to records and classes. An operand that may be meant either way is refused.
 */
record MappedOperands(OperandCheck check, List<Converter<?, ?>> converters)
    implements OperandConverter {
  /** A field of a time type takes the operands of the first group that contains its type. */
  private static final List<Set<Class<?>>> TIME_GROUPS =
      List.of(
          Set.of(Instant.class, Date.class, OffsetDateTime.class, ZonedDateTime.class),
          Set.of(LocalDate.class),
          Set.of(LocalDateTime.class, LocalDate.class),
          Set.of(Duration.class));

  @Override
  public Value convert(String path, Object operand) {
    if (operand instanceof Value || (operand instanceof String && converterOf(operand).isEmpty())) {
      return ValueConverter.of(operand); // The most common operands need no reflection.
    }
    Set<JavaType> types = path.isEmpty() ? Set.of() : check.mapped().resolve(path).types();
    boolean mayBeMapped = !check.mapped().knowsStoredFields() || path.isEmpty();
    return new Conversion(this, path, mayBeMapped, hasOperators(operand)).convert(types, operand);
  }

  /**
   * Converts the parts of one operand.
   *
   * @param mayBeMapped whether a path without a declared type may contain mapped values
   * @param isCondition whether the operand has operators, so that its keys must not be escaped
   */
  private record Conversion(
      MappedOperands mapping, String path, boolean mayBeMapped, boolean isCondition) {
    Value convert(Set<JavaType> types, @Nullable Object given) {
      Object operand =
          given == null ? null : KotlinOperands.adapt(mapping.paths(), path, types, given);
      if (operand == null || operand instanceof Value || operand instanceof Document) {
        return ValueConverter.ofNullable(operand);
      }
      boolean isUnknown = types.isEmpty() && mayBeMapped;
      boolean isDeclared = mapping.paths().canHold(types, operand);
      if (!isDeclared) {
        if (operand instanceof ZonedDateTime time
            && mapping.paths().canHold(types, Instant.EPOCH)) {
          return convert(types, time.toInstant());
        }
        mapping.requireSameMeaning(path, types, operand);
      }
      if (mapping.converterOf(operand).isPresent() || KotlinValueClasses.isInstance(operand)) {
        if (!ValueConverter.isStorable(operand)) {
          return mapping.toValue(operand);
        }
        return isUnknown && !(operand instanceof Record)
            ? mapping.requireUnambiguous(operand)
            : leaf(isDeclared || (types.isEmpty() && operand instanceof Record), operand);
      }
      if (operand instanceof Optional<?> optional) {
        return convert(types, optional.orElse(null));
      }
      if (operand instanceof Collection<?> items) {
        return convertElements(types, items);
      }
      if (operand instanceof Object[] items) {
        return convertElements(types, Arrays.asList(items));
      }
      if (operand instanceof Map<?, ?> map && (isCondition || !isDeclared)) {
        return convertEntries(types, map);
      }
      if (operand instanceof Record && !isDeclared && !types.isEmpty()) {
        return convertEntries(types, ObjectType.of(operand.getClass()).read(operand));
      }
      return leaf(isUnknown || isDeclared, operand);
    }

    private Value leaf(boolean isMapped, Object operand) {
      return isMapped ? mapping.toValue(operand) : ValueConverter.of(operand);
    }

    private Value convertElements(Set<JavaType> types, Collection<?> items) {
      List<Value> values = new ArrayList<>(items.size());
      items.forEach(item -> values.add(convert(types, item)));
      if (!ValueConverter.hasOrder(items)) {
        values.sort(DocumentOrder.INSTANCE);
      }
      return ValueConverter.of(values);
    }

    /** Converts a map that is a condition, or that gives the fields of an object by name. */
    private Value convertEntries(Set<JavaType> types, Map<?, ?> map) {
      Map<Object, Value> entries = new LinkedHashMap<>();
      map.forEach(
          (key, value) -> {
            String name = String.valueOf(key);
            Set<JavaType> inner =
                name.startsWith("$")
                    ? types
                    : mapping.paths().typesAt(types, MappedClass.split(name));
            entries.put(key, convert(inner, value));
          });
      return ValueConverter.of(entries);
    }
  }

  private DeclaredPaths paths() {
    return check.mapped().paths();
  }

  private Value toValue(Object object) {
    return check.mapped().toValue(object);
  }

  /**
   * Refuses an operand that has the stored form of a field but another meaning, such as an instant
   * for a day, or a constant of another enum. The stored value no longer shows that mistake.
   */
  private void requireSameMeaning(String path, Set<JavaType> types, Object operand) {
    if ((operand instanceof Enum || isTime(operand.getClass()))
        && !types.isEmpty()
        && types.stream().allMatch(type -> hasOtherMeaning(type, operand))) {
      check.refuse(
          new MappedClass.Path(path, types, Optional.empty(), false),
          "the " + operand.getClass().getSimpleName() + " " + operand);
    }
  }

  private boolean hasOtherMeaning(JavaType declared, Object operand) {
    Class<?> type = ObjectReader.boxed(paths().storedType(paths().elementOf(declared)).raw());
    Class<?> element = paths().elementOf(declared).raw();
    type = element == ZonedDateTime.class ? element : type;
    if (operand instanceof Enum) {
      return element.isEnum();
    }
    for (Set<Class<?>> group : TIME_GROUPS) {
      if (group.contains(type)) {
        return !group.contains(operand.getClass());
      }
    }
    return Number.class.isAssignableFrom(type);
  }

  private static boolean isTime(Class<?> type) {
    return TIME_GROUPS.stream().anyMatch(group -> group.contains(type));
  }

  private Value requireUnambiguous(Object operand) {
    Value plain = ValueConverter.of(operand);
    if (wouldChange(operand, plain)) {
      throw new InvalidQueryException(
          "the operand "
              + operand
              + " belongs to no field of the class, so it is unknown whether the converter of "
              + operand.getClass().getName()
              + " applies; pass mapping.toValue(operand), or the unconverted Value");
    }
    return plain;
  }

  private boolean wouldChange(Object operand, Value plain) {
    try {
      return !toValue(operand).equals(plain);
    } catch (InvalidDocumentException _) {
      return false; // The converter rejects the operand, so the operand is a stored value.
    }
  }

  private Optional<Converter<?, ?>> converterOf(Object operand) {
    for (Converter<?, ?> converter : converters) {
      if (converter.type().isInstance(operand)) {
        return Optional.of(converter);
      }
    }
    return Optional.empty();
  }

  private static boolean hasOperators(@Nullable Object operand) {
    if (operand instanceof Map<?, ?> map) {
      return MapKeys.areOperators(map.keySet()) || hasOperators(map.values());
    }
    return operand instanceof Collection<?> items
        && items.stream().anyMatch(MappedOperands::hasOperators);
  }
}
