package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides which objects need an {@link ObjectSnapshot}. A deeply immutable object needs none. */
public record MutabilityCheck(ObjectReader reader) {
  /**
   * Returns true if an update cannot rely on an object to show what was read. The program may
   * change a part of the object in place, or the object may contain a fallback.
   */
  public boolean needsSnapshot(@Nullable Object object) {
    if (object == null || object instanceof Value || isImmutableScalar(object.getClass())) {
      return false;
    }
    if (object instanceof Collection<?> items) {
      return !isUnmodifiable(items) || items.stream().anyMatch(this::needsSnapshot);
    }
    if (object instanceof Map<?, ?> map) {
      return !isUnmodifiable(map) || map.values().stream().anyMatch(this::needsSnapshot);
    }
    if (object instanceof Optional<?> optional) {
      return needsSnapshot(optional.orElse(null));
    }
    if (object instanceof Enum<?> constant) {
      return reader
          .fallbacks()
          .constantOf(constant.getDeclaringClass())
          .equals(Optional.of(constant));
    }
    return object instanceof ZonedDateTime time
        ? time.getZone().equals(ZoneOffset.UTC)
        : !isImmutableObject(object);
  }

  static boolean isImmutableScalar(Class<?> type) {
    return ObjectReader.isScalar(type)
        && type != Object.class
        && type != Date.class
        && type != byte[].class;
  }

  /** Recognizes the results of {@code List.copyOf} and its siblings, which are no views. */
  private static boolean isUnmodifiable(Object container) {
    return container.getClass().getName().startsWith("java.util.ImmutableCollections$");
  }

  private boolean isImmutableObject(Object object) {
    for (Converter<?, ?> converter : reader.converters()) {
      if (converter.type().isInstance(object)) {
        // The fields of an application's type may be inaccessible, or may form a cycle.
        return StandardConverters.ALL.contains(converter);
      }
    }
    return ObjectType.isMadeOfFields(object.getClass())
        && !ObjectType.of(object.getClass()).hasMutableField(object, this::needsSnapshot);
  }
}
