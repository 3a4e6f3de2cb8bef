package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.text.TextPattern;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.ModOperator;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.QueryOrder;
import dev.pleach.docdb.internal.value.TypeNames;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** Parses a filter from its document form. */
public final class FilterParser {
  /** The operators that apply to a field path, in the order in which error messages list them. */
  public static final String FIELD_OPERATORS =
      "$eq $ne $gt $gte $lt $lte $in $nin $exists $type $mod $regex $options $size $all $elemMatch"
          + " $not";

  /** The operators that may appear at the top level of a filter, next to field paths. */
  public static final String TOP_LEVEL_OPERATORS = "$and $or $nor $expr $text $comment";

  /**
   * The operator that annotates a filter for human readers. The operator does not affect matching.
   */
  private static final String COMMENT = "$comment";

  static final Map<String, Comparison> COMPARISONS =
      Map.of(
          "$eq", Comparison.EQ,
          "$gt", Comparison.GT,
          "$gte", Comparison.GTE,
          "$lt", Comparison.LT,
          "$lte", Comparison.LTE);

  /**
   * The operators whose operands are literal values. Nothing inside such an operand is interpreted
   * as an operator.
   */
  private static final Set<String> LITERAL_OPERATORS =
      Set.of("$eq", "$ne", "$gt", "$gte", "$lt", "$lte", "$in", "$nin", "$all");

  private static final String EXPR = "$expr";

  /** The options of MongoDB's text search, each with the only value that is supported. */
  private static final Map<String, Value> TEXT_OPTIONS =
      Map.of(
          "$language",
          Value.of("none"),
          "$caseSensitive",
          Value.of(false),
          "$diacriticSensitive",
          Value.of(false));

  private final QueryContext context;
  private final QueryOrder order;

  /** Whether the filter applies to an element of a list and not to a document. */
  private final boolean isForElement;

  /** The views through which a clause, given as its key and its operand, reads a document. */
  private final Map<Map.Entry<String, Value>, List<PathView>> views;

  private FilterParser(QueryContext context, boolean isForElement) {
    this(context, isForElement, Map.of());
  }

  private FilterParser(
      QueryContext context,
      boolean isForElement,
      Map<Map.Entry<String, Value>, List<PathView>> views) {
    this.views = views;
    this.context = context;
    this.order = context.equality();
    this.isForElement = isForElement;
  }

  public static Filter parse(Value.MapValue filter, QueryContext context) {
    return parse(filter, context, Map.of());
  }

  /** Parses a filter whose clauses read the documents through the views of a mapped class. */
  public static Filter parse(
      Value.MapValue filter,
      QueryContext context,
      Map<Map.Entry<String, Value>, List<PathView>> views) {
    return new FilterParser(context, false, views).parse(filter, 1);
  }

  private Filter parse(Value.MapValue filter, int depth) {
    requireDepth(depth);
    List<Filter> parts = new ArrayList<>();
    filter
        .entries()
        .forEach(
            (key, operand) -> {
              if (!key.equals(COMMENT) && !key.equals(EXPR)) {
                parts.add(viewed(key, operand, parseClause(key, operand, depth)));
              }
            });
    // An expression is tested last, so that the other conditions can exclude invalid operands.
    Value expression = filter.entries().get(EXPR);
    if (expression != null) {
      if (isForElement) {
        throw new InvalidQueryException(
            "$expr applies only to a whole document; use $filter inside $expr to test elements");
      }
      parts.add(
          viewed(EXPR, expression, ApiBridge.newFilter(Condition.expression(expression, context))));
    }
    return parts.isEmpty() ? Filter.all() : ApiBridge.joinFilters(parts, Condition::and);
  }

  private Filter viewed(String key, Value operand, Filter clause) {
    List<PathView> found = views.isEmpty() ? null : views.get(Map.entry(key, operand));
    return found == null
        ? clause
        : ApiBridge.withCondition(clause, new ViewedCondition(ApiBridge.condition(clause), found));
  }

