package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.KotlinType;
import dev.pleach.docdb.internal.mapping.ObjectReader;
import dev.pleach.docdb.internal.mapping.Subtypes;
import dev.pleach.docdb.internal.typed.ObjectViews.Depth;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.NonFiniteOrder;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.TypedValue;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the paths and operands that no object of a mapped class can have. A condition with such a
 * mistake would match nothing, and its negation would match everything.
 *
 * @param isStrict whether a mistake is refused; otherwise the methods return false for a mistake
 */
record OperandCheck(MappedClass mapped, boolean isStrict) {
  static final String REMEDY = ", or use documents() to work with the stored documents";

  /** Tells what a query does with an operand. */
  enum Use {
    /** The operand is compared for equality with the value, or with an element of the value. */
    EQUALITY,
    /** The operand is the bound of a range. */
    BOUND,
    /** The operand is a string, or a pattern for strings. */
    TEXT,
    /** The operand becomes the value. */
    ASSIGNMENT
  }

  /** Returns the path if the path has one meaning. */
  MappedClass.Path resolve(String path) {
    if (isStrict && mapped.isAmbiguous(path)) {
      throw new InvalidQueryException(
          "'"
              + path
              + "' names a field of "
              + className()
              + ", but also the stored form of another field; use the other name of the field"
              + REMEDY);
    }
    return mapped.resolve(path);
  }

  /** With a lift, the view of an undeclared path checks the path in each document. */
  boolean isKnown(MappedClass.Path path) {
    if (path.types().isEmpty() && refuses() && !isLifted(path)) {
      throw unknown(path);
    }
    return !path.types().isEmpty() || !mapped.knowsStoredFields();
  }

  InvalidQueryException unknown(MappedClass.Path path) {
    Set<String> fields = new TreeSet<>();
    mapped.classes().forEach(one -> fields.addAll(mapped.paths().fieldsOf(one).keySet()));
    return new InvalidQueryException(
        path.stored().isPresent()
            ? className()
                + " has no field '"
                + path.stored().get()
                + "'; use a path in one of "
                + fields
                + REMEDY
            : "the input has no field '" + path.name() + "'; correct the path" + REMEDY);
  }

  /** Returns true if a lift may convert the values of a path, and the query is on objects. */
  boolean isLifted(MappedClass.Path path) {
    return isStrict
        && mapped.format().hasLift()
        && path.stored().filter(stored -> !stored.first().equals(Document.ID)).isPresent();
  }

  /** Returns the view through which a filter or a sort reads a path. */
  Optional<PathView> view(MappedClass.Path path, Depth depth) {
    if (!isLifted(path)) {
      return mapped.views().of(path, depth);
    }
    Lifts lifts = new Lifts(this);
    return Optional.of(
        path.types().isEmpty() && refuses() ? lifts.storedOnly(path) : lifts.shown(path, depth));
  }

  /** Returns the view through which an update or a stage reads a path. */
  Optional<PathView> inputView(MappedClass.Path path, Depth depth) {
    return isLifted(path) && !(path.types().isEmpty() && refuses())
        ? Optional.of(new Lifts(this).unconverted(path, depth))
        : view(path, depth);
  }

  /** Refuses a renamed field where documents of the collection are mixed with other fields. */
  void requireStoredName(String field) {
    if (refuses() && !mapped.storedName(field).equals(field)) {
      throw new InvalidQueryException(
          "'"
              + field
              + "' is stored as '"
              + mapped.storedName(field)
              + "', and $mergeObjects and $unionWith keep the stored names; use the stored name"
              + REMEDY);
    }
  }

  boolean accepts(MappedClass.Path path, Value operand, Use use) {
    if (use == Use.EQUALITY && operand instanceof Value.Text name && refuses()) {
      requireSubtypeName(path, name.value());
    }
    for (JavaType type : path.types()) {
      if (accepts(type, operand, use)) {
        if (use == Use.ASSIGNMENT && refuses() && mapped.hasFallback(type, operand)) {
          throw storesFallback(path.name());
        }
        return true;
      }
    }
    return path.types().isEmpty() || refuse(path, "the value " + JsonText.abbreviated(operand));
  }

  /** Refuses a name that no subtype has, if the path is the {@code _subtype} of an object. */
  private void requireSubtypeName(MappedClass.Path path, String name) {
    if (!path.name().endsWith(FieldPath.SUBTYPE) || path.stored().isEmpty()) {
      return;
    }
    List<String> parts = path.stored().get().parts();
    int last = parts.size() - 1;
    Set<JavaType> owners =
        last == 0
            ? Set.of(mapped.type())
            : mapped.resolve(String.join(".", parts.subList(0, last))).types();
    Set<String> names = new TreeSet<>();
    for (JavaType owner : owners) {
      for (JavaType one : mapped.paths().classesOf(mapped.paths().elementOf(owner))) {
        mapped.subtypes().nameOfClass(one.raw()).ifPresent(names::add);
      }
    }
    if (parts.get(last).equals(FieldPath.SUBTYPE) && !names.isEmpty() && !names.contains(name)) {
      throw new InvalidQueryException(
          "no subtype has the name '" + name + "'; use one of " + names + REMEDY);
    }
  }

