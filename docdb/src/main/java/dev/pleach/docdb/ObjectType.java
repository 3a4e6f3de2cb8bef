package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.lang.ref.SoftReference;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record or plain class of a program as the fields of a map. A record is made by its canonical
 * constructor; an object of another class by that without parameters, and its fields, private ones
 * too, are set afterwards: those that the map lacks keep what the constructor gave them. Fields
 * that are static or transient are left out. Immutable; for any number of threads.
 */
final class ObjectType {
  /** Keeps no class loader alive for good. Android 13 has no {@code ClassValue}. */
  private static final Map<Class<?>, SoftReference<ObjectType>> KNOWN =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Class<?> type;
  private final Map<String, Field> fields;
  private final Constructor<?> constructor;

  /** Returns the name of the object's class, for messages. */
  static String name(Object object) {
    return object.getClass().getName();
  }

  private ObjectType(Class<?> type) {
    this.type = type;
    Map<String, Field> declared = new LinkedHashMap<>();
    fields(type).forEach(field -> declared.putIfAbsent(field.getName(), field));
    List<Field> parameters = isRecord(type) ? RecordFields.inOrder(type, declared) : List.of();
    this.fields = new LinkedHashMap<>();
    parameters.forEach(field -> fields.put(field.getName(), field));
    fields.putAll(declared);
    this.constructor = constructor(type, parameters);
    try {
      fields.values().forEach(field -> field.setAccessible(true));
      constructor.setAccessible(true);
    } catch (RuntimeException e) { // InaccessibleObjectException, which Android lacks
      throw new InvalidDocumentException(
          type.getName()
              + " cannot be looked into; write \"opens "
              + type.getPackageName()
              + " to dev.pleach.docdb;\" in the module-info of its module");
    }
  }

  /**
   * Returns how objects of a class are made of fields.
   *
   * @throws InvalidDocumentException if they cannot be
   */
  static ObjectType of(Class<?> type) {
    if (!isMadeOfFields(type)) {
      throw new InvalidDocumentException(
          type.getName()
              + " is neither a record nor a class of yours with a constructor without parameters");
    }
    SoftReference<ObjectType> kept = KNOWN.get(type);
    ObjectType known = kept == null ? null : kept.get();
    if (known == null) {
      known = new ObjectType(type);
      KNOWN.put(type, new SoftReference<>(known));
    }
    return known;
  }

  /** Android's build makes a plain class of a record, and puts a class of its own for this one. */
  private static boolean isRecord(Class<?> type) {
    return type.getSuperclass() == Record.class;
  }

  /** True for records and for classes outside the JDK that can be made without parameters. */
  static boolean isMadeOfFields(Class<?> type) {
    boolean isOfJdk = type.getClassLoader() == null || type.getName().startsWith("java.");
    boolean isPlain =
        !type.isSynthetic()
            && !type.isAnonymousClass()
            && !type.isInterface()
            && !type.isEnum()
            && !type.isArray()
            && !Modifier.isAbstract(type.getModifiers())
            && Arrays.stream(type.getDeclaredConstructors())
                .anyMatch(constructor -> constructor.getParameterCount() == 0);
    return isRecord(type) || (isPlain && !isOfJdk);
  }

  private static Stream<Field> fields(Class<?> type) {
    Class<?> parent = type.getSuperclass();
    Stream<Field> own =
        Arrays.stream(type.getDeclaredFields())
            .filter(field -> !field.isSynthetic())
            .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
    return parent == null || parent == Object.class || parent == Record.class
        ? own
        : Stream.concat(own, fields(parent));
  }

  private static Constructor<?> constructor(Class<?> type, List<Field> parameters) {
    try {
      return type.getDeclaredConstructor(
          parameters.stream().map(Field::getType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("a constructor that was there before", e);
    }
  }

  /** Returns the names of the fields that are sets. */
  Set<String> sets() {
    return fields.values().stream()
        .filter(field -> Set.class.isAssignableFrom(field.getType()))
        .map(Field::getName)
        .collect(Collectors.toSet());
  }

  boolean hasField(String name) {
    return fields.containsKey(name);
  }

  /** Returns what an object has in its fields; those that are null or empty are left out. */
  Map<String, Object> read(Object object) {
    Map<String, Object> values = new LinkedHashMap<>();
    fields.forEach(
        (name, field) -> {
          Object value = get(field, object);
          if (value != null && !value.equals(Optional.empty())) {
            values.put(name, value);
          }
        });
    return values;
  }

  private static @Nullable Object get(Field field, Object object) {
    try {
      return field.get(object);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("a field that was made accessible", e);
    }
  }

  /**
   * Makes an object.
   *
   * @param path where the map stands, for messages; empty for a document
   */
  Object make(Map<String, Value> values, String path) {
    if (isRecord(type)) {
      List<@Nullable Object> arguments = new ArrayList<>();
      fields.forEach((name, field) -> arguments.add(value(field, values, path)));
      return make(arguments.toArray());
    }
    Object object = make();
    fields.forEach(
        (name, field) -> {
          if (values.getOrDefault(name, Value.NULL).kind() != Value.Kind.NULL) {
            set(field, object, value(field, values, path));
          }
        });
    return object;
  }

  private static @Nullable Object value(Field field, Map<String, Value> values, String path) {
    Type wanted = field.getGenericType();
    Value value = values.getOrDefault(field.getName(), Value.NULL);
    return ObjectReader.read(wanted, value, path + field.getName());
  }

  private static void set(Field field, Object object, @Nullable Object value) {
    try {
      field.set(object, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("a field that was made accessible", e);
    }
  }

  private Object make(@Nullable Object... arguments) {
    try {
      return constructor.newInstance(arguments);
    } catch (InvocationTargetException e) {
      throw new InvalidDocumentException(
          "the constructor of "
              + type.getName()
              + " refuses "
              + Arrays.toString(arguments)
              + ": "
              + e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("a constructor that was made accessible", e);
    }
  }
}
