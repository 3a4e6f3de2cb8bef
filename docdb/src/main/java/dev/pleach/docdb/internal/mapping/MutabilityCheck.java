package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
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
    return switch (object) {
      case null -> false;
      case String _, Integer _, Long _, Double _, Boolean _, Value _, Document _ -> false;
      case Enum<?> constant ->
          reader.fallbacks().constantOf(constant.getDeclaringClass()).equals(Optional.of(constant));
      case ZonedDateTime time -> time.getZone().equals(ZoneOffset.UTC);
      case Optional<?> optional -> needsSnapshot(optional.orElse(null));
      case Collection<?> items ->
          !isUnmodifiable(items) || items.stream().anyMatch(this::needsSnapshot);
      case Map<?, ?> map ->
          !isUnmodifiable(map) || map.values().stream().anyMatch(this::needsSnapshot);
      case Date _, byte[] _ -> true;
      default -> !ObjectReader.isScalar(object.getClass()) && !isImmutableObject(object);
    };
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