  boolean isList(MappedClass.Path path) {
    return path.types().isEmpty()
        || path.types().stream()
            .map(type -> mapped.paths().storedType(DeclaredPaths.withoutOptional(type)))
            .anyMatch(
                type ->
                    DeclaredPaths.isUnknown(type)
                        || type.raw().isArray()
                        || Iterable.class.isAssignableFrom(type.raw()))
        || refuse(path, "elements");
  }

  /** Throws in a strict check, and returns false otherwise. */
  boolean refuse(MappedClass.Path path, String impossible) {
    if (refuses()) {
      throw new InvalidQueryException(
          "'"
              + path.name()
              + "' has the type "
              + describe(path.types())
              + ", and cannot have "
              + impossible
              + "; pass an operand of that type"
              + REMEDY);
    }
    return false;
  }

  /** Refuses an operator that would order the constants of an enum by their stored values. */
  void requireNoEnum(Set<JavaType> types, String operator, String remedy) {
    if (!mapped.constantsOf(types).isEmpty()) {
      throw new InvalidQueryException(
          operator
              + " cannot compare the constants of "
              + describe(types)
              + " in their declared order; "
              + remedy);
    }
  }

  private boolean refuses() {
    return isStrict && mapped.type().raw() != Document.class;
  }

  private String className() {
    return mapped.type().raw().getSimpleName();
  }

  static String describe(Set<JavaType> types) {
    return types.stream().map(OperandCheck::describe).sorted().collect(Collectors.joining(" or "));
  }

  private static String describe(JavaType type) {
    return type.arguments().isEmpty() || type.raw().isArray()
        ? type.raw().getSimpleName()
        : type.arguments().stream()
            .map(OperandCheck::describe)
            .collect(Collectors.joining(", ", type.raw().getSimpleName() + "<", ">"));
  }

  private boolean accepts(JavaType declared, Value operand, Use use) {
    JavaType type = DeclaredPaths.withoutOptional(declared);
    JavaType stored = mapped.paths().storedType(type);
    if (DeclaredPaths.isUnknown(stored)) {
      return true;
    }
    if (operand.equals(Value.NULL)) {
      return !type.raw().isPrimitive();
    }
    if (use != Use.ASSIGNMENT
        && mapped.paths().isList(stored)
        && accepts(stored.argument(0), operand, use)) {
      return true;
    }
    if (use == Use.ASSIGNMENT
        && mapped.paths().isList(type)
        && operand instanceof Value.ListValue list
        && !list.values().stream()
            .filter(PathValues::isObject)
            .allMatch(item -> accepts(type.argument(0), item, use))) {
      return false;
    }
    Class<?> raw = ObjectReader.boxed(stored.raw());
    boolean isText = raw == String.class || raw == Character.class || raw == LocalTime.class;
    if (use == Use.TEXT) {
      return isText || raw.isEnum() || Subtypes.isAbstract(raw);
    }
    if (use == Use.BOUND && !type.raw().isEnum()) {
      boolean isNumber =
          TypedValue.number(operand).isPresent() || NonFiniteOrder.isNonFinite(operand);
      if (isNumber && (Number.class.isAssignableFrom(raw) || raw == Duration.class)) {
        return true;
      }
      if (isText && operand instanceof Value.Text) {
        return true;
      }
    }
    Value read = mapped.readBack(type, operand);
    boolean mustBeSame =
        use == Use.EQUALITY
            || type.raw().isEnum()
            || (use == Use.ASSIGNMENT
                && (KotlinType.hasFormerForm(raw)
                    || (PathValues.isObject(operand)
                        && !mapped.paths().classesOf(type).isEmpty())));
    return !Missing.is(read) && (!mustBeSame || isSame(operand, read));
  }

  /** An object may lack the fields that have defaults, but must have no unknown field. */
  private static boolean isSame(Value operand, Value read) {
    if (PathValues.isObject(operand)) {
      return ((Value.MapValue) operand)
          .entries().entrySet().stream()
              .allMatch(
                  field ->
                      field.getValue().equals(Value.NULL)
                          || field.getKey().equals(Document.ID) // The id of a tree node.
                          || !Missing.is(Fields.get(read, field.getKey())));
    }
    return operand instanceof Value.ListValue || DocumentOrder.equal(operand, read);
  }

  /** Returns an operand that is an object as the class would store the object. */
  Value normalize(MappedClass.Path path, Value operand) {
    if (operand instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(item -> normalize(path, item)).toList());
    }
    if (PathValues.isObject(operand) && path.types().size() == 1) {
      Value read =
          mapped.readBack(mapped.paths().elementOf(path.types().iterator().next()), operand);
      return Missing.is(read) ? operand : read;
    }
    return operand;
  }

  static boolean hasObject(Value operand) {
    return operand instanceof Value.ListValue list
        ? list.values().stream().anyMatch(OperandCheck::hasObject)
        : PathValues.isObject(operand);
  }

  static InvalidQueryException storesFallback(String path) {
    return new InvalidQueryException(
        "at '"
            + path
            + "': a @FallbackConstant stands for a name that this program does not know, and"
            + " cannot be stored; set another constant"
            + REMEDY);
  }
}
