package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.mapping.KotlinType;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Presents the values of stored documents as a mapped class reads them: a missing field has its
 * default, and an unknown enum constant has the fallback constant. A view changes only the values
 * along one path, so a query pays nothing for the other fields, and can select a document in which
 * another field is unreadable. Thread-safe.
 */
final class ObjectViews {
  /** No enum constant has this name or this ordinal. */
  private static final List<Value> UNKNOWN_CONSTANTS = List.of(Value.of("?"), Value.of(-1));

  /** These types never read a lower stored value as a higher object. */
  private static final Set<Class<?>> ORDER_PRESERVING =
      Set.of(Double.class, Float.class, LocalDate.class);

  /** Tells what a view does to the objects at the end of its path. */
  enum Depth {
    /** Leaves the objects and their values unchanged. */
    SHALLOW,
    /** Adds all defaults, and gives each value the form in which the class would store it. */
    COMPLETE,
    /**
     * Also sorts sets and removes their duplicates. An update cannot, because it needs positions.
     */
    SHOWN,
    /** Is complete, and removes the fields that the class ignores, so that objects can be equal. */
    EXACT
  }

  private record Key(FieldPath path, Depth depth) {}

  private final MappedClass mapped;
  private final FieldDefaults defaults;
  private final Map<Key, Optional<PathView>> cache = new ConcurrentHashMap<>();
  private final Map<JavaType, Value> fallbacks = new ConcurrentHashMap<>();

  ObjectViews(MappedClass mapped) {
    this.mapped = mapped;
    this.defaults = new FieldDefaults(mapped);
  }

  /** Returns the view of a path, or empty if the class reads exactly the stored values. */
  Optional<PathView> of(MappedClass.Path path, Depth depth) {
    if (path.stored().isEmpty()) {
      return Optional.empty();
    }
    Key key = new Key(path.stored().get(), depth);
    Optional<PathView> view = cache.get(key);
    if (view == null) {
      view = create(key.path, path.types(), depth);
      if (cache.size() < MappedClass.CACHED_PATHS_MAX) {
        cache.put(key, view);
      }
    }
    return view;
  }

  /** Returns the view by which a sort compares the values at a path. */
  Optional<PathView> forSort(MappedClass.Path path, Optional<PathView> view) {
    List<Value> constants = mapped.constantsOf(path.types());
    return view.isPresent() || constants.isEmpty()
        ? view
        : Optional.of(
            new PathView(
                FieldPath.parse(path.name()),
                (_, document) -> document,
                PathView.Defaults.UNIFORM,
                PathView.Replaced.NOTHING_ELSE,
                List.of(),
                constants,
                Object.class));
  }

  /**
   * Returns the view for comparing the values at a path with operands, or empty if each stored
   * value compares with the operands as its normalized value does.
   */
  Optional<PathView> near(MappedClass.Path path, String operator, List<Value> operands) {
    Class<?> type = mapped.normalizedType(path.types());
    List<Value> bounds = new ArrayList<>();
    for (Value one : type == Object.class ? List.<Value>of() : operands) {
      if (one instanceof Value.ListValue) {
        return of(path, Depth.COMPLETE);
      }
      List<Value> range = new ArrayList<>(rangeAround(type, one));
      if (!range.isEmpty() && ORDER_PRESERVING.contains(type)) {
        // A range has the same result for its bound and for all values on one side of the bound.
        switch (operator) {
          case "$gte", "$lt" -> range.set(2, one);
          case "$gt", "$lte" -> range.set(0, one);
          default -> {}
        }
      }
      if (range.stream().anyMatch(end -> !end.equals(one))) {
        bounds.addAll(range);
      }
    }
    return bounds.isEmpty()
        ? Optional.empty()
        : of(path, Depth.COMPLETE)
            .map(
                view ->
                    new PathView(
                        view.path(),
                        view.reader(),
                        PathView.Defaults.COMPUTED,
                        PathView.Replaced.IN_RANGES,
                        bounds,
                        List.of(),
                        Object.class));
  }

