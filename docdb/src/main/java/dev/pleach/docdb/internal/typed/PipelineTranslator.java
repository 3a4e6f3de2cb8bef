package dev.pleach.docdb.internal.typed;

import static dev.pleach.docdb.internal.typed.ExpressionTranslator.ANY_TYPE;
import static dev.pleach.docdb.internal.typed.ExpressionTranslator.MERGED_DOCUMENT;
import static dev.pleach.docdb.internal.typed.ExpressionTranslator.WHOLE_DOCUMENT;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.aggregate.StageDefinition;
import dev.pleach.docdb.internal.aggregate.StageExecutor;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.typed.MappedClass.Path;
import dev.pleach.docdb.internal.typed.ObjectViews.Depth;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Translates one pipeline on the objects of a class to a pipeline on the stored documents.
 *
 * <p>The leading stages that only select and sort are translated like a query, so that they can use
 * indexes. The documents then get the defaults of the paths that the other stages read. The
 * translator follows the fields and their types from stage to stage. Not thread-safe.
 */
final class PipelineTranslator {
  private static final Set<String> SELECTING =
      Set.of("$match", "$sort", "$skip", "$limit", "$sample");

  /** Tells which fields the documents have in addition to the fields that stages have computed. */
  private enum OtherFields {
    OF_CLASS,
    /** The stored fields of the class, and unknown fields. */
    MERGED,
    NONE,
    UNKNOWN
  }

  private final MappedClass mapped;
  private final OperandCheck check;
  private final ExpressionTranslator expressions;

  /** The results of an update are stored, so they keep the fields of the class. */
  private final boolean isUpdate;

  private final Set<PathView> inputs = new LinkedHashSet<>();

  /** The paths at which the filters since the last range check also select unknown constants. */
  private final List<Path> enumRanges = new ArrayList<>();

  /** The fields that stages had computed in the documents that are now values of a field. */
  private final Map<String, Set<JavaType>> computedInDocuments = new HashMap<>();

  private final Set<String> changed = new LinkedHashSet<>();
  private Map<String, Set<JavaType>> computed = new HashMap<>();
  private OtherFields others = OtherFields.OF_CLASS;

  PipelineTranslator(OperandCheck check, boolean isUpdate) {
    this.mapped = check.mapped();
    this.check = check;
    this.isUpdate = isUpdate;
    this.expressions = new ExpressionTranslator(check, this::read, this::rootTypes);
  }

  /** Returns the type of the current documents, for a stage that puts them into a field. */
  private Set<JavaType> rootTypes() {
    if (others != OtherFields.OF_CLASS || isUpdate) {
      return others == OtherFields.MERGED ? Set.of(MERGED_DOCUMENT) : ANY_TYPE;
    }
    computedInDocuments.putAll(computed);
    return Set.of(WHOLE_DOCUMENT);
  }

  /** Returns true for the type of a whole document, or of a list of whole documents. */
  boolean isWholeDocument(Set<JavaType> types) {
    return hasElements(types, WHOLE_DOCUMENT);
  }

  private boolean hasElements(Set<JavaType> types, JavaType element) {
    return types.size() == 1 && mapped.paths().elementOf(types.iterator().next()).equals(element);
  }

  /** Returns true if a result has the stored fields of the class, and unknown fields. */
  boolean hasMergedFields() {
    return others == OtherFields.MERGED;
  }

  /** Returns true if a result is a document of the collection, possibly with computed fields. */
  boolean hasFieldsOfClass() {
    return others == OtherFields.OF_CLASS;
  }

  /** Returns the views of the stored paths that the stages read, except for the leading stages. */
  List<PathView> inputs() {
    return List.copyOf(inputs);
  }

  /** Returns the top-level fields that the stages compute. */
  List<String> assignedFields() {
    return computed.keySet().stream().map(path -> MappedClass.split(path).get(0)).toList();
  }

  /** Returns the paths that the stages of an update assign or remove. */
  Set<String> changedPaths() {
    return changed;
  }

