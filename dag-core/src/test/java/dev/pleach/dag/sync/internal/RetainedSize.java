package dev.pleach.dag.sync.internal;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Estimates the memory that an object retains, excluding the replica that it reads. The estimate is
 * the size of all arrays plus a fixed size for each object, field and collection entry.
 */
final class RetainedSize {
  private static final int OBJECT_BYTES = 16;
  private static final int SLOT_BYTES = 8;
  private static final int ENTRY_BYTES = 48;

  private final Map<Object, Boolean> seen = new IdentityHashMap<>();
  private final Deque<Object> pending = new ArrayDeque<>();
  private long bytes;

  private RetainedSize() {}

  static long bytes(Object root) {
    RetainedSize retained = new RetainedSize();
    retained.visit(root);
    while (!retained.pending.isEmpty()) {
      retained.measure(retained.pending.removeLast());
    }
    return retained.bytes;
  }

  private void visit(Object object) {
    boolean isOutside =
        object == null
            || object instanceof ReplicaView
            || object instanceof ScopeView
            || object instanceof DocumentView
            || object instanceof Class
            || object instanceof Enum;
    if (!isOutside && seen.put(object, true) == null) {
      pending.addLast(object);
    }
  }

  private void measure(Object object) {
    bytes += OBJECT_BYTES;
    if (object.getClass().isArray()) {
      array(object);
    } else if (object instanceof Map<?, ?> map) {
      bytes += (long) ENTRY_BYTES * map.size();
      map.forEach(
          (key, value) -> {
            visit(key);
            visit(value);
          });
    } else if (object instanceof Collection<?> contents) {
      bytes +=
          (long) (contents instanceof List || contents instanceof Deque ? 8 : 40) * contents.size();
      contents.forEach(this::visit);
    } else if (object instanceof Optional<?> contents) {
      contents.ifPresent(this::visit);
    } else if (object.getClass().getName().startsWith("dev.pleach.")) {
      fields(object);
    } else {
      bytes += SLOT_BYTES;
    }
  }

  private void array(Object array) {
    int length = Array.getLength(array);
    Class<?> kind = array.getClass().getComponentType();
    bytes += (long) length * (kind == byte.class ? 1 : kind == int.class ? 4 : 8);
    for (int i = 0; i < length && !kind.isPrimitive(); i++) {
      visit(Array.get(array, i));
    }
  }

  private void fields(Object object) {
    for (Class<?> type = object.getClass(); type != Object.class; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          bytes += SLOT_BYTES;
          field(object, field);
        }
      }
    }
  }

  private void field(Object object, Field field) {
    if (field.getType().isPrimitive()) {
      return;
    }
    try {
      field.setAccessible(true);
      visit(field.get(object));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