  private static void requireDepth(int depth) {
    if (depth > Filter.NESTING_MAX) {
      throw new InvalidQueryException(
          "a filter can be nested at most "
              + Filter.NESTING_MAX
              + " levels deep; flatten the filter");
    }
  }

  private Filter parseClause(String key, Value operand, int depth) {
    return switch (key) {
      case "$and" -> ApiBridge.joinFilters(filters(key, operand, depth), Condition::and);
      case "$or" -> ApiBridge.joinFilters(filters(key, operand, depth), Condition::or);
      case "$nor" -> Filter.not(ApiBridge.joinFilters(filters(key, operand, depth), Condition::or));
      case "$text" -> textSearch(map(key, operand).entries());
      default -> {
        if (key.startsWith("$")) {
          throw new InvalidQueryException(
              "unknown operator "
                  + key
                  + "; expected one of "
                  + TOP_LEVEL_OPERATORS
                  + " or a field path");
        }
        yield ApiBridge.filterAt(key, field(key, operand, depth));
      }
    };
  }

  private static Filter textSearch(Map<String, Value> options) {
    Value search = options.get("$search");
    Map<String, Value> others = new HashMap<>(options);
    others.remove("$search");
    if (search == null || !TEXT_OPTIONS.entrySet().containsAll(others.entrySet())) {
      throw new InvalidQueryException(
          "$text takes {\"$search\": \"words\"}; a search has no $language, and ignores case and accents; got "
              + options.keySet());
    }
    return Filter.text(text("$search", search));
  }

  private List<Filter> filters(String operator, Value operand, int depth) {
    List<Value> values = list(operator, operand);
    if (values.isEmpty()) {
      throw new InvalidQueryException(operator + " takes at least one filter");
    }
    return values.stream().map(value -> parse(map(operator, value), depth + 1)).toList();
  }

  /** Parses the condition on a field, which is either a value or a map of operators. */
  private Condition.FieldCondition field(String path, Value operand, int depth) {
    requireDepth(depth);
    if (!isOperatorMap(path, operand)) {
      return patternLiteral(path, operand)
          .orElseGet(
              () ->
                  Condition.compare(Comparison.EQ, OperandValidator.require(path, operand), order));
    }
    Map<String, Value> operators = ((Value.MapValue) operand).entries();
    if (operators.containsKey("$options")) {
      return withOptions(path, new TreeMap<>(operators), depth);
    }
    if (operators.size() == 1) {
      Map.Entry<String, Value> only = operators.entrySet().iterator().next();
      return operator(path, only.getKey(), only.getValue(), depth);
    }
    List<Condition.FieldCondition> conditions = new ArrayList<>();
    operators.forEach((key, value) -> conditions.add(operator(path, key, value, depth)));
    return Condition.all(conditions);
  }

  /** Parses a map of operators that contains {@code $options}, which modifies {@code $regex}. */
  private Condition.FieldCondition withOptions(
      String path, Map<String, Value> operators, int depth) {
    Value options = operators.remove("$options");
    Value pattern = operators.remove("$regex");
    if (options == null || pattern == null) {
      throw new InvalidQueryException("at '" + path + "': $options requires $regex");
    }
    Condition.FieldCondition regex = regex(path, pattern, text("$options", options));
    return operators.isEmpty()
        ? regex
        : Condition.all(List.of(regex, field(path, Value.of(operators), depth)));
  }

  private static Condition.FieldCondition regex(String path, Value pattern, String options) {
    return Condition.regex(path, text("$regex", pattern), options);
  }

  /** Parses a regular expression in Extended JSON, which also matches an equal value. */
  private static Optional<Condition.FieldCondition> patternLiteral(String path, Value operand) {
    return TextPattern.literal(path, operand)
        .map(
            test -> {
              Operand parts =
                  new Operand(
                      path,
                      Objects.requireNonNull(
                          ((Value.MapValue) operand).entries().get("$regularExpression")));
              return Condition.anyOf(
                  test,
                  keys ->
                      KeyBounds.union(
                          List.of(
                              KeyBounds.ofPattern(
                                  parts.get("pattern").text(), parts.get("options").text(), keys),
                              KeyBounds.within(KeyBounds.bracketOf(operand)))));
            });
  }