  /** Returns true if a result has no other fields than the {@link #assignedFields}. */
  boolean hasOnlyAssignedFields() {
    return others == OtherFields.NONE;
  }

  /** Returns the types of a top-level field that a stage has computed, or no type. */
  Set<JavaType> computedTypes(String field) {
    return computed.getOrDefault(field, Set.of());
  }

  List<StageDefinition> translate(List<StageDefinition> stages) {
    List<StageDefinition> result = new ArrayList<>();
    int leading = 0;
    while (!isUpdate && leading < stages.size() && SELECTING.contains(name(stages.get(leading)))) {
      result.add(translate(stages.get(leading++), check::resolve));
    }
    if (leading > 0) {
      // The check follows all leading stages, so that these still run as one query.
      result.set(leading - 1, withRangeCheck(result.get(leading - 1)));
    }
    stages.subList(leading, stages.size()).forEach(one -> result.add(translateLater(one)));
    if (!isUpdate && !inputs.isEmpty()) {
      result.set(leading, withDefaults(result.get(leading), inputs()));
    }
    return result;
  }

  private StageDefinition translateLater(StageDefinition stage) {
    return withRangeCheck(translate(stage, this::read));
  }

  /** Makes a stage fail for a result whose unknown enum constant a range could not decide. */
  private StageDefinition withRangeCheck(StageDefinition stage) {
    List<Path> paths = List.copyOf(enumRanges);
    enumRanges.clear();
    UnaryOperator<Row> requireKnown =
        row -> {
          paths.forEach(path -> requireKnownConstant(path, row.value()));
          return row;
        };
    return paths.isEmpty()
        ? stage
        : stage.withBinder(
            (_, context) -> {
              List<StageExecutor> executors = new ArrayList<>(stage.bind(context));
              executors.add(new StageExecutor.Transform(requireKnown, false));
              return executors;
            });
  }

  private void requireKnownConstant(Path path, Value document) {
    for (Value value : PathValues.of(FieldPath.parse(path.name()), document).elements()) {
      if (!Missing.isNullOrMissing(value) && !mapped.constantsOf(path.types()).contains(value)) {
        throw new InvalidDocumentException(
            "document "
                + JsonText.abbreviated(Fields.get(document, FieldPath.ID))
                + " has the unknown constant "
                + JsonText.abbreviated(value)
                + " at '"
                + path.name()
                + "', so a range cannot be decided; add a @FallbackConstant"
                + OperandCheck.REMEDY);
      }
    }
  }

  private static StageDefinition withDefaults(StageDefinition stage, List<PathView> views) {
    return stage.withBinder(
        (_, context) -> {
          List<StageExecutor> executors = new ArrayList<>(stage.bind(context));
          executors.add(
              0,
              new StageExecutor.Transform(
                  row -> row.with(PathView.readAll(views, row.value())), false));
          return executors;
        });
  }

  private static String name(StageDefinition stage) {
    return ((Value.MapValue) stage.source()).entries().keySet().iterator().next();
  }

  /** Resolves a path of the current documents, whose values a stage reads. */
  private Path read(String name) {
    Path path = resolve(name);
    addInput(path);
    boolean isOfLift = path.types().isEmpty() && check.isLifted(path);
    return new Path(
        path.name(), isOfLift ? ANY_TYPE : path.types(), Optional.empty(), path.isInList());
  }

  private void addInput(Path path) {
    if (!path.types().isEmpty() || !mapped.knowsStoredFields()) {
      check.inputView(path, isUpdate ? Depth.COMPLETE : Depth.SHOWN).ifPresent(inputs::add);
    }
    if (isUpdate && check.isStrict() && mapped.isSet(path.types())) {
      mapped.views().of(path, Depth.SHOWN).map(this::refusingDuplicates).ifPresent(inputs::add);
    }
  }

  /** An update cannot hide the duplicates of a set, because it writes elements by position. */
  private PathView refusingDuplicates(PathView set) {
    return PathView.checking(
        set.path(),
        stored -> {
          if (PathValues.of(set.path(), set.read(stored)).elements().size()
              < PathValues.of(set.path(), stored).elements().size()) {
            throw new InvalidQueryException(
                "the set '"
                    + set.path()
                    + "' is stored with duplicates; use update operators"
                    + OperandCheck.REMEDY);
          }
        });
  }

