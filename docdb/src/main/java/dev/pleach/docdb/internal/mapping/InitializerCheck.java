package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.TypedValue;
import java.lang.reflect.Field;
import java.time.Instant;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to fill a missing field from an initializer whose value varies, such as {@code
 * UUID.randomUUID()}. Each read would otherwise show another value for the same document.
 *
 * <p>An initializer varies if two constructions give different values. Two calls of {@code
 * LocalDate.now()} give equal values, so a value also varies if each construction creates a new
 * instance that could be the current time. That test uses fixed years instead of a clock, so that
 * all devices agree. Thread-safe.
 */
final class InitializerCheck {
  private static final int FIRST_YEAR = 2026;
  private static final int LAST_YEAR = 2098;

  /** The length of the Gregorian cycle, after which all dates have the same weekdays. */
  private static final long MILLIS_OF_400_YEARS = 146_097 * 86_400_000L;

  /** A small random number can be equal in two constructions. */
  private static final int COMPARISONS = 16;

  private final List<Converter<?, ?>> converters;
  private final Map<Field, Boolean> varying = new ConcurrentHashMap<>();

  InitializerCheck(List<Converter<?, ?>> converters) {
    this.converters = converters;
  }

  /**
   * Throws an {@link InvalidDocumentException} if the initial value of a field varies. The first
   * document that needs the initializer decides for all documents.
   *
   * @param values the stored fields of an object, which lack the field
   * @param initialValue constructs an object from stored fields, and returns the field's value
   */
  void requireConstant(
      Field field,
      String path,
      Map<String, Value> values,
      Function<Map<String, Value>, @Nullable Object> initialValue) {
    Boolean varies = varying.get(field);
    if (varies == null) {
      try {
        // A date that the constructor computes from a stored date must not look current.
        varies = initializerVaries(inDistantPast(values), initialValue);
      } catch (InvalidDocumentException _) {
        varies = initializerVaries(values, initialValue);
      }
      varying.put(field, varies);
    }
    if (varies) {
      throw new InvalidDocumentException(
          "at '"
              + path
              + field.getName()
              + "': the value is missing, and the field's initializer is no default, because its"
              + " value varies or may be the current time; store a value, use"
              + " Mapping.withDefault, or assign a fixed date from a static final field");
    }
  }

  private boolean initializerVaries(
      Map<String, Value> values, Function<Map<String, Value>, @Nullable Object> initialValue) {
    Object first = initialValue.apply(values);
    for (int i = 0; i < COMPARISONS; i++) {
      if (varies(
          first, initialValue.apply(values), Collections.newSetFromMap(new IdentityHashMap<>()))) {
        return true;
      }
    }
    return false;
  }

  private static Map<String, Value> inDistantPast(Map<String, Value> values) {
    Map<String, Value> moved = new HashMap<>();
    values.forEach((name, value) -> moved.put(name, inDistantPast(value)));
    return moved;
  }

  private static Value inDistantPast(Value value) {
    if (value instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(InitializerCheck::inDistantPast).toList());
    }
    if (value instanceof Value.Int number && number.isInt64() && isTimestamp(number.int64())) {
      return Value.of(number.int64() / 2);
    }
    if (value instanceof Value.Text text && isCurrentDate(text.value())) {
      return Value.of("16" + text.value().substring(2));
    }
    return PathValues.isObject(value)
        ? Value.of(inDistantPast(((Value.MapValue) value).entries()))
        : TypedValue.instant(value)
            .map(at -> TypedValue.date(at.toEpochMilli() - MILLIS_OF_400_YEARS))
            .orElse(value);
  }

  @SuppressWarnings("ReferenceEquality") // An instance that two constructions share is a constant.
  private boolean varies(@Nullable Object one, @Nullable Object other, Set<Object> visited) {
    if (one == other) {
      return false;
    }
    if (one == null || other == null || one.getClass() != other.getClass()) {
      return true;
    }
    if (!visited.add(one)) {
      return false;
    }
    Collection<?> parts = parts(one);
    Collection<?> otherParts = parts(other);
    if (parts == null || otherParts == null) {
      Optional<Value> value = toValue(one);
      return !value.equals(toValue(other))
          || (one instanceof Year year && isCurrent(year.getValue()))
          || value.filter(InitializerCheck::isCurrent).isPresent();
    }
    Iterator<?> others = otherParts.iterator();
    return parts.size() != otherParts.size()
        || parts.stream().anyMatch(part -> varies(part, others.next(), visited));
  }

  /** Returns the content of a container or a mapped object, or null for a single value. */
  private @Nullable Collection<?> parts(Object object) {
    if (converterOf(object).isPresent() || object instanceof Value || object instanceof Document) {
      return null;
    }
    return switch (object) {
      case Optional<?> optional -> Collections.singleton(optional.orElse(null));
      case Collection<?> items -> items;
      case Object[] items -> Arrays.asList(items);
      case Map<?, ?> map -> List.of(map.keySet(), map.values());
      default ->
          !ObjectReader.isScalar(object.getClass()) && ObjectType.isMadeOfFields(object.getClass())
              ? ObjectType.of(object.getClass()).presentValues(object).values()
              : null;
    };
  }

  private Optional<Converter<?, ?>> converterOf(Object object) {
    return converters.stream().filter(one -> one.type().isInstance(object)).findFirst();
  }

  private Optional<Value> toValue(Object object) {
    try {
      return Optional.of(
          ValueConverter.ofObject(
              object,
              part ->
                  converterOf(part)
                      .map(one -> one.write(part))
                      .or(() -> KotlinValueClasses.unwrap(part))
                      .orElse(part)));
    } catch (InvalidDocumentException _) {
      return Optional.empty(); // A value that cannot be stored cannot be compared either.
    }
  }

  /** Returns true if a stored value has a form in which programs keep the current time. */
  private static boolean isCurrent(Value value) {
    if (value instanceof Value.Text text) {
      // A fixed time of day is almost always a whole minute.
      return text.value().matches("\\d\\d:\\d\\d:(?!00(\\.000|[Z+-]|$))\\d\\d.*")
          || isCurrentDate(text.value());
    }
    if (value instanceof Value.Int number) {
      return number.isInt64() && isTimestamp(number.int64());
    }
    return PathValues.isObject(value)
        ? ((Value.MapValue) value).entries().values().stream().anyMatch(InitializerCheck::isCurrent)
        : TypedValue.instant(value).filter(InitializerCheck::isCurrent).isPresent();
  }

  private static boolean isCurrentDate(String text) {
    return text.matches("\\d\\d\\d\\d-\\d\\d.*")
        && isCurrent(Integer.parseInt(text.substring(0, 4)));
  }

  /** Recognizes seconds or milliseconds since 1970, but not a limit such as 2 GB or 2^31 - 1. */
  private static boolean isTimestamp(long number) {
    boolean isRound = number % 1_000_000 == 0 || (number + 1) % (1 << 20) <= 1;
    return number > 0
        && !isRound
        && (isCurrent(Instant.ofEpochMilli(number))
            || (number <= Integer.MAX_VALUE && isCurrent(Instant.ofEpochMilli(number * 1000))));
  }

  private static boolean isCurrent(Instant time) {
    return isCurrent(time.atOffset(ZoneOffset.UTC).getYear());
  }

  private static boolean isCurrent(int year) {
    return year >= FIRST_YEAR && year <= LAST_YEAR;
  }
}
