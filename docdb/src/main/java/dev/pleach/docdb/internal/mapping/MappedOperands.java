package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts an operand to the value that a mapping stores for the same object at the operand's path.
 *
 * <p>The declared type of the path decides whether the mapping applies. For example, a converter
 * for {@code Long} must not change the operand 500 if the path has the type {@code Money}, because
 * that operand is already a stored value.
 *
 * @param typesAt returns the declared types of the stored value at a path
 * @param toValue converts an object with the mapping
 * @param hasOtherFields whether the mapping also applies at paths that the class does not declare,
 *     because a stage or an upcast may have moved a value there
 */
public record MappedOperands(
    DeclaredPaths paths,
    Function<List<String>, Set<JavaType>> typesAt,
    List<Converter<?, ?>> converters,
    Function<Object, Value> toValue,
    boolean hasOtherFields)
    implements OperandConverter {

  @Override
  public OperandConverter forPipeline() {
    // A group stage can put a value of any field into _id.
    return new MappedOperands(
        paths,
        path -> path.get(0).equals(Document.ID) ? Set.of() : typesAt.apply(path),
        converters,
        toValue,
        true);
  }

  @Override
  public Value convert(String path, Object operand) {
    if (isJsonScalar(operand) && !hasConverter(operand)) {
      return ValueConverter.of(operand);
    }
    return path.isEmpty() && !hasOtherFields
        ? forPipeline().convert(path, operand)
        : convert(path.isEmpty() ? Set.of() : typesAt.apply(split(path)), operand);
  }

  private Value convert(Set<JavaType> types, @Nullable Object operand) {
    if (operand == null || operand instanceof Value || operand instanceof Document) {
      return ValueConverter.ofNullable(operand);
    }
    boolean isMapped =
        types.isEmpty() ? hasOtherFields && !isJsonScalar(operand) : paths.canHold(types, operand);
    if (hasConverter(operand) || KotlinValueClasses.isInstance(operand)) {
      return isMapped || !ValueConverter.isStorable(operand)
          ? toValue.apply(operand)
          : ValueConverter.of(operand);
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
    if (operand instanceof Map<?, ?> map && (!isMapped || MapKeys.areOperators(map.keySet()))) {
      return convertEntries(types, map);
    }
    if (operand instanceof Record && !isMapped && !types.isEmpty()) {
      return convertEntries(types, ObjectType.of(operand.getClass()).read(operand));
    }
    return isMapped ? toValue.apply(operand) : ValueConverter.of(operand);
  }

  private Value convertElements(Set<JavaType> types, Collection<?> items) {
    List<Value> values = new ArrayList<>(items.size());
    items.forEach(item -> values.add(convert(types, item)));
    if (!ValueConverter.hasOrder(items)) {
      values.sort(DocumentOrder.INSTANCE);
    }
    return ValueConverter.of(values);
  }

  /** Converts a map that is a condition, or that gives the fields of an object by their names. */
  private Value convertEntries(Set<JavaType> types, Map<?, ?> map) {
    Map<Object, Value> entries = new LinkedHashMap<>();
    map.forEach(
        (key, value) -> {
          String name = String.valueOf(key);
          entries.put(
              key,
              convert(name.startsWith("$") ? types : paths.typesAt(types, split(name)), value));
        });
    return ValueConverter.of(entries);
  }

  private boolean hasConverter(Object operand) {
    for (Converter<?, ?> converter : converters) {
      if (converter.type().isInstance(operand)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isJsonScalar(Object operand) {
    return operand instanceof String
        || operand instanceof Boolean
        || operand instanceof Integer
        || operand instanceof Long
        || operand instanceof Double;
  }

  private static List<String> split(String path) {
    return List.of(path.split("\\.", -1));
  }
}
