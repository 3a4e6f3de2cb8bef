package dev.pleach.docdb.internal.mapping;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import java.lang.ref.SoftReference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps a record or a plain application class to and from the fields of a map.
 *
 * <p>An object is created by its {@link ObjectConstructor}. Fields that the constructor does not
 * take, including private fields, are set afterwards. A field that is missing from the map retains
 * the value that the constructor assigned, if that value is {@linkplain InitializerCheck constant}.
 * Static fields, transient fields and the fields of Kotlin delegates are ignored.
 *
 * <p>Immutable and thread-safe.
 */
public final class ObjectType {
  /**
   * The cached types. Weak keys and soft values ensure that the cache does not retain a class
   * loader permanently. {@code ClassValue} is not available on Android 13.
   */
  private static final Map<Class<?>, SoftReference<ObjectType>> CACHE =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Class<?> type;
  private final Map<String, Field> fields;
  private final ObjectConstructor constructor;

  /** The types of the fields, unless the class has type arguments. */
  private final Map<Field, JavaType> fieldTypes = new IdentityHashMap<>();

  /** The fields whose types allow a mutable value or a fallback. */
  private final List<Field> possiblyMutable = new ArrayList<>();

  private final boolean hasOnlyFinalFields;

  /** The declared types of the primitive fields that contain a {@link KotlinType}. */
  private final Map<String, JavaType> unboxedTypes = new LinkedHashMap<>();

  /** Returns the name of the object's class, for messages. */
  static String name(Object object) {
    return object.getClass().getName();
  }

  private ObjectType(Class<?> type) {
    this.type = type;
    Map<String, Field> declared = fieldsByName(type);
    this.constructor =
        isRecord(type)
            ? ObjectConstructor.ofRecord(type, declared)
            : ObjectConstructor.ofClass(type, declared).orElseThrow();
    this.fields = new LinkedHashMap<>();
    constructor.parameters().forEach(field -> fields.put(field.getName(), field));
    fields.putAll(declared);
    IgnoredFields.requireNone(type, fields.values());
    for (Field field : fields.values()) {
      if (KotlinType.declaredClassOf(field).isPresent()) {
        unboxedTypes.put(field.getName(), JavaType.of(type).sourceType(field));
      }
      fieldTypes.put(field, JavaType.of(type).fieldType(field));
      if (!MutabilityCheck.isImmutableScalar(field.getType())) {
        possiblyMutable.add(field);
      }
    }
    this.hasOnlyFinalFields =
        fields.values().stream().allMatch(field -> Modifier.isFinal(field.getModifiers()));
    try {
      fields.values().forEach(field -> field.setAccessible(true));
      constructor.makeAccessible();
    } catch (RuntimeException _) { // InaccessibleObjectException does not exist on Android.
      throw new InvalidDocumentException(
          type.getName()
              + " is not open to reflection; write \"opens "
              + type.getName().replaceFirst("[.]?[^.]*$", "")
              + " to dev.pleach.docdb;\" in the module-info of its module");
    }
  }

  /**
   * Returns the field mapping of a class.
   *
   * @throws InvalidDocumentException if objects of the class cannot be created from fields
   */
  public static ObjectType of(Class<?> type) {
    if (!isMadeOfFields(type)) {
      throw new InvalidDocumentException(
          type.getName()
              + " is neither a record nor an application class with a suitable constructor; the"
              + " constructor must take no parameters, or take the fields: in declaration"
              + " order, or by name if the class is compiled with -parameters, in Kotlin"
              + " -java-parameters");
    }
    SoftReference<ObjectType> reference = CACHE.get(type);
    ObjectType objectType = reference == null ? null : reference.get();
    if (objectType == null) {
      objectType = new ObjectType(type);
      CACHE.put(type, new SoftReference<>(objectType));
    }
    return objectType;
  }

  /**
   * Returns true if a class is a record. The check uses the superclass, because the Android build
   * turns a record into a plain class and substitutes its own class for {@code Record}.
   */
  private static boolean isRecord(Class<?> type) {
    return type.getSuperclass() == Record.class;
  }

