package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.typed.MappedClass.Path;
import dev.pleach.docdb.internal.typed.OperandCheck.Use;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Translates expressions on the objects of a class to expressions on the stored documents, and
 * collects the views of the paths that the expressions read. Not thread-safe.
 */
final class ExpressionTranslator {
  /** Stands for the type of an instant at which a day or a month starts in a time zone. */
  static final Set<JavaType> START_IN_ZONE = Set.of(JavaType.of(ZoneId.class));

  static final Set<JavaType> ANY_TYPE = Set.of(DeclaredPaths.UNKNOWN);

  /** Stands for the type of a whole document of the collection, which has the stored names. */
  static final JavaType WHOLE_DOCUMENT = new JavaType(Value.class, List.of(DeclaredPaths.UNKNOWN));

  /** Stands for the type of an object with the stored fields of a document, and other fields. */
  static final JavaType MERGED_DOCUMENT = new JavaType(Value.class, List.of(WHOLE_DOCUMENT));

  private static final String SORT_REMEDY = "sort by the field in a stage, and use $first or $last";
  private static final Set<String> ORDERS = Set.of("$gt", "$gte", "$lt", "$lte", "$cmp");
  private static final Set<String> EXTREMES = Set.of("$min", "$max", "$minN", "$maxN");
  private static final Set<String> SORTED_GROUPS = Set.of("$top", "$bottom", "$topN", "$bottomN");
  private static final List<String> DATE_ARGUMENTS = List.of("date", "startDate", "endDate");
  private static final Set<String> UTC = Set.of("UTC", "Z", "GMT", "Etc/UTC", "+00:00");

  /** These operators return values that have the type of their first argument. */
  private static final Set<String> KEEPING_TYPE =
      Set.of(
          "$first $last $min $max $push $addToSet $ifNull $arrayElemAt $dateAdd $dateSubtract $dateTrunc"
              .split(" ", -1));

  private final MappedClass mapped;
  private final OperandCheck check;
  private final Function<String, Path> scope;
  private final Supplier<Set<JavaType>> rootTypes;
  private final Set<PathView> views = new LinkedHashSet<>();

  ExpressionTranslator(
      OperandCheck check, Function<String, Path> scope, Supplier<Set<JavaType>> rootTypes) {
    this.rootTypes = rootTypes;
    this.mapped = check.mapped();
    this.check = check;
    this.scope = scope;
  }

  /** Returns the views of the paths that were read so far. */
  List<PathView> views() {
    return List.copyOf(views);
  }

  /** Returns the translation of a path whose values are read. */
  String read(String name) {
    Path path = scope.apply(name);
    if (check.isKnown(path)) {
      check.view(path, ObjectViews.Depth.SHOWN).ifPresent(views::add);
    }
    return path.name();
  }

  /** Notes that a whole document is read. */
  private void readAllFields() {
    for (JavaType type : mapped.classes()) {
      for (String field : mapped.paths().fieldsOf(type).keySet()) {
        String name = mapped.storedName(field);
        // A whole document keeps its stored values, to which Aggregation.as applies the lifts.
        if (!check.isLifted(mapped.resolve(name))) {
          mapped.views().of(scope.apply(name), ObjectViews.Depth.SHOWN).ifPresent(views::add);
        }
      }
    }
  }

  private static boolean isRoot(Value expression) {
    return expression.equals(Value.of("$$ROOT")) || expression.equals(Value.of("$$CURRENT"));
  }

  Value translate(Value expression) {
    if (isRoot(expression)) {
      readAllFields();
    }
    String path = pathOf(expression);
    if (!path.isEmpty()) {
      String text = ((Value.Text) expression).value();
      return Value.of(text.substring(0, text.length() - path.length()) + read(path));
    }
    if (expression instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(this::translate).toList());
    }
    if (!PathValues.isObject(expression) || !Missing.is(Fields.get(expression, "$literal"))) {
      return expression;
    }