  /** Returns true if the operand of a path is a map of operators, and not a literal value. */
  public static boolean isOperatorMap(String path, Value operand) {
    if (!(operand instanceof Value.MapValue map)
        || map.entries().isEmpty()
        || TypedValue.isTyped(map)) {
      return false;
    }
    long operators = map.entries().keySet().stream().filter(key -> key.startsWith("$")).count();
    if (operators > 0 && operators < map.entries().size()) {
      throw new InvalidQueryException(
          "at '" + path + "': operators and fields are mixed: " + map.entries().keySet());
    }
    return operators > 0;
  }

  private Condition.FieldCondition operator(String path, String key, Value operand, int depth) {
    if (key.equals("$all") && isElemMatchList(operand)) {
      return Condition.all(
          list(key, operand).stream().map(one -> field(path, one, depth + 1)).toList());
    }
    if (LITERAL_OPERATORS.contains(key)) {
      OperandValidator.require(path, operand);
    }
    Comparison comparison = COMPARISONS.get(key);
    if (comparison != null) {
      return InfiniteBound.parse(comparison, operand, order)
          .orElseGet(() -> Condition.compare(comparison, operand, order));
    }
    return switch (key) {
      case "$ne" -> Condition.not(Condition.compare(Comparison.EQ, operand, order));
      case "$in" -> in(path, list(key, operand));
      case "$nin" -> Condition.not(in(path, list(key, operand)));
      case "$exists" -> Condition.exists(parseBoolean(key, operand));
      case "$type" ->
          Condition.anyOf(
              TypeNames.parse(operand), _ -> KeyBounds.within(TypeNames.keysOf(operand)));
      case "$mod" ->
          Condition.anyOf(
              ModOperator.parse(list(key, operand)),
              _ -> KeyBounds.within(KeyBounds.bracketOf(Value.of(0L))));
      case "$regex" -> regex(path, operand, "");
      case "$size" -> size(operand);
      case "$all" -> allOf(path, list(key, operand));
      case "$elemMatch" -> elemMatch(path, map(key, operand), depth + 1);
      case "$not" -> Condition.not(negated(path, operand, depth + 1));
      default -> throw unknownOperator(path, key);
    };
  }

  static boolean isOperator(String name) {
    return List.of(FIELD_OPERATORS.split(" ")).contains(name);
  }

  static InvalidQueryException unknownOperator(String path, String operator) {
    return new InvalidQueryException(
        "at '" + path + "': unknown operator " + operator + "; expected one of " + FIELD_OPERATORS);
  }

  /**
   * Parses the operands of {@code $in} or {@code $nin}. Some operands may be regular expressions.
   */
  private Condition.FieldCondition in(String path, List<Value> operands) {
    Condition.requireCount(operands);
    List<Condition.FieldCondition> alternatives = new ArrayList<>();
    alternatives.add(Condition.in(operands, order));
    operands.forEach(one -> patternLiteral(path, one).ifPresent(alternatives::add));
    return alternatives.size() == 1 ? alternatives.get(0) : Condition.any(alternatives);
  }

  private Condition.FieldCondition negated(String path, Value operand, int depth) {
    if (!isOperatorMap(path, operand) && TextPattern.literal(path, operand).isEmpty()) {
      throw new InvalidQueryException("at '" + path + "': $not takes a map of operators");
    }
    return field(path, operand, depth);
  }

  private static Condition.FieldCondition size(Value operand) {
    if (!(operand instanceof Value.Int size) || !size.isInt64() || size.int64() < 0) {
      throw new InvalidQueryException(
          "$size takes a non-negative integer, got " + JsonText.abbreviated(operand));
    }
    long expected = size.int64();
    return Condition.withBounds(
        Condition.list(values -> values.size() == expected),
        _ -> expected == 0 ? KeyBounds.exactly(PathKeys.EMPTY_LIST) : KeyBounds.UNKNOWN);
  }