  /** Returns an operand between the bounds of the stored values that a type may read as it. */
  private static List<Value> rangeAround(Class<?> type, Value operand) {
    if (type == LocalTime.class && operand instanceof Value.Text time) {
      String minute =
          time.value().substring(0, Math.min(PathView.MINUTE_LENGTH, time.value().length()));
      return List.of(Value.of(minute), operand, Value.of(minute + ":99"));
    }
    if (type == LocalDate.class) {
      return TypedValue.instant(operand)
          .map(Instant::toEpochMilli)
          .filter(millis -> millis % PathView.MILLIS_PER_DAY == 0)
          .map(
              millis ->
                  List.of(operand, operand, TypedValue.date(millis + PathView.MILLIS_PER_DAY - 1)))
          .orElse(List.of());
    }
    double number =
        operand instanceof Value.Float64 real
            ? real.value()
            : TypedValue.number(operand).map(BigDecimal::doubleValue).orElse(Double.NaN);
    double margin = PathView.margin(type, number);
    boolean isExact = type == BigDecimal.class && number == (int) number;
    return Double.isFinite(Math.abs(number) + margin) && !isExact
        ? List.of(
            TypedValue.ofDouble(number - margin), operand, TypedValue.ofDouble(number + margin))
        : List.of();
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
      if (depth != Depth.SHALLOW && isComposite(element, depth)) {
        replaced = PathView.Replaced.OBJECTS;
      } else if (depth != Depth.SHALLOW && isRounded(element)) {
        replaced = types.size() == 1 ? PathView.Replaced.ROUNDED : PathView.Replaced.OBJECTS;
      } else if (KotlinType.hasFormerForm(element.raw())) {
        replaced = types.size() == 1 ? PathView.Replaced.FORMER_FORMS : PathView.Replaced.OBJECTS;
      } else if (!Missing.is(fallback) && replaced != PathView.Replaced.OBJECTS) {
        replaced = PathView.Replaced.UNKNOWN_CONSTANTS;
        substitutes.add(Fields.with(Missing.VALUE, parts, fallback));
      }
    }
    boolean isInSet = false;
    for (int i = 1; i <= parts.size() && depth == Depth.SHOWN; i++) {
      isInSet |=
          mapped.resolve(String.join(".", parts.subList(0, i))).types().stream()
              .anyMatch(mapped.paths()::hasSet);
    }
    if (substitutes.isEmpty()
        && !isComputed
        && !isInSet
        && replaced == PathView.Replaced.NOTHING_ELSE) {
      return Optional.empty();
    }
    Class<?> rounded = mapped.normalizedType(types);
    Predicate<Value> isUnchanged =
        replaced == PathView.Replaced.ROUNDED
            ? value -> MappedClass.isUsualForm(rounded, value)
            : replaced == PathView.Replaced.NOTHING_ELSE ? value -> !isAbsent(value) : _ -> false;
    boolean isFlat = parts.size() == 1 && !isInSet;
    return Optional.of(
        new PathView(
            path,
            (stored, document) ->
                isFlat && isUnchanged.test(Fields.get(document, path.first()))
                    ? document
                    : read(stored, document, parts, depth),
            isComputed
                ? PathView.Defaults.COMPUTED
                : isUniform ? PathView.Defaults.UNIFORM : PathView.Defaults.LISTED,
            replaced,
            List.copyOf(substitutes),
            mapped.constantsOf(types),
            rounded));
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
          || isRounded(item)
          || paths.hasSet(element.argument(1))
          || KotlinType.hasFormerForm(item.raw())
          || !Missing.is(fallbackOf(item));
    }
    return !paths.classesOf(element).isEmpty()
        || (depth == Depth.EXACT && paths.isZonedTime(element));
  }

  private boolean isRounded(JavaType element) {
    return mapped.normalizedType(Set.of(element)) != Object.class;
  }

  /** Returns the constant that an enum reads for an unknown value, or missing if there is none. */
  Value fallbackOf(JavaType type) {
    return type.raw().isEnum()
        ? fallbacks.computeIfAbsent(type, this::findFallback)
        : Missing.VALUE;
  }

  private Value findFallback(JavaType type) {
    return UNKNOWN_CONSTANTS.stream()
        .map(unknown -> mapped.readBack(type, unknown))
        .filter(constant -> !Missing.is(constant))
        .findFirst()
        .orElse(Missing.VALUE);
  }

  private static boolean isAbsent(Value value) {
    return Missing.is(value) || value.equals(Value.NULL);
  }

  /** Reads a path of a document that has come from a stored document, which gives the defaults. */
  Value read(Value stored, Value document, List<String> path, Depth depth) {
    return readObject(mapped.type(), true, stored, document, path, depth);
  }

  /** Returns a value as its type reads the value along a path. An unreadable value stays. */
  private Value read(JavaType declared, Value value, List<String> path, Depth depth) {
    JavaType type = DeclaredPaths.withoutOptional(declared);
    DeclaredPaths paths = mapped.paths();
    if (value instanceof Value.ListValue list && paths.isList(type)) {
      boolean isPosition = !path.isEmpty() && DeclaredPaths.isPosition(path.get(0));
      List<String> inner = isPosition ? rest(path) : path;
      List<Value> items = new ArrayList<>();
      boolean isSet = depth == Depth.SHOWN && Set.class.isAssignableFrom(type.raw());
      for (Value item : isSet ? distinct(type.argument(0), list, !isPosition) : list.values()) {
        items.add(read(type.argument(0), item, inner, depth));
      }
      return Value.of(items);
    }
    if (depth != Depth.SHALLOW && path.isEmpty() && isRounded(type)) {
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
    return readObject(type, false, value, value, path, depth);
  }

  /**
   * Returns the elements of a set. Sorting gives equal sets the same elements in the same order.
   */
  private List<Value> distinct(JavaType element, Value.ListValue set, boolean isSorted) {
    Map<Value, Value> byShown = new LinkedHashMap<>();
    for (Value item : set.values()) {
      byShown.putIfAbsent(read(element, readBack(element, item), List.of(), Depth.SHOWN), item);
    }
    List<Value> items = new ArrayList<>(byShown.keySet());
    if (isSorted) {
      items.sort(DocumentOrder.INSTANCE);
    }
    items.replaceAll(byShown::get);
    return items;
  }

  private Value readBack(JavaType type, Value value) {
    Value read = mapped.readBack(type, value);
    return Missing.is(read) ? value : read;
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged field needs no copy of its object.
  private Value readObject(
      JavaType type, boolean isRoot, Value source, Value object, List<String> path, Depth depth) {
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
                ? defaults.valueIn(field, source)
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
