package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.KotlinType;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Presents the values of stored documents as a mapped class reads them: a missing field has its
 * default, and an unknown enum constant has the fallback constant. A view changes only the values
 * along one path, so a query pays nothing for the other fields, and can select a document in which
 * another field is unreadable. Thread-safe.
 */
final class ObjectViews {
  /** No enum constant has this name or this ordinal. */
  private static final List<Value> UNKNOWN_CONSTANTS = List.of(Value.of("?"), Value.of(-1));

  /** Tells what a view does to the objects at the end of its path. */
  enum Depth {
    /** Leaves the objects unchanged. */
    SHALLOW,
    /** Adds all defaults to the objects. */
    COMPLETE,
    /** Also removes the fields that the class ignores, so that equal objects are equal values. */
    EXACT,
    /** Gives a decimal, a float and a time of day the form in which the class would store them. */
    NORMALIZED,
    /** Replaces the whole top-level field with the value that the lifts give the object. */
    LIFTED
  }

  private record Key(FieldPath path, Depth depth) {}

  private final MappedClass mapped;
  private final FieldDefaults defaults;
  private final Map<Key, Optional<PathView>> cache = new ConcurrentHashMap<>();

  ObjectViews(MappedClass mapped) {
    this.mapped = mapped;
    this.defaults = new FieldDefaults(mapped);
  }

  /** Returns the view of a path, or empty if the class reads exactly the stored values. */
  Optional<PathView> of(MappedClass.Path path, Depth depth) {
    if (path.stored().isEmpty()
        || (depth == Depth.NORMALIZED && mapped.normalizedType(path.types()) == Object.class)) {
      return Optional.empty();
    }
    Key key = new Key(path.stored().get(), depth);
    Optional<PathView> view = cache.get(key);
    if (view == null) {
      view =
          depth == Depth.LIFTED
              ? lifted(key.path, path.types())
              : create(key.path, path.types(), depth);
      if (cache.size() < MappedClass.CACHED_PATHS_MAX) {
        cache.put(key, view);
      }
    }
    return view;
  }

  /** Returns the view by which a sort compares the values at a path. */
  Optional<PathView> forSort(MappedClass.Path path, boolean isConverted) {
    List<Value> constants = mapped.constantsOf(path.types());
    Optional<PathView> view = of(path, isConverted ? Depth.LIFTED : Depth.COMPLETE);
    return view.isPresent() || constants.isEmpty()
        ? view
        : Optional.of(
            new PathView(
                FieldPath.parse(path.name()),
                document -> document,
                PathView.Defaults.UNIFORM,
                PathView.Replaced.NOTHING_ELSE,
                List.of(),
                constants));
  }

  /**
   * Returns the view for comparing the values at a path with operands, or empty if each stored
   * value compares with the operands as its normalized value does.
   */
  Optional<PathView> near(MappedClass.Path path, List<Value> operands) {
    Class<?> type = mapped.normalizedType(path.types());
    List<Value> bounds = new ArrayList<>();
    for (Value one : type == Object.class ? List.<Value>of() : operands) {
      if (one instanceof Value.ListValue) {
        return of(path, Depth.NORMALIZED);
      }
      bounds.addAll(rangeAround(type, one));
    }
    return bounds.isEmpty()
        ? Optional.empty()
        : of(path, Depth.NORMALIZED)
            .map(
                view ->
                    new PathView(
                        view.path(),
                        view.reader(),
                        PathView.Defaults.COMPUTED,
                        PathView.Replaced.IN_RANGES,
                        bounds,
                        List.of()));
  }

  /** Returns the bounds of the stored values that a type may read on another side of an operand. */
  private static List<Value> rangeAround(Class<?> type, Value operand) {
    if (type == LocalTime.class && operand instanceof Value.Text time) {
      String minute = time.value().substring(0, Math.min(5, time.value().length()));
      return List.of(Value.of(minute), Value.of(minute + ":99"));
    }
    double number = TypedValue.number(operand).map(BigDecimal::doubleValue).orElse(Double.NaN);
    // A float has 24 significant bits. A decimal is confused only with the nearest double.
    double margin = type == Float.class ? Math.abs(number) / (1 << 22) + Float.MIN_VALUE : 0;
    return Double.isFinite(Math.abs(number) + margin) && (margin > 0 || number != (int) number)
        ? List.of(TypedValue.ofDouble(number - margin), TypedValue.ofDouble(number + margin))
        : List.of();
  }