  /**
   * Returns true for records, and for classes outside the JDK that have an {@link
   * ObjectConstructor}.
   */
  public static boolean isMadeOfFields(Class<?> type) {
    if (isRecord(type) || CACHE.containsKey(type)) {
      return true;
    }
    return !isOfJdk(type)
        && KotlinType.of(type) == null
        && !type.isSynthetic()
        && !type.isAnonymousClass()
        && !type.isInterface()
        && !type.isEnum()
        && !type.isArray()
        && !Modifier.isAbstract(type.getModifiers())
        && ObjectConstructor.ofClass(type, fieldsByName(type)).isPresent();
  }

  static boolean isOfJdk(Class<?> type) {
    // Desugaring for Android moves classes of the JDK to the package j$.
    return type.getClassLoader() == null || type.getName().matches("(java|j[$])[.].*");
  }

  private static Map<String, Field> fieldsByName(Class<?> type) {
    Map<String, Field> declared = new LinkedHashMap<>();
    fields(type).forEach(field -> declared.putIfAbsent(field.getName(), field));
    return declared;
  }

  /** Returns the stored fields of a class and its superclasses. */
  public static Stream<Field> fields(Class<?> type) {
    Class<?> parent = type.getSuperclass();
    Stream<Field> ownFields =
        Arrays.stream(type.getDeclaredFields())
            .filter(field -> !field.isSynthetic() && !field.getName().endsWith("$delegate"))
            .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
    return parent == null || parent == Object.class || parent == Record.class
        ? ownFields
        : Stream.concat(ownFields, fields(parent));
  }

  public boolean hasField(String name) {
    return fields.containsKey(name);
  }

  /**
   * Returns the field values of an object. Fields that are null or an empty {@link Optional} are
   * omitted, unless an omitted field would be read back as a default value.
   */
  public Map<String, Object> read(Object object) {
    Map<String, Object> values = presentValues(object);
    unboxedTypes.forEach(
        (name, declared) ->
            values.computeIfPresent(
                name,
                (_, bits) -> Objects.requireNonNull(declared.unboxedKotlinType()).toValue(bits)));
    boolean mayHaveDefaults =
        constructor.withDefaults().isPresent() || constructor.parameters().size() < fields.size();
    if (mayHaveDefaults && values.size() < fields.size()) {
      absentFieldsWithDefaults(object).forEach(field -> values.put(field.getName(), Value.NULL));
    }
    return values;
  }

  /** Returns the field values that are neither null nor an empty {@link Optional}. */
  Map<String, Object> presentValues(Object object) {
    Map<String, Object> values = new LinkedHashMap<>();
    fields.forEach(
        (name, field) -> {
          Object value = get(field, object);
          if (value != null && !isAbsent(value)) {
            values.put(name, value);
          }
        });
    return values;
  }

