package dev.pleach.docdb.internal.mapping;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates an empty, modifiable collection or map for a declared type. */
final class Containers {
  private static final List<Supplier<Object>> COLLECTIONS =
      List.of(
          ArrayList::new,
          LinkedHashSet::new,
          TreeSet::new,
          LinkedList::new,
          ArrayDeque::new,
          CopyOnWriteArrayList::new);
  private static final List<Supplier<Object>> MAPS =
      List.of(LinkedHashMap::new, TreeMap::new, ConcurrentHashMap::new);

  private Containers() {}

  /** Returns null if the type is not supported. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // The enum class is known only at run time.
  static @Nullable Collection<@Nullable Object> newCollection(JavaType type) {
    Class element = type.argument(0).raw();
    if (type.raw() == EnumSet.class && element.isEnum()) {
      return EnumSet.noneOf(element);
    }
    return (Collection) firstInstance(COLLECTIONS, type.raw());
  }

  /** Returns null if the type is not supported. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // The enum class is known only at run time.
  static @Nullable Map<Object, @Nullable Object> newMap(JavaType type) {
    Class key = type.argument(0).raw();
    if (type.raw() == EnumMap.class && key.isEnum()) {
      return new EnumMap(key);
    }
    return (Map) firstInstance(MAPS, type.raw());
  }

  private static @Nullable Object firstInstance(List<Supplier<Object>> factories, Class<?> type) {
    for (Supplier<Object> factory : factories) {
      Object container = factory.get();
      if (type.isInstance(container)) {
        return container;
      }
    }
    return null;
  }
}