  /**
   * Resolves a path of objects that have the stored fields of the class among other fields. Only
   * the types that have their own order are kept, because another collection may have any type.
   */
  private Path inMerged(String prefix, String name) {
    check.requireStoredName(MappedClass.split(name).get(0));
    Path path = mapped.resolve(name);
    if (!path.types().isEmpty()) {
      addInput(path);
    }
    boolean hasOrder =
        mapped.isZonedTime(path.types()) || !mapped.constantsOf(path.types()).isEmpty();
    return new Path(
        prefix + name, hasOrder ? path.types() : ANY_TYPE, Optional.empty(), path.isInList());
  }

  private Path resolve(String given) {
    boolean isOfClass =
        others == OtherFields.OF_CLASS && !computed.containsKey(MappedClass.split(given).get(0));
    String name = isOfClass ? check.resolve(given).name() : given;
    List<String> parts = MappedClass.split(name);
    for (int length = parts.size(); length > 0; length--) {
      String prefix = String.join(".", parts.subList(0, length));
      Set<JavaType> types = computed.get(prefix);
      if (types != null && length < parts.size() && isWholeDocument(types)) {
        return inWholeDocument(prefix, parts.subList(length, parts.size()));
      }
      if (types != null && length < parts.size() && hasElements(types, MERGED_DOCUMENT)) {
        return inMerged(prefix + ".", name.substring(prefix.length() + 1));
      }
      if (types != null) {
        return mapped.below(prefix, types, parts.subList(length, parts.size()));
      }
    }
    boolean isAboveComputed =
        computed.keySet().stream().anyMatch(one -> one.startsWith(name + "."));
    if (others == OtherFields.OF_CLASS
        && !(isAboveComputed && mapped.resolve(name).types().isEmpty())) {
      return mapped.resolve(name);
    }
    if (others == OtherFields.MERGED && !isAboveComputed) {
      return inMerged("", name);
    }
    boolean isKnown = isAboveComputed || others == OtherFields.UNKNOWN;
    return new Path(name, isKnown ? ANY_TYPE : Set.of(), Optional.empty(), false);
  }

  private Path inWholeDocument(String field, List<String> rest) {
    if (rest.size() > 1 && DeclaredPaths.isPosition(rest.get(0))) {
      return inWholeDocument(field + "." + rest.get(0), rest.subList(1, rest.size()));
    }
    String given = String.join(".", rest);
    Path inner =
        computedInDocuments.containsKey(rest.get(0))
            ? mapped.below(
                rest.get(0), computedInDocuments.get(rest.get(0)), rest.subList(1, rest.size()))
            : check.resolve(given);
    addInput(inner);
    Set<JavaType> types = inner.types().isEmpty() ? ANY_TYPE : inner.types();
    return new Path(field + "." + inner.name(), types, Optional.empty(), true);
  }

  /** Returns the name under which a stage writes a path. A stage may add a field {@code id}. */
  private String target(String name) {
    if (others != OtherFields.OF_CLASS || (!isUpdate && name.equals("id"))) {
      return name;
    }
    Path path = check.resolve(name);
    if (isUpdate) {
      check.isKnown(path);
      if (path.types().isEmpty()) {
        addInput(path);
      }
    }
    return path.name();
  }

  private void assign(String path, Set<JavaType> types) {
    computed.keySet().removeIf(other -> other.startsWith(path + "."));
    computed.put(path, types);
    changed.add(path);
  }

  private void replaceFields(OtherFields remaining, Map<String, Set<JavaType>> fields) {
    computed = fields;
    if (isUpdate) {
      for (JavaType type : mapped.classes()) {
        mapped
            .paths()
            .fieldsOf(type)
            .keySet()
            .forEach(name -> changed.add(mapped.storedName(name)));
      }
      changed.remove(FieldPath.ID);
    }
    others = isUpdate ? OtherFields.OF_CLASS : remaining;
  }

