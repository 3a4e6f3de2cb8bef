package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.ObjectType;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the value that a class reads for a field that is missing or null.
 *
 * <p>An index can exclude the documents without a field only if the default is constant. That is
 * certain if the constructor has no parameters, or assigns the argument unchanged. Any other
 * default is found by reading each document that lacks the field. Thread-safe.
 */
final class FieldDefaults {
  /**
   * A field of a concrete class.
   *
   * @param isRoot whether the object is a whole document, to which the upcasts apply
   * @param name the stored name
   */
  record Field(JavaType owner, boolean isRoot, String name) {}

  private record Key(Field field, boolean isNull) {}

  private final MappedClass mapped;
  private final Map<Key, Optional<Value>> constants = new ConcurrentHashMap<>();

  FieldDefaults(MappedClass mapped) {
    this.mapped = mapped;
  }

  /** Returns the value of an absent field in a stored object, or missing if there is no default. */
  Value valueIn(Field field, Value object) {
    Optional<Value> constant = constant(field, !Missing.is(Fields.get(object, field.name)));
    return constant.isPresent() ? constant.get() : read(field, object).orElse(Missing.VALUE);
  }

  /**
   * Returns the default of a field, which is {@link Missing#VALUE} if the field stays null. Returns
   * empty if the default may depend on the other fields.
   *
   * @param isNull whether the field is stored as null instead of missing
   */
  Optional<Value> constant(Field field, boolean isNull) {
    if (field.isRoot && mapped.format().hasLift()) {
      return Optional.empty();
    }
    Key key = new Key(field, isNull);
    Optional<Value> known = constants.get(key);
    if (known == null) {
      known = findConstant(field, isNull ? Value.NULL : Missing.VALUE);
      if (constants.size() < MappedClass.CACHED_PATHS_MAX) {
        constants.put(key, known);
      }
    }
    return known;
  }

  private Optional<Value> findConstant(Field field, Value absent) {
    Class<?> owner = field.owner.raw();
    String name = field.isRoot ? mapped.fieldName(field.name).orElse(field.name) : field.name;
    Value subtype =
        mapped.subtypes().nameOfClass(owner).<Value>map(Value::of).orElse(Missing.VALUE);
    Value object = Fields.of(List.of(FieldPath.SUBTYPE, field.name), subtype, absent);
    Value given = Fields.get(field.isRoot ? mapped.upcast(object) : object, name);
    if (owner == Document.class) {
      return Optional.of(toMissing(given));
    }
    JavaType type = mapped.paths().fieldsOf(field.owner).getOrDefault(name, DeclaredPaths.UNKNOWN);
    Optional<Value> argument = Optional.of(toMissing(mapped.readBack(type, Missing.toNull(given))));
    Constructor<?> withoutParameters = null;
    boolean takesFields = owner.getSuperclass() == Record.class;
    for (Constructor<?> constructor : owner.getDeclaredConstructors()) {
      takesFields |= constructor.isSynthetic(); // Kotlin's constructor for default arguments.
      withoutParameters = constructor.getParameterCount() == 0 ? constructor : withoutParameters;
    }
    if (takesFields || withoutParameters == null) {
      return argument.filter(_ -> ConstructorCode.unchangedFields(owner).contains(name));
    }
    // The empty object is unreadable if the initializer of any field varies.
    return isNullAfter(withoutParameters, name) ? argument : read(field, object);
  }

  private static boolean isNullAfter(Constructor<?> constructor, String field) {
    try {
      ObjectType type = ObjectType.of(constructor.getDeclaringClass());
      constructor.setAccessible(true);
      return !type.read(constructor.newInstance()).containsKey(field);
    } catch (ReflectiveOperationException _) {
      return false;
    }
  }

  /** Returns the value of a field after the class has read an object, or empty if that fails. */
  private Optional<Value> read(Field field, Value object) {
    Value fields = field.isRoot ? mapped.toFields(object) : mapped.readBack(field.owner, object);
    return (field.isRoot ? mapped.fieldName(field.name) : Optional.of(field.name))
        .filter(_ -> !Missing.is(fields))
        .map(name -> toMissing(Fields.get(fields, name)));
  }

  private static Value toMissing(Value value) {
    return Missing.isNullOrMissing(value) ? Missing.VALUE : value;
  }
}