  /** Returns true if a field is not final, or has a mutable value. */
  boolean hasMutableField(Object object, Predicate<@Nullable Object> isMutable) {
    if (!hasOnlyFinalFields) {
      return true;
    }
    for (Field field : possiblyMutable) {
      if (isMutable.test(get(field, object))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isAbsent(@Nullable Object value) {
    return value == null || value.equals(Optional.empty());
  }

  /**
   * Returns the absent fields that have a default value or an initializer. These values can only be
   * found by calling the constructor.
   */
  private List<Field> absentFieldsWithDefaults(Object object) {
    List<@Nullable Object> arguments = new ArrayList<>();
    BitSet missing = new BitSet();
    for (Field field : constructor.parameters()) {
      Object value = get(field, object);
      missing.set(arguments.size(), isAbsent(value));
      arguments.add(value);
    }
    Stream<Field> absent = fields.values().stream().filter(field -> isAbsent(get(field, object)));
    try {
      Object other = constructor.newInstance(arguments, missing);
      return absent.filter(field -> hasDefault(field, get(field, other))).toList();
    } catch (InvalidDocumentException _) {
      return absent.toList();
    }
  }

  /** An initializer that creates an empty collection has the same result as a stored null. */
  private boolean hasDefault(Field field, @Nullable Object initial) {
    return !isAbsent(initial) && (!isEmpty(initial) || constructor.parameters().contains(field));
  }

  private static boolean isEmpty(@Nullable Object value) {
    return (value instanceof Collection<?> items && items.isEmpty())
        || (value instanceof Map<?, ?> map && map.isEmpty());
  }

  private static @Nullable Object get(Field field, Object object) {
    try {
      return field.get(object);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("cannot read a field that was made accessible", e);
    }
  }

  /**
   * Creates an object from the entries of a map.
   *
   * @param declared the class of this mapping with its type arguments
   * @param path the path of the map, for error messages; empty for a document
   */
  public Object make(
      ObjectReader reader, JavaType declared, Map<String, Value> values, String path) {
    Object singleton = fields.isEmpty() ? singleton() : null;
    if (singleton != null) {
      return singleton;
    }
    Object object = construct(reader, declared, values, path);
    for (Field field : fields.values()) {
      if (values.getOrDefault(field.getName(), Value.NULL).kind() == Value.Kind.NULL
          && isInitialized(get(field, object))
          && !isDocumentId(field, path)) {
        reader
            .initializers()
            .requireConstant(
                field, path, values, other -> get(field, construct(reader, declared, other, path)));
      }
    }
    return object;
  }

  private static boolean isInitialized(@Nullable Object value) {
    return !isAbsent(value)
        && !Boolean.FALSE.equals(value)
        && !(value instanceof Number number && number.doubleValue() == 0)
        && !isEmpty(value);
  }

  /** Every stored document has an id, so only an object that is about to be inserted lacks one. */
  private boolean isDocumentId(Field field, String path) {
    return path.isEmpty() && field.getName().equals(hasField("_id") ? "_id" : "id");
  }

  private Object construct(
      ObjectReader reader, JavaType declared, Map<String, Value> values, String path) {
    List<@Nullable Object> arguments = new ArrayList<>();
    BitSet missing = new BitSet();
    for (Field field : constructor.parameters()) {
      missing.set(arguments.size(), !values.containsKey(field.getName()));
      arguments.add(value(reader, declared, field, values, path));
    }
    Object object = constructor.newInstance(arguments, missing);
    if (constructor.isGuessed()) {
      verifyArgumentOrder(object, arguments, missing);
    }
    int index = 0;
    for (Field field : fields.values()) {
      if (index++ >= arguments.size()
          && replacesInitialValue(field, object, values.get(field.getName()))) {
        set(field, object, value(reader, declared, field, values, path));
      }
    }
    return object;
  }

  private static boolean replacesInitialValue(Field field, Object object, @Nullable Value stored) {
    if (stored != null && !stored.equals(Value.NULL)) {
      return true;
    }
    if (get(field, object) == null) {
      return field.getType() == Optional.class
          || Collection.class.isAssignableFrom(field.getType())
          || Map.class.isAssignableFrom(field.getType())
          || (stored != null && field.getType() == Value.class);
    }
    return stored != null && !field.getType().isPrimitive();
  }

  /** Returns the instance of a Kotlin {@code object}, or null for any other class. */
  private @Nullable Object singleton() {
    for (Field field : type.getDeclaredFields()) {
      if (field.getName().equals("INSTANCE")
          && field.getType() == type
          && Modifier.isStatic(field.getModifiers())) {
        field.setAccessible(true);
        return get(field, type);
      }
    }
    return null;
  }

  /**
   * Verifies that each constructor argument was assigned to the expected field. Without this check,
   * a wrong guess of the parameter order would silently swap two values.
   */
  private void verifyArgumentOrder(
      Object object, List<@Nullable Object> arguments, BitSet missing) {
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
                + "'; compile with parameter names: -parameters, in Kotlin -java-parameters");
      }
    }
  }

  private @Nullable Object value(
      ObjectReader reader, JavaType declared, Field field, Map<String, Value> values, String path) {
    Value value = values.getOrDefault(field.getName(), Value.NULL);
    JavaType unboxed = unboxedTypes.get(field.getName());
    if (unboxed != null) {
      return KotlinValueClasses.unbox(
          Objects.requireNonNull(reader.read(unboxed, value, path + field.getName())));
    }
    JavaType known = declared.arguments().isEmpty() ? fieldTypes.get(field) : null;
    return reader.read(
        known != null ? known : declared.fieldType(field),
        value,
        path.isEmpty() ? field.getName() : path + field.getName());
  }

  private static void set(Field field, Object object, @Nullable Object value) {
    try {
      field.set(object, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("cannot set a field that was made accessible", e);
    }
  }
}
