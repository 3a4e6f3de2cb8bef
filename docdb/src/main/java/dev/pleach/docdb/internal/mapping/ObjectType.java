package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import java.lang.ref.SoftReference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record or plain class of a program as the fields of a map. An object is made by its {@link
 * ObjectConstructor}; fields that this does not take, private ones too, are set afterwards, and
 * those that the map lacks keep what the constructor gave them. Fields that are static or transient
 * are left out, and those of Kotlin's delegates. Immutable; for any number of threads.
 */
public final class ObjectType {
  /** Keeps no class loader alive for good. Android 13 has no {@code ClassValue}. */
  private static final Map<Class<?>, SoftReference<ObjectType>> KNOWN =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Class<?> type;
  private final Map<String, Field> fields;
  private final ObjectConstructor constructor;

  /** Returns the name of the object's class, for messages. */
  static String name(Object object) {
    return object.getClass().getName();
  }

  private ObjectType(Class<?> type) {
    this.type = type;
    Map<String, Field> declared = declared(type);
    this.constructor =
        isRecord(type)
            ? ObjectConstructor.ofRecord(type, declared)
            : ObjectConstructor.ofClass(type, declared).orElseThrow();
    this.fields = new LinkedHashMap<>();
    constructor.parameters().forEach(field -> fields.put(field.getName(), field));
    fields.putAll(declared);
    try {
      fields.values().forEach(field -> field.setAccessible(true));
      constructor.open();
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
  public static ObjectType of(Class<?> type) {
    if (!isMadeOfFields(type)) {
      throw new InvalidDocumentException(
          type.getName()
              + " is neither a record nor a class of yours with a constructor that takes nothing,"
              + " or its fields: in their order, or by their names if it is compiled with"
              + " -parameters, in Kotlin -java-parameters");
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

  /** True for records, and for classes outside the JDK that have an {@link ObjectConstructor}. */
  static boolean isMadeOfFields(Class<?> type) {
    if (isRecord(type) || KNOWN.containsKey(type)) {
      return true;
    }
    boolean isOfJdk = type.getClassLoader() == null || type.getName().startsWith("java.");
    return !isOfJdk
        && !type.isSynthetic()
        && !type.isAnonymousClass()
        && !type.isInterface()
        && !type.isEnum()
        && !type.isArray()
        && !Modifier.isAbstract(type.getModifiers())
        && ObjectConstructor.ofClass(type, declared(type)).isPresent();
  }

  private static Map<String, Field> declared(Class<?> type) {
    Map<String, Field> declared = new LinkedHashMap<>();
    fields(type).forEach(field -> declared.putIfAbsent(field.getName(), field));
    return declared;
  }

  private static Stream<Field> fields(Class<?> type) {
    Class<?> parent = type.getSuperclass();
    Stream<Field> own =
        Arrays.stream(type.getDeclaredFields())
            .filter(field -> !field.isSynthetic() && !field.getName().endsWith("$delegate"))
            .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
    return parent == null || parent == Object.class || parent == Record.class
        ? own
        : Stream.concat(own, fields(parent));
  }

  /** Returns the names of the fields that are sets. */
  public Set<String> sets() {
    return fields.values().stream()
        .filter(field -> Set.class.isAssignableFrom(field.getType()))
        .map(Field::getName)
        .collect(Collectors.toSet());
  }

  public boolean hasField(String name) {
    return fields.containsKey(name);
  }

  /**
   * Returns what an object has in its fields. Those that are null or empty are left out, unless
   * they would then be read as a default value.
   */
  Map<String, Object> read(Object object) {
    Map<String, Object> values = new LinkedHashMap<>();
    fields.forEach(
        (name, field) -> {
          Object value = get(field, object);
          if (value != null && !value.equals(Optional.empty())) {
            values.put(name, value);
          }
        });
    if (constructor.withDefaults().isPresent() && values.size() < fields.size()) {
      withDefaults(object).forEach(field -> values.put(field.getName(), Value.NULL));
    }
    return values;
  }

  /** Returns the fields that are null and have another default; only a call tells which. */
  private List<Field> withDefaults(Object object) {
    List<Field> parameters = constructor.parameters();
    List<@Nullable Object> arguments = new ArrayList<>();
    BitSet missing = new BitSet();
    for (Field field : parameters) {
      Object value = get(field, object);
      missing.set(arguments.size(), value == null);
      arguments.add(value);
    }
    Stream<Field> nulls = missing.stream().mapToObj(parameters::get);
    try {
      Object other = constructor.make(arguments, missing);
      return nulls.filter(field -> get(field, other) != null).toList();
    } catch (InvalidDocumentException refused) {
      return nulls.toList();
    }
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
  public Object make(ObjectReader reader, Map<String, Value> values, String path) {
    List<@Nullable Object> arguments = new ArrayList<>();
    BitSet missing = new BitSet();
    for (Field field : constructor.parameters()) {
      missing.set(arguments.size(), !values.containsKey(field.getName()));
      arguments.add(value(reader, field, values, path));
    }
    Object object = constructor.make(arguments, missing);
    if (constructor.isGuessed()) {
      requireTaken(object, arguments, missing);
    }
    fields.values().stream()
        .skip(arguments.size())
        .filter(field -> !values.getOrDefault(field.getName(), Value.NULL).equals(Value.NULL))
        .forEach(field -> set(field, object, value(reader, field, values, path)));
    return object;
  }

  /** A wrong guess of the parameters' order would swap two values unnoticed. */
  private void requireTaken(Object object, List<@Nullable Object> arguments, BitSet missing) {
    for (int i = 0; i < arguments.size(); i++) {
      Field field = constructor.parameters().get(i);
      if (!missing.get(i) && !Objects.deepEquals(get(field, object), arguments.get(i))) {
        throw new InvalidDocumentException(
            "parameter "
                + (i + 1)
                + " of the constructor of "
                + type.getName()
                + " is not its field '"
                + field.getName()
                + "'; compile it with the names of parameters: -parameters, in Kotlin"
                + " -java-parameters");
      }
    }
  }

  private static @Nullable Object value(
      ObjectReader reader, Field field, Map<String, Value> values, String path) {
    Value value = values.getOrDefault(field.getName(), Value.NULL);
    return reader.read(field.getGenericType(), value, path + field.getName());
  }

  private static void set(Field field, Object object, @Nullable Object value) {
    try {
      field.set(object, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("a field that was made accessible", e);
    }
  }
}