  private StageDefinition translate(StageDefinition stage, Function<String, Path> scope) {
    String name = name(stage);
    Value operand = Fields.get(stage.source(), name);
    return switch (name) {
      case "$match" -> {
        Filter filter = ApiBridge.parseFilter((Value.MapValue) operand, QueryContext.UNBOUND);
        yield StageDefinition.match(
            FilterTranslator.translate(filter, check, scope, check.isStrict(), enumRanges));
      }
      case "$sort" -> {
        SortOrder order = ((StageExecutor.Sorting) stage.bind(QueryContext.UNBOUND).get(0)).order();
        yield StageDefinition.sort(translate(order, check, scope));
      }
      case "$facet" -> facet(stage.facets());
      default -> new StageDefinition(Fields.of(name, translate(name, operand)), stage.binder());
    };
  }

  /** Translates the paths of a sort. */
  static SortOrder translate(SortOrder order, OperandCheck check, Function<String, Path> scope) {
    List<SortOrder.Key> keys = new ArrayList<>();
    for (SortOrder.Key key : order.keys()) {
      if (key.equals(SortOrder.Key.SCORE)) {
        keys.add(key);
        continue;
      }
      Path given = scope.apply(key.path().toString());
      boolean isZoned = check.mapped().isZonedTime(given.types());
      Path path = isZoned ? scope.apply(key.path() + "." + MappedClass.INSTANT) : given;
      keys.add(
          new SortOrder.Key(
              path.stored().orElseGet(() -> FieldPath.parse(path.name())),
              key.isAscending(),
              check.isKnown(path)
                  ? check.mapped().views().forSort(path, check.view(path, Depth.COMPLETE))
                  : Optional.empty()));
    }
    return new SortOrder(keys, order.values(), order.metadata());
  }

  private StageDefinition facet(Map<String, List<StageDefinition>> facets) {
    Map<String, Set<JavaType>> input = computed;
    OtherFields inputOthers = others;
    Map<String, List<StageDefinition>> translated = new LinkedHashMap<>();
    Map<String, Set<JavaType>> outputs = new HashMap<>();
    facets.forEach(
        (name, stages) -> {
          replaceFields(inputOthers, new HashMap<>(input));
          translated.put(name, stages.stream().map(this::translateLater).toList());
          outputs.put(name, Set.of(new JavaType(List.class, List.copyOf(rootTypes()))));
        });
    replaceFields(OtherFields.NONE, outputs);
    return StageDefinition.facet(translated);
  }

  private Value translate(String stage, Value operand) {
    return switch (stage) {
      case "$set", "$addFields" -> set(operand);
      case "$project" -> project(operand);
      case "$unset" -> mapPaths(operand, this::remove);
      case "$group", "$count", "$sortByCount", "$bucket", "$bucketAuto" -> group(stage, operand);
      case "$replaceWith" -> replaceRoot(operand);
      case "$replaceRoot" -> Fields.of("newRoot", replaceRoot(Fields.get(operand, "newRoot")));
      case "$unionWith" -> {
        boolean hasStored = others == OtherFields.OF_CLASS || others == OtherFields.MERGED;
        computed.replaceAll((_, _) -> ANY_TYPE);
        replaceFields(hasStored ? OtherFields.MERGED : OtherFields.UNKNOWN, computed);
        yield operand;
      }
      default ->
          PathValues.isObject(operand) ? options(stage, operand) : expressions.translate(operand);
    };
  }

  /** Returns the translation of a path that a stage removes. */
  private String remove(String name) {
    Path path = resolve(name);
    if (!isId(name)) {
      check.isKnown(path); // A projection often excludes an id that its input does not have.
    }
    changed.add(path.name());
    if (others == OtherFields.NONE) {
      computed.keySet().removeIf(other -> (other + ".").startsWith(name + "."));
    }
    return path.name();
  }

  private static Value mapPaths(Value paths, UnaryOperator<String> translation) {
    return switch (paths) {
      case Value.Text path -> Value.of(translation.apply(path.value()));
      case Value.ListValue all ->
          Value.of(all.values().stream().map(one -> mapPaths(one, translation)).toList());
      default -> paths;
    };
  }

