package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares an object with the object that is read from its document. The comparison does not call
 * the {@code equals} methods of application classes, which may be missing or compare only ids.
 *
 * <p>These differences are accepted: the default value of a null field, the precision of a time,
 * another class with the same stored value, and the result of an application's converter.
 */
public final class RoundTripCheck {
  private final List<Converter<?, ?>> converters;
  private final Function<Object, Value> toValue;

  public RoundTripCheck(List<Converter<?, ?>> converters, Function<Object, Value> toValue) {
    this.converters = converters;
    this.toValue = toValue;
  }

  /** Throws an {@link InvalidDocumentException} that names the first difference and its remedy. */
  public void requireSame(Object written, Object read) {
    compareFields(written, read, "");
  }

  private void compare(@Nullable Object written, @Nullable Object read, String path) {
    if (written == null || written.equals(Optional.empty()) || written.equals(Value.NULL)) {
      return;
    }
    if (read == null) {
      throw changedValue(written, "null", path);
    }
    for (Converter<?, ?> converter : converters) {
      if (converter.type().isInstance(written) && converter.type().isInstance(read)) {
        if (StandardConverters.ALL.contains(converter) && !written.equals(read)) {
          throw changedValue(written, read, path);
        }
        return;
      }
    }
    if (KotlinType.of(written.getClass()) == KotlinType.DURATION && read instanceof Number) {
      throw failure(path, written + " would be read as " + read + "; declare the type Duration");
    }
    if (written instanceof Optional<?> one && read instanceof Optional<?> other) {
      compare(one.orElse(null), other.orElse(null), path);
    } else if (written instanceof Collection<?> one && read instanceof Collection<?> other) {
      compareCollections(one, other, path);
    } else if (written instanceof Map<?, ?> one && read instanceof Map<?, ?> other) {
      compareMaps(one, other, path);
    } else if (written instanceof Object[] one && read instanceof Object[] other) {
      compareCollections(Arrays.asList(one), Arrays.asList(other), path);
    } else if (isScalar(written) || !read.getClass().isInstance(written)) {
      compareStoredValues(written, read, path);
    } else {
      compareFields(written, read, path);
    }
  }

  private static boolean isScalar(Object object) {
    return object instanceof Value
        || object instanceof Date
        || ObjectReader.isScalar(object.getClass())
        || object instanceof Enum
        || !ObjectType.isMadeOfFields(object.getClass());
  }

  private void compareStoredValues(Object written, Object read, String path) {
    // An upcast may change a Document or a Value.
    if (!(read instanceof Document || read instanceof Value)
        && !Objects.deepEquals(written, read)
        && !isPreserved(toValue.apply(written), toValue.apply(read))) {
      throw changedValue(written, read, path);
    }
  }

  private void compareFields(Object written, Object read, String path) {
    ObjectType readType = ObjectType.of(read.getClass());
    Map<String, Object> fields = ObjectType.of(written.getClass()).presentValues(written);
    if (!fields.keySet().stream().allMatch(readType::hasField)) {
      throw failure(
          path,
          "an object of "
              + written.getClass().getName()
              + " would be read as "
              + read.getClass().getName()
              + ", which has fewer fields; register the subclass with Mapping.withSubtype");
    }
    Map<String, Object> readFields = readType.presentValues(read);
    String prefix = path.isEmpty() ? "" : path + ".";
    fields.forEach((name, value) -> compare(value, readFields.get(name), prefix + name));
  }

  private void compareCollections(Collection<?> written, Collection<?> read, String path) {

    if (written instanceof SortedSet<?> one && read instanceof SortedSet<?> other) {
      requireSameOrder(one.comparator(), other.comparator(), path);
    }
    if (written.size() != read.size()) {
      throw changedValue(written.size() + " elements", read.size(), path);
    }
    // A constructor may copy a set into another order.
    boolean isOrderKept = !(read instanceof Set) || read instanceof LinkedHashSet;
    Iterator<?> actual = (isOrderKept ? read : sortedByValue(read)).iterator();
    int index = 0;
    for (Object item :
        isOrderKept && ValueConverter.hasOrder(written) ? written : sortedByValue(written)) {
      try {
        compare(item, actual.next(), path + "." + index++);
      } catch (InvalidDocumentException e) {
        // Default values can change the position of an element in a sorted set.
        if (!(read instanceof Set) || read.stream().noneMatch(other -> matches(item, other))) {
          throw e;
        }
      }
    }
  }

  private boolean matches(@Nullable Object written, @Nullable Object read) {
    try {
      compare(written, read, "");
      return true;
    } catch (InvalidDocumentException _) {
      return false;
    }
  }

  private Collection<?> sortedByValue(Collection<?> items) {
    List<?> list = new ArrayList<>(items);
    List<Value> values = ((Value.ListValue) toValue.apply(list)).values();
    return IntStream.range(0, list.size())
        .boxed()
        .sorted(Comparator.comparing(values::get, DocumentOrder.INSTANCE))
        .map(list::get)
        .toList();
  }

  private void compareMaps(Map<?, ?> written, Map<?, ?> read, String path) {
    if (written instanceof SortedMap<?, ?> one && read instanceof SortedMap<?, ?> other) {
      requireSameOrder(one.comparator(), other.comparator(), path);
    }
    Map<String, Object> readKeys = new HashMap<>();
    read.keySet().forEach(key -> readKeys.put(MapKeys.toFieldName(key, toValue), key));
    for (Map.Entry<?, ?> entry : written.entrySet()) {
      String name = MapKeys.toFieldName(entry.getKey(), toValue);
      Object key = readKeys.get(name);
      if (key instanceof String && !(toValue.apply(entry.getKey()) instanceof Value.Text)) {
        throw failure(
            path,
            "the key "
                + name
                + " would be read as a string; use string keys, or declare the type of the keys");
      }
      compare(entry.getKey(), key, path + "." + name);
      compare(entry.getValue(), read.get(key), path + "." + name);
    }
  }

  private static void requireSameOrder(
      @Nullable Object written, @Nullable Object read, String path) {
    if (written != null && read == null && !written.equals(Comparator.naturalOrder())) {
      throw failure(
          path, "a comparator cannot be stored; use the natural order, or declare a Set or a Map");
    }
  }

  private static InvalidDocumentException changedValue(Object written, Object read, String path) {
    return failure(
        path,
        written
            + " would be read as "
            + read
            + "; check that the constructor keeps the value, or register a converter in a Mapping");
  }

  private static InvalidDocumentException failure(String path, String message) {
    return new InvalidDocumentException(path.isEmpty() ? message : "at '" + path + "': " + message);
  }

  /**
   * Returns true if a written value is unchanged when it is read back. An upcast may add default
   * values at any depth.
   */
  public static boolean isPreserved(Value written, Value read) {
    if (PathValues.isObject(written) && PathValues.isObject(read)) {
      Map<String, Value> all = ((Value.MapValue) read).entries();
      return ((Value.MapValue) written)
          .entries().entrySet().stream()
              .allMatch(
                  one -> isPreserved(one.getValue(), all.getOrDefault(one.getKey(), Value.NULL)));
    }
    if (written instanceof Value.ListValue one && read instanceof Value.ListValue other) {
      return one.values().size() == other.values().size()
          && IntStream.range(0, one.values().size())
              .allMatch(i -> isPreserved(one.values().get(i), other.values().get(i)));
    }
    return written.equals(read);
  }
}