    Map<String, Value> entries = Fields.copy((Value.MapValue) expression);
    entries.replaceAll(this::translateArgument);
    return Fields.of(entries, Fields.hasKnownOrder((Value.MapValue) expression));
  }

  private Value translateArgument(String operator, Value argument) {
    if (operator.startsWith("$")) {
      requireNoShiftedDay(argument);
    }
    if ((ORDERS.contains(operator) || operator.equals("$eq") || operator.equals("$ne"))
        && argument instanceof Value.ListValue pair
        && pair.values().size() == 2) {
      return compare(pair.values().get(0), pair.values().get(1), ORDERS.contains(operator));
    }
    if (EXTREMES.contains(operator) || operator.equals("$sortArray")) {
      check.requireNoEnum(typeOf(firstArgument(argument)), operator, SORT_REMEDY);
    }
    if (operator.equals("$mergeObjects")
        && argument instanceof Value.ListValue parts
        && typeOf(Fields.of(operator, argument)).contains(MERGED_DOCUMENT)) {
      for (Value part : parts.values()) {
        if (part instanceof Value.MapValue fields) {
          fields.entries().keySet().stream()
              .filter(name -> !name.equals("id"))
              .forEach(check::requireStoredName);
        }
      }
    }
    if (SORTED_GROUPS.contains(operator)) {
      return translateWithSort(operator, argument);
    }
    return translate(argument);
  }

  private Value translateWithSort(String operator, Value options) {
    Value order = Fields.get(options, "sortBy");
    Value translated = translate(options);
    return Missing.is(order)
        ? translated
        : Fields.with(translated, List.of("sortBy"), translateSort(operator, order));
  }

  /** Translates the option {@code sortBy} of an operator or a stage. */
  Value translateSort(String operator, Value order) {
    if (order instanceof Value.ListValue parts) {
      return Value.of(parts.values().stream().map(part -> translateSort(operator, part)).toList());
    }
    Map<String, Value> keys = new LinkedHashMap<>();
    Fields.copy((Value.MapValue) order)
        .forEach(
            (path, direction) -> {
              if (!path.startsWith("$")) {
                check.requireNoEnum(scope.apply(path).types(), operator, SORT_REMEDY);
              }
              keys.put(direction instanceof Value.Int ? read(path) : path, direction);
            });
    return Fields.of(keys);
  }

  private Value compare(Value left, Value right, boolean isOrder) {
    List<Value> pair = new ArrayList<>(List.of(left, right));
    boolean hasZonedTime = mapped.isZonedTime(typeOf(left)) || mapped.isZonedTime(typeOf(right));
    if (hasZonedTime && (isOrder || isInstant(left) || isInstant(right))) {
      pair.replaceAll(this::toInstant);
    }
    List<Value> constants = mapped.constantsOf(typeOf(left));
    constants = constants.isEmpty() ? mapped.constantsOf(typeOf(right)) : constants;
    boolean isPossible = true;
    for (int i = 0; i < 2; i++) {
      String path = pathOf(pair.get(i));
      Value literal = literalOf(pair.get(1 - i));
      if (!path.isEmpty() && !Missing.is(literal) && !literal.equals(Value.NULL)) {
        Path field = scope.apply(path);
        Value normalized = mapped.normalizeOperand(field.types(), literal);
        if (normalized instanceof Value.ListValue set && mapped.isSet(field.types())) {
          normalized = Value.of(set.values().stream().sorted(DocumentOrder.INSTANCE).toList());
        }
        if (!normalized.equals(literal)) {
          pair.set(1 - i, Fields.of("$literal", normalized));
        }
        isPossible = check.accepts(field, normalized, isOrder ? Use.BOUND : Use.EQUALITY);
      }
    }
    pair.replaceAll(this::translate);
    if (isOrder && isPossible && !constants.isEmpty()) {
      Value all = Fields.of("$literal", Value.of(constants));
      pair.replaceAll(constant -> Fields.of("$indexOfArray", Value.of(List.of(all, constant))));
    }
    return Value.of(pair);
  }

  private boolean isInstant(Value expression) {
    Value literal = literalOf(expression);
    return Missing.is(literal)
        ? !mapped.isZonedTime(typeOf(expression))
        : !PathValues.isObject(literal) && !literal.equals(Value.NULL);
  }

  private Value toInstant(Value expression) {
    Value literal = literalOf(expression);
    if (!Missing.is(literal)) {
      return Fields.of("$literal", FilterTranslator.toInstants(literal));
    }
    if (!mapped.isZonedTime(typeOf(expression))) {
      return expression;
    }
    return expression instanceof Value.Text path
        ? Value.of(path.value() + "." + MappedClass.INSTANT)
        : Fields.of(
            "$getField",
            Fields.of(List.of("field", "input"), Value.of(MappedClass.INSTANT), expression));
  }

  /** A day is stored as midnight in UTC, which is on the previous day in half of the world. */
  private void requireNoShiftedDay(Value arguments) {
    for (String name : DATE_ARGUMENTS) {
      Value date = Fields.get(arguments, name);
      if (hasZone(arguments)
          && !Missing.is(date)
          && typeOf(date).stream().anyMatch(mapped::isLocalTime)) {
        throw new InvalidQueryException(
            JsonText.abbreviated(date)
                + " has the type "
                + OperandCheck.describe(typeOf(date))
                + ", which has no time zone, so the zone "
                + JsonText.abbreviated(literalOrItself(Fields.get(arguments, "timezone")))
                + " would shift its values; omit the zone");
      }
    }
  }

  private static boolean hasZone(Value arguments) {
    Value zone = literalOrItself(Fields.get(arguments, "timezone"));
    return !Missing.is(zone) && !(zone instanceof Value.Text name && UTC.contains(name.value()));
  }

  /** Returns the declared types of the values of an expression that is not translated yet. */
  Set<JavaType> typeOf(Value expression) {
    if (isRoot(expression)) {
      return rootTypes.get();
    }
    String path = pathOf(expression);
    if (!path.isEmpty()) {
      Set<JavaType> types = scope.apply(path).types();
      return types.isEmpty() ? ANY_TYPE : types;
    }
    Value merged = Fields.get(expression, "$mergeObjects");
    for (Value part : merged instanceof Value.ListValue all ? all.values() : List.of(merged)) {
      Set<JavaType> types = Missing.is(part) ? ANY_TYPE : typeOf(part);
      if (types.contains(WHOLE_DOCUMENT) || types.contains(MERGED_DOCUMENT)) {
        return Set.of(MERGED_DOCUMENT);
      }
    }
    for (String operator : KEEPING_TYPE) {
      Value argument = Fields.get(expression, operator);
      if (!Missing.is(argument)) {
        if (operator.equals("$dateTrunc") && hasZone(argument)) {
          return START_IN_ZONE;
        }
        Set<JavaType> types = typeOf(firstArgument(argument));
        boolean isCollected = operator.equals("$push") || operator.equals("$addToSet");
        return isCollected && types.size() == 1
            ? Set.of(new JavaType(List.class, List.copyOf(types)))
            : types;
      }
    }
    return ANY_TYPE;
  }

  private static Value firstArgument(Value arguments) {
    if (arguments instanceof Value.ListValue list) {
      return list.values().isEmpty() ? Value.NULL : list.values().get(0);
    }
    for (String name : List.of("date", "startDate", "input")) {
      if (!Missing.is(Fields.get(arguments, name))) {
        return Fields.get(arguments, name);
      }
    }
    return arguments;
  }

  /** Returns the path that an expression names, or an empty string for another expression. */
  private static String pathOf(Value expression) {
    String text = expression instanceof Value.Text name ? name.value() : "";
    for (String prefix : List.of("$$ROOT.", "$$CURRENT.", "$")) {
      if (text.startsWith(prefix)) {
        String path = text.substring(prefix.length());
        return FieldPath.isPosition(path) ? "" : path;
      }
    }
    return "";
  }

  /** Returns the value of a constant expression, or missing for another expression. */
  private static Value literalOf(Value expression) {
    boolean isComputed =
        expression instanceof Value.ListValue
            || (expression instanceof Value.Text text && text.value().startsWith("$"));
    return isComputed || PathValues.isObject(expression)
        ? Fields.get(expression, "$literal")
        : expression;
  }

  private static Value literalOrItself(Value expression) {
    Value literal = Fields.get(expression, "$literal");
    return Missing.is(literal) ? expression : literal;
  }
}