  private Value set(Value operand) {
    Map<String, Value> assignments = new LinkedHashMap<>();
    Map<String, Set<JavaType>> assigned = new HashMap<>();
    Fields.copy((Value.MapValue) operand)
        .forEach(
            (path, expression) -> {
              String name = target(path);
              addTypes(name, expression, assigned);
              assignments.put(name, expressions.translate(expression));
            });
    assigned.forEach(this::assign);
    return Fields.of(assignments, Fields.hasKnownOrder((Value.MapValue) operand));
  }

  /** Adds the types of a computed field, or of the fields of a computed object. */
  private void addTypes(String path, Value expression, Map<String, Set<JavaType>> types) {
    if (isNested(expression)) {
      ((Value.MapValue) expression)
          .entries()
          .forEach((name, field) -> addTypes(path + "." + name, field, types));
    } else {
      types.put(path, expressions.typeOf(expression));
    }
  }

  private static boolean isNested(Value expression) {
    return PathValues.isObject(expression)
        && !((Value.MapValue) expression).entries().isEmpty()
        && !ExpressionParser.isOperator(expression);
  }

  private Value project(Value operand) {
    Map<String, Value> given = Fields.copy((Value.MapValue) operand);
    boolean isExclusion = given.values().stream().allMatch(PipelineTranslator::excludes);
    isExclusion |=
        given.keySet().stream()
            .anyMatch(path -> !isId(path) && excludes(Fields.get(operand, path)));
    Map<String, Value> translated = new LinkedHashMap<>();
    Map<String, Set<JavaType>> outputs = new HashMap<>();
    if (given.keySet().stream()
        .noneMatch(path -> isId(path) && excludes(Fields.get(operand, path)))) {
      boolean hasId = others != OtherFields.NONE || !resolve(FieldPath.ID).types().isEmpty();
      addIncluded(hasId ? FieldPath.ID : "", FieldPath.ID, outputs);
    }
    for (Map.Entry<String, Value> field : given.entrySet()) {
      String path = field.getKey();
      Value value = field.getValue();
      if (excludes(value)) {
        translated.put(resolve(path).name(), value);
      } else if (includes(value)) {
        String source = expressions.read(path);
        // A result has the name that the stage has used, if the field can simply be copied.
        boolean isCopy = !isUpdate && !source.equals(path) && isFlag(value) && !path.contains(".");
        translated.put(isCopy ? path : source, isCopy ? Value.of("$" + source) : value);
        addIncluded(path, isCopy ? path : source, outputs);
      } else {
        String name = isUpdate ? target(path) : path;
        outputs.keySet().removeIf(other -> (other + ".").startsWith(name + "."));
        addTypes(name, value, outputs);
        translated.put(name, expressions.translate(value));
      }
    }
    // All expressions read the input of the stage, so the fields are removed only now.
    given.keySet().stream()
        .filter(path -> excludes(Fields.get(operand, path)) && !isNested(Fields.get(operand, path)))
        .forEach(this::remove);
    if (!isExclusion) {
      replaceFields(OtherFields.NONE, outputs);
    }
    return Fields.of(translated, Fields.hasKnownOrder((Value.MapValue) operand));
  }

  private boolean isId(String path) {
    return resolve(path).name().equals(FieldPath.ID);
  }

  /** Adds the types of a path that a projection keeps. */
  private void addIncluded(String path, String output, Map<String, Set<JavaType>> outputs) {
    if (!path.isEmpty()) {
      Set<JavaType> types = resolve(path).types();
      outputs.put(output, types.isEmpty() ? ANY_TYPE : types);
      computed.forEach(
          (other, inner) -> {
            if (other.startsWith(output + ".")) {
              outputs.put(other, inner);
            }
          });
    }
  }

  private static boolean isFlag(Value value) {
    return value instanceof Value.Bool || TypedValue.number(value).isPresent();
  }