  private Optional<PathView> lifted(FieldPath path, Set<JavaType> types) {
    String field = mapped.fieldName(path.first()).orElse(path.first());
    return Optional.of(
        new PathView(
            path,
            document -> {
              Value fields = LiftSamples.apply(mapped.format().toFields(), document);
              return Missing.is(fields)
                  ? document
                  : Fields.with(document, List.of(path.first()), Fields.get(fields, field));
            },
            PathView.Defaults.COMPUTED,
            PathView.Replaced.OBJECTS,
            List.of(),
            mapped.constantsOf(types)));
  }

  private Optional<PathView> create(FieldPath path, Set<JavaType> types, Depth depth) {
    List<String> parts = path.parts();
    List<Value> substitutes = new ArrayList<>();
    boolean isComputed = false;
    for (int i = 0; i < parts.size(); i++) {
      for (FieldDefaults.Field field : fieldsAt(parts, i)) {
        for (boolean isNull : List.of(false, true)) {
          Optional<Value> constant = defaults.constant(field, isNull);
          isComputed |= constant.isEmpty();
          if (constant.isPresent() && !Missing.is(constant.get())) {
            substitutes.add(Fields.with(Missing.VALUE, parts.subList(0, i + 1), constant.get()));
          }
        }
      }
    }
    boolean isUniform = substitutes.isEmpty() || (parts.size() == 1 && mapped.classes().size() < 2);
    PathView.Replaced replaced = PathView.Replaced.NOTHING_ELSE;
    for (JavaType type : types) {
      JavaType element = mapped.paths().elementOf(type);
      Value fallback = fallbackOf(element);
      if (depth == Depth.NORMALIZED || (depth != Depth.SHALLOW && isComposite(element, depth))) {
        replaced = PathView.Replaced.OBJECTS;
      } else if (KotlinType.hasFormerForm(element.raw())) {
        replaced = types.size() == 1 ? PathView.Replaced.FORMER_FORMS : PathView.Replaced.OBJECTS;
      } else if (!Missing.is(fallback) && replaced != PathView.Replaced.OBJECTS) {
        replaced = PathView.Replaced.UNKNOWN_CONSTANTS;
        substitutes.add(Fields.with(Missing.VALUE, parts, fallback));
      }
    }
    if (substitutes.isEmpty() && !isComputed && replaced == PathView.Replaced.NOTHING_ELSE) {
      return Optional.empty();
    }
    boolean isFlat = parts.size() == 1 && replaced == PathView.Replaced.NOTHING_ELSE;
    return Optional.of(
        new PathView(
            path,
            document ->
                isFlat && !isAbsent(Fields.get(document, path.first()))
                    ? document
                    : readObject(mapped.type(), true, document, parts, depth),
            isComputed
                ? PathView.Defaults.COMPUTED
                : isUniform ? PathView.Defaults.UNIFORM : PathView.Defaults.LISTED,
            replaced,
            List.copyOf(substitutes),
            mapped.constantsOf(types)));
  }

  /** Returns the fields of the classes to which one part of a stored path can refer. */
  private List<FieldDefaults.Field> fieldsAt(List<String> parts, int index) {
    DeclaredPaths paths = mapped.paths();
    List<JavaType> owners = new ArrayList<>();
    if (index > 0) {
      paths
          .typesAt(mapped.rootTypes(parts.get(0)), parts.subList(1, index))
          .forEach(type -> owners.addAll(paths.classesOf(paths.elementOf(type))));
    } else {
      owners.addAll(mapped.classes().isEmpty() ? List.of(mapped.type()) : mapped.classes());
    }
    return owners.stream()
        .map(owner -> new FieldDefaults.Field(owner, index == 0, parts.get(index)))
        .filter(field -> typeOf(field).isPresent())
        .toList();
  }

  /** Returns the type of a field, or empty for the id and for a field that the class lacks. */
  private Optional<JavaType> typeOf(FieldDefaults.Field field) {
    if (!field.isRoot()) {
      return Optional.ofNullable(mapped.paths().fieldsOf(field.owner()).get(field.name()));
    }
    return mapped
        .fieldName(field.name())
        .filter(_ -> !field.name().equals(Document.ID))
        .map(
            name ->
                field.owner().raw() == Document.class
                    ? DeclaredPaths.UNKNOWN
                    : mapped.paths().fieldsOf(field.owner()).get(name));
  }