  /**
   * Returns true if the operand is a non-empty list of {@code $elemMatch} conditions. Each of the
   * conditions must be satisfied by some element.
   */
  private static boolean isElemMatchList(Value operand) {
    return operand instanceof Value.ListValue list
        && !list.values().isEmpty()
        && list.values().stream()
            .allMatch(
                one ->
                    one instanceof Value.MapValue map
                        && map.entries().keySet().equals(Set.of("$elemMatch")));
  }

  private Condition.FieldCondition allOf(String path, List<Value> operands) {
    Condition.requireCount(operands);
    if (operands.isEmpty()) {
      return _ -> false;
    }
    List<Condition.FieldCondition> parts = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    for (Value one : operands) {
      patternLiteral(path, one).ifPresentOrElse(parts::add, () -> values.add(one));
    }
    if (!values.isEmpty()) {
      parts.add(Condition.containsAll(values, order));
    }
    return parts.size() == 1 ? parts.get(0) : Condition.all(parts);
  }

  private Condition.FieldCondition elemMatch(String path, Value.MapValue operand, int depth) {
    ElementFilter element = elementFilter(path, operand, depth);
    return Condition.elementCondition(
        Condition.withConstraint(
            Condition.list(values -> values.stream().anyMatch(element.test())),
            (list, isNegated) ->
                isNegated ? Constraint.UNKNOWN : element.constraint().apply(list)));
  }

  /** A test of one element, and the constraint on the path of a list with such an element. */
  private record ElementFilter(Predicate<Value> test, Function<FieldPath, Constraint> constraint) {}

  /**
   * Parses a condition on the elements of a list. The operand is a map of operators, a filter for
   * elements that are maps, or a literal value.
   */
  public static Predicate<Value> elementTest(Value operand, QueryContext context) {
    if (operand instanceof Value.MapValue map && !TypedValue.isTyped(map)) {
      return new FilterParser(context, true).elementFilter("element", map, 1).test();
    }
    OperandValidator.requireElement(operand);
    return TextPattern.literal("element", operand)
        .orElse(value -> DocumentOrder.equal(value, operand));
  }

  private ElementFilter elementFilter(String path, Value.MapValue operand, int depth) {
    boolean isLogical = operand.entries().keySet().stream().anyMatch(FilterParser::isLogical);
    if (!isLogical && isOperatorMap(path, operand)) {
      Condition.FieldCondition field = field(path, operand, depth);
      return new ElementFilter(
          value -> field.matches(new PathValues(List.of(value), false)),
          list -> DerivedConstraints.ofElement(list, field.constraint(list, false)));
    }
    Filter filter = new FilterParser(context, true).parse(operand, depth);
    return new ElementFilter(
        value -> PathValues.isObject(value) && ApiBridge.condition(filter).matches(value),
        list -> DerivedConstraints.ofObject(list, ApiBridge.condition(filter).constraint(false)));
  }

  private static boolean isLogical(String key) {
    return key.equals(EXPR) || key.equals("$and") || key.equals("$or") || key.equals("$nor");
  }

  /** Parses a boolean operand. A number is true unless the number is 0. */
  private static boolean parseBoolean(String operator, Value operand) {
    if (operand instanceof Value.Bool bool) {
      return bool.value();
    }
    if (operand instanceof Value.Int || operand instanceof Value.Float64) {
      return !operand.equals(Value.of(0L));
    }
    throw new InvalidQueryException(
        operator + " takes true or false, got " + JsonText.abbreviated(operand));
  }

  private static String text(String operator, Value operand) {
    if (operand instanceof Value.Text text) {
      return text.value();
    }
    throw new InvalidQueryException(
        operator + " takes a string, got " + JsonText.abbreviated(operand));
  }

  public static List<Value> list(String operator, Value operand) {
    if (operand instanceof Value.ListValue list) {
      return list.values();
    }
    throw new InvalidQueryException(
        operator + " takes a list, got " + JsonText.abbreviated(operand));
  }

  private static Value.MapValue map(String operator, Value operand) {
    if (operand instanceof Value.MapValue map) {
      return map;
    }
    throw new InvalidQueryException(
        operator + " takes a map, got " + JsonText.abbreviated(operand));
  }
}