  private static boolean excludes(Value value) {
    return isNested(value)
        ? ((Value.MapValue) value)
            .entries().values().stream().anyMatch(PipelineTranslator::excludes)
        : value.equals(Value.of(false)) || value.equals(Value.of(0));
  }

  private static boolean includes(Value value) {
    return isNested(value)
        ? ((Value.MapValue) value)
            .entries().values().stream().allMatch(PipelineTranslator::includes)
        : isFlag(value);
  }

  private Value group(String stage, Value operand) {
    Map<String, Set<JavaType>> outputs = new HashMap<>();
    Value fields = stage.equals("$group") ? operand : Fields.get(operand, "output");
    if (stage.equals("$count")) {
      outputs.put(((Value.Text) operand).value(), ANY_TYPE);
    } else if (stage.equals("$sortByCount")) {
      addTypes(FieldPath.ID, operand, outputs);
    } else if (!stage.equals("$group")) {
      check.requireNoEnum(expressions.typeOf(Fields.get(operand, "groupBy")), stage, "use $group");
      outputs.put(FieldPath.ID, ANY_TYPE);
    }
    if (fields instanceof Value.MapValue map) {
      map.entries().forEach((name, value) -> addTypes(name, value, outputs));
    } else if (!stage.equals("$count")) {
      outputs.put("count", ANY_TYPE);
    }
    Value translated = expressions.translate(operand);
    replaceFields(OtherFields.NONE, outputs);
    return translated;
  }

  private Value replaceRoot(Value root) {
    if (!isNested(root)) {
      Value translated = expressions.translate(root);
      Set<JavaType> types = expressions.typeOf(root);
      boolean isMerged = isWholeDocument(types) || hasElements(types, MERGED_DOCUMENT);
      boolean isOfClass =
          isWholeDocument(types)
              && computed.keySet().stream()
                  .noneMatch(
                      path ->
                          root.equals(Value.of("$" + MappedClass.split(path).get(0)))
                              && path.contains("."));
      replaceFields(
          isOfClass ? OtherFields.OF_CLASS : isMerged ? OtherFields.MERGED : OtherFields.UNKNOWN,
          new HashMap<>(isOfClass ? computedInDocuments : Map.of()));
      return translated;
    }
    Map<String, Value> fields = new LinkedHashMap<>();
    Map<String, Set<JavaType>> outputs = new HashMap<>();
    Fields.copy((Value.MapValue) root)
        .forEach(
            (given, expression) -> {
              String name = isUpdate ? target(given) : given;
              addTypes(name, expression, outputs);
              fields.put(name, expressions.translate(expression));
            });
    replaceFields(OtherFields.NONE, outputs);
    return Fields.of(fields, Fields.hasKnownOrder((Value.MapValue) root));
  }

  /** Translates a stage that keeps its input fields, and whose options name paths. */
  private Value options(String stage, Value operand) {
    Map<String, Value> options = Fields.copy((Value.MapValue) operand);
    List<String> added = new ArrayList<>();
    UnaryOperator<String> add =
        path -> {
          added.add(target(path));
          return target(path);
        };
    options.replaceAll(
        (name, value) ->
            switch (name) {
              case "pipeline", "restrictSearchWithMatch" -> value;
              case "localField", "field", "partitionByFields" -> mapPaths(value, expressions::read);
              case "as", "includeArrayIndex" -> mapPaths(value, add);
              case "sortBy" -> expressions.translateSort(stage, value);
              case "output" -> outputs(value, stage.equals("$fill") ? expressions::read : add);
              default -> expressions.translate(value);
            });
    added.forEach(path -> assign(path, ANY_TYPE));
    return Fields.of(options, Fields.hasKnownOrder((Value.MapValue) operand));
  }

  private Value outputs(Value outputs, UnaryOperator<String> names) {
    Map<String, Value> translated = new LinkedHashMap<>();
    Fields.copy((Value.MapValue) outputs)
        .forEach((path, value) -> translated.put(names.apply(path), expressions.translate(value)));
    return Fields.of(translated, Fields.hasKnownOrder((Value.MapValue) outputs));
  }
}