  /** Returns true if the class may read an object of a type with other fields than are stored. */
  private boolean isComposite(JavaType element, Depth depth) {
    DeclaredPaths paths = mapped.paths();
    if (paths.isMap(element)) {
      JavaType item = paths.elementOf(element.argument(1));
      return isComposite(item, depth)
          || KotlinType.hasFormerForm(item.raw())
          || !Missing.is(fallbackOf(item));
    }
    return !paths.classesOf(element).isEmpty()
        || (depth == Depth.EXACT && mapped.isZonedTime(element));
  }

  /** Returns the constant that an enum reads for an unknown value, or missing if there is none. */
  Value fallbackOf(JavaType type) {
    return UNKNOWN_CONSTANTS.stream()
        .filter(_ -> type.raw().isEnum())
        .map(unknown -> mapped.readBack(type, unknown))
        .filter(constant -> !Missing.is(constant))
        .findFirst()
        .orElse(Missing.VALUE);
  }

  private static boolean isAbsent(Value value) {
    return Missing.is(value) || value.equals(Value.NULL);
  }

  /** Returns a value as its type reads the value along a path. An unreadable value stays. */
  private Value read(JavaType declared, Value value, List<String> path, Depth depth) {
    JavaType type = DeclaredPaths.withoutOptional(declared);
    DeclaredPaths paths = mapped.paths();
    if (value instanceof Value.ListValue list && paths.isList(type)) {
      boolean isPosition = !path.isEmpty() && DeclaredPaths.isPosition(path.get(0));
      List<String> inner = isPosition ? rest(path) : path;
      return Value.of(
          list.values().stream().map(item -> read(type.argument(0), item, inner, depth)).toList());
    }
    if (depth == Depth.NORMALIZED && path.isEmpty()) {
      return mapped.normalize(Set.of(type), value);
    }
    if (KotlinType.hasFormerForm(type.raw()) && !isAbsent(value)) {
      return readBack(type, value);
    }
    if (type.raw().isEnum()) {
      boolean isKnown = isAbsent(value) || mapped.constantsOf(Set.of(type)).contains(value);
      return isKnown ? value : readBack(type, value);
    }
    if (!PathValues.isObject(value) || (path.isEmpty() && depth == Depth.SHALLOW)) {
      return value;
    }
    if (path.isEmpty() && depth == Depth.EXACT) {
      return readBack(type, value);
    }
    if (paths.isMap(type)) {
      Map<String, Value> entries = Fields.copy((Value.MapValue) value);
      entries.replaceAll(
          (key, item) ->
              path.isEmpty() || path.get(0).equals(key)
                  ? read(type.argument(1), item, rest(path), depth)
                  : item);
      return withEntries(value, entries);
    }
    return readObject(type, false, value, path, depth);
  }

  private Value readBack(JavaType type, Value value) {
    Value read = mapped.readBack(type, value);
    return Missing.is(read) ? value : read;
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged field needs no copy of its object.
  private Value readObject(
      JavaType type, boolean isRoot, Value object, List<String> path, Depth depth) {
    JavaType owner;
    try {
      owner = type.narrowTo(mapped.subtypes().resolve(type.raw(), object, ""));
    } catch (InvalidDocumentException _) {
      return object;
    }
    if (!isRoot && !mapped.paths().isStoredAsFields(owner.raw())) {
      return object;
    }
    Value result = object;
    for (String name : path.isEmpty() ? storedNames(owner, isRoot) : path.subList(0, 1)) {
      FieldDefaults.Field field = new FieldDefaults.Field(owner, isRoot, name);
      Optional<JavaType> declared = typeOf(field);
      if (declared.isPresent()) {
        Value stored = Fields.get(object, name);
        Value read =
            isAbsent(stored)
                ? defaults.valueIn(field, object)
                : read(declared.get(), stored, rest(path), depth);
        if (read != stored && !Missing.is(read)) {
          Map<String, Value> entries = Fields.copy((Value.MapValue) result);
          entries.put(name, read);
          result = withEntries(object, entries);
        }
      }
    }
    return result;
  }

  private Collection<String> storedNames(JavaType owner, boolean isRoot) {
    Collection<String> names =
        owner.raw() == Document.class ? List.of() : mapped.paths().fieldsOf(owner).keySet();
    return isRoot ? names.stream().map(mapped::storedName).toList() : names;
  }

  private static Value withEntries(Value object, Map<String, Value> entries) {
    return Fields.of(entries, ((Value.MapValue) object).writtenOrder().isPresent());
  }

  private static List<String> rest(List<String> path) {
    return path.isEmpty() ? path : path.subList(1, path.size());
  }
}
