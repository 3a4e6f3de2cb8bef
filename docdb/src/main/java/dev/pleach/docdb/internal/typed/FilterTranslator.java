package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.mapping.JavaType;
import dev.pleach.docdb.internal.typed.MappedClass.Path;
import dev.pleach.docdb.internal.typed.ObjectViews.Depth;
import dev.pleach.docdb.internal.typed.OperandCheck.Use;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Translates one filter on the objects of a class to a filter on the stored documents. The result
 * has stored names, compares zoned times by their instants, has a list of constants in place of a
 * range of an enum, and names the views through which each clause reads a document. Without a
 * strict check, a clause that no object can satisfy tests the stored values. Not thread-safe.
 */
final class FilterTranslator {
  private static final Set<String> LOGICAL = Set.of("$and", "$or", "$nor");
  private static final Set<String> RANGES = Set.of("$gt", "$gte", "$lt", "$lte");
  private static final Set<String> EQUALITIES = Set.of("$eq", "$ne");
  private static final Set<String> LISTS = Set.of("$in", "$nin", "$all");

  /** These operators ask about the stored form, so they see no default. */
  private static final Set<String> OF_STORED_FORM = Set.of("$exists", "$type");

  private final MappedClass mapped;
  private final OperandCheck check;
  private final Function<String, Path> scope;

  /** An update changes the lists that its views have read, so they must keep their elements. */
  private final boolean isUpdate;

  /** Receives each translated clause, as its key and its operand, with the views of the clause. */
  private final BiConsumer<Map.Entry<String, Value>, List<PathView>> onViews;

  private final List<Path> undecidable = new ArrayList<>();

  private FilterTranslator(
      OperandCheck check,
      Function<String, Path> scope,
      boolean isUpdate,
      BiConsumer<Map.Entry<String, Value>, List<PathView>> onViews) {
    this.mapped = check.mapped();
    this.check = check;
    this.scope = scope;
    this.isUpdate = isUpdate;
    this.onViews = onViews;
  }

  /**
   * Translates a filter whose operands are converted.
   *
   * @param scope resolves the paths of the filter
   * @param selectsUnknown whether the filter selects a document if an unknown enum constant makes a
   *     range undecidable. A query must report such a document, and a write must not change it
   */
  static Filter translate(
      Filter filter, OperandCheck check, Function<String, Path> scope, boolean selectsUnknown) {
    return translate(filter, check, scope, selectsUnknown, new ArrayList<>());
  }

  /** Translates a filter, and adds the paths at which a range may be undecidable to a list. */
  static Filter translate(
      Filter filter,
      OperandCheck check,
      Function<String, Path> scope,
      boolean selectsUnknown,
      List<Path> undecidable) {
    Map<Map.Entry<String, Value>, List<PathView>> views = new HashMap<>();
    Value source = ApiBridge.filterValue(filter);
    FilterTranslator translator = new FilterTranslator(check, scope, false, views::put);
    Value stored = translator.filter(source, selectsUnknown);
    if (selectsUnknown) {
      undecidable.addAll(translator.undecidable);
    }
    return views.isEmpty() && stored.equals(source)
        ? filter
        : ApiBridge.viewedFilter((Value.MapValue) stored, views);
  }

  /** Translates a condition on the elements of a list, such as the operand of {@code $pull}. */
  static Value translateElement(
      Value condition, Path list, OperandCheck check, List<PathView> views) {
    return new FilterTranslator(check, check::resolve, true, (_, _) -> {})
        .element(list, condition, views);
  }

  private Value filter(Value filter, boolean selectsUnknown) {
    List<Value> clauses = new ArrayList<>();
    for (Map.Entry<String, Value> clause : ((Value.MapValue) filter).entries().entrySet()) {
      String key = clause.getKey();
      Value operand = clause.getValue();
      if (LOGICAL.contains(key)) {
        List<Value> parts = new ArrayList<>();
        for (Value part : ((Value.ListValue) operand).values()) {
          parts.add(filter(part, selectsUnknown != key.equals("$nor")));
        }
        clauses.add(entry(key, Value.of(parts)));
      } else if (key.equals("$expr")) {
        ExpressionTranslator expression = new ExpressionTranslator(check, scope, Set::of);
        clauses.add(viewed(key, expression.translate(operand), expression.views()));
      } else if (key.startsWith("$")) {
        clauses.add(entry(key, operand));
      } else {
        addClauses(scope.apply(key), operand, selectsUnknown, clauses);
      }
    }
    return allOf(clauses);
  }

  /** Joins clauses. An expression stays last, so that the other clauses can exclude documents. */
  private static Value allOf(List<Value> clauses) {
    if (clauses.size() == 1) {
      return clauses.get(0);
    }
    Map<String, Value> joined = new HashMap<>();
    List<Value> others = new ArrayList<>();
    for (Value clause : clauses) {
      String key = ((Value.MapValue) clause).entries().keySet().iterator().next();
      if (key.equals("$and") || joined.putIfAbsent(key, Fields.get(clause, key)) != null) {
        others.addAll(
            key.equals("$and") ? FilterParser.list(key, Fields.get(clause, key)) : List.of(clause));
      }
    }
    if (!others.isEmpty()) {
      joined.put("$and", Value.of(others));
    }
    return Value.of(joined);
  }

  /** Adds one clause for each operator, because the operators may need other paths and views. */
  private void addClauses(Path path, Value condition, boolean selectsUnknown, List<Value> clauses) {
    if (!check.isKnown(path)) {
      clauses.add(entry(path.name(), condition));
    } else if (!FilterParser.isOperatorMap(path.name(), condition)) {
      clauses.add(
          isPattern(condition)
              ? clause(path, "$in", Value.of(List.of(condition)), selectsUnknown)
              : clause(path, "$eq", condition, selectsUnknown));
    } else {
      Map<String, Value> regex = new HashMap<>();
      ((Value.MapValue) condition)
          .entries()
          .forEach(
              (name, operand) -> {
                if (name.equals("$regex") || name.equals("$options")) {
                  regex.put(name, operand);
                } else {
                  clauses.add(clause(path, name, operand, selectsUnknown));
                }
              });
      if (!regex.isEmpty()) {
        boolean isText = check.accepts(path, Fields.get(condition, "$regex"), Use.TEXT);
        clauses.add(viewed(path.name(), Value.of(regex), isText ? viewOf(path, false) : List.of()));
      }
    }
  }

  private Value clause(Path path, String operator, Value operand, boolean selectsUnknown) {
    if (operator.equals("$not")) {
      List<Value> negated = new ArrayList<>();
      addClauses(path, operand, !selectsUnknown, negated);
      return entry("$nor", Value.of(List.of(allOf(negated))));
    }
    if (check.isStrict() && mapped.isSet(path.types())) {
      boolean isAny = operator.equals("$in") || operator.equals("$nin");
      List<Value> operands = isAny ? FilterParser.list(operator, operand) : List.of(operand);
      if ((isAny || EQUALITIES.contains(operator))
          && operands.stream().anyMatch(FilterTranslator::hasElements)) {
        return entry(
            operator.startsWith("$n") ? "$nor" : "$or",
            Value.of(operands.stream().map(one -> equalSet(path, one)).toList()));
      }
    }
    if (comparesInstants(path, operator, operand)) {
      return clause(instantOf(path), operator, toInstants(operand), selectsUnknown);
    }
    boolean isInstant = path.name().endsWith("." + MappedClass.INSTANT) && isInstantOfZoned(path);
    List<PathView> views = new ArrayList<>();
    Value condition = operator(path, operator, isInstant ? toInstants(operand) : operand, views);
    Value selected = Fields.get(condition, "$in");
    boolean isUndecidable =
        RANGES.contains(operator) && !Missing.is(selected) && mayBeUnknown(path);
    if (isUndecidable) {
      undecidable.add(path);
    }
    if (isUndecidable && selectsUnknown) {
      List<Value> excluded = new ArrayList<>(mapped.constantsOf(path.types()));
      excluded.removeAll(FilterParser.list(operator, selected));
      excluded.add(Value.NULL);
      condition = entry("$nin", Value.of(excluded));
    }
    return viewed(path.name(), condition, views);
  }

  private static boolean hasElements(Value operand) {
    return operand instanceof Value.ListValue list && !list.values().isEmpty();
  }

  /** A set equals a list if the set has all the elements and no other, in any stored order. */
  private Value equalSet(Path path, Value operand) {
    if (!hasElements(operand)) {
      return clause(path, "$in", Value.of(List.of(operand)), false);
    }
    int dot = path.name().lastIndexOf('.');
    if (dot > 0 && scope.apply(path.name().substring(0, dot)).isInList()) {
      throw new InvalidQueryException(
          "'"
              + path.name()
              + "' is a set inside a list; compare the set in elemMatch"
              + OperandCheck.REMEDY);
    }
    Value other = entry("$elemMatch", entry("$nin", operand));
    return allOf(List.of(clause(path, "$all", operand, false), clause(path, "$not", other, false)));
  }

  private boolean mayBeUnknown(Path path) {
    JavaType type = mapped.paths().elementOf(path.types().iterator().next());
    return !path.isInList() && Missing.is(mapped.views().fallbackOf(type));
  }

  /** Translates one operator, and adds the views that the operator needs. */
  private Value operator(Path path, String operator, Value given, List<PathView> views) {
    boolean isComparison =
        RANGES.contains(operator) || EQUALITIES.contains(operator) || LISTS.contains(operator);
    Value operand = isComparison ? mapped.normalizeOperand(path.types(), given) : given;
    if (OF_STORED_FORM.contains(operator) || !isPossible(path, operator, operand)) {
      if (path.types().isEmpty() && !mapped.classes().isEmpty() && check.isLifted(path)) {
        views.addAll(viewOf(path, false));
      }
      return entry(operator, operand);
    }
    if (operator.equals("$elemMatch")) {
      views.addAll(viewOf(path, false));
      return entry(operator, element(path, operand, views));
    }
    if (operator.equals("$all") && isElementMatches(operand)) {
      List<Value> all = new ArrayList<>();
      for (Value one : FilterParser.list(operator, operand)) {
        all.add(operator(path, "$elemMatch", Fields.get(one, "$elemMatch"), views));
      }
      return entry(operator, Value.of(all));
    }
    boolean hasObject = OperandCheck.hasObject(operand);
    if (operator.equals("$size") && check.isStrict() && !isUpdate) {
      check.view(path, Depth.SHOWN).ifPresent(views::add);
    } else {
      views.addAll(viewOf(path, hasObject));
    }
    if (isComparison && !check.isLifted(path)) {
      List<Value> operands =
          LISTS.contains(operator) ? FilterParser.list(operator, operand) : List.of(operand);
      mapped.views().near(path, operator, operands).ifPresent(views::add);
    }
    List<Value> constants = mapped.constantsOf(path.types());
    int rank = constants.indexOf(operand);
    if (rank >= 0 && RANGES.contains(operator)) {
      int split = operator.equals("$gt") || operator.equals("$lte") ? rank + 1 : rank;
      boolean isAbove = operator.startsWith("$g");
      return entry(
          "$in",
          Value.of(constants.subList(isAbove ? split : 0, isAbove ? constants.size() : split)));
    }
    return entry(operator, hasObject ? check.normalize(path, operand) : operand);
  }

  private boolean isPossible(Path path, String operator, Value operand) {
    if (RANGES.contains(operator)) {
      return mapped.isZonedTime(path.types())
          ? check.refuse(path, "a range with the bound " + operand)
          : check.accepts(path, operand, Use.BOUND);
    }
    if (EQUALITIES.contains(operator)) {
      return check.accepts(path, operand, Use.EQUALITY);
    }
    if (LISTS.contains(operator) && !isElementMatches(operand)) {
      // One possible operand needs the view, but a strict check must see all operands.
      boolean hasPossible = false;
      for (Value one : FilterParser.list(operator, operand)) {
        hasPossible |= check.accepts(path, one, isPattern(one) ? Use.TEXT : Use.EQUALITY);
      }
      return hasPossible;
    }
    if (operator.equals("$mod")) {
      return check.accepts(path, Value.of(0), Use.BOUND);
    }
    return !(operator.equals("$size") || operator.equals("$elemMatch")) || check.isList(path);
  }

  /** Translates a condition that one element must satisfy. */
  private Value element(Path list, Value condition, List<PathView> views) {
    if (!PathValues.isObject(condition)) {
      Value all = operator(list, "$in", Value.of(List.of(condition)), views);
      return FilterParser.list("$in", Fields.get(all, "$in")).get(0);
    }
    Map<String, Value> operators = ((Value.MapValue) condition).entries();
    if (operators.keySet().stream().noneMatch(FilterTranslator::isFieldOperator)) {
      return new FilterTranslator(
              check, name -> child(list, name), isUpdate, (_, more) -> views.addAll(more))
          .filter(condition, false);
    }
    Map<String, Value> translated = new HashMap<>();
    operators.forEach(
        (name, operand) -> {
          Value one =
              name.equals("$not")
                  ? entry(name, element(list, operand, views))
                  : operator(list, name, operand, views);
          ((Value.MapValue) one)
              .entries()
              .forEach((key, value) -> translated.merge(key, value, FilterTranslator::intersect));
        });
    return Value.of(translated);
  }

  private static boolean isFieldOperator(String key) {
    return key.startsWith("$") && !LOGICAL.contains(key) && !key.equals("$comment");
  }

  /** Joins the lists of two {@code $in} operators that the same element must satisfy. */
  private static Value intersect(Value left, Value right) {
    List<Value> common = new ArrayList<>(FilterParser.list("$in", left));
    common.retainAll(FilterParser.list("$in", right));
    return Value.of(common);
  }

  private Path child(Path parent, String name) {
    Path child =
        parent.stored().isPresent()
            ? mapped.resolve(parent.stored().get() + "." + name)
            : mapped.below(parent.name(), parent.types(), MappedClass.split(name));
    return child.withName(name);
  }

  private Path instantOf(Path zoned) {
    return child(zoned, MappedClass.INSTANT).withName(zoned.name() + "." + MappedClass.INSTANT);
  }

  /** Two zoned times are equal only with the same zone, but the zone does not affect the order. */
  private boolean comparesInstants(Path path, String operator, Value operand) {
    if (!mapped.isZonedTime(path.types())) {
      return false;
    }
    List<Value> operands =
        LISTS.contains(operator) ? FilterParser.list(operator, operand) : List.of(operand);
    return RANGES.contains(operator)
        ? isDate(toInstants(operand))
        : operands.stream().anyMatch(FilterTranslator::isDate);
  }

  private boolean isInstantOfZoned(Path path) {
    String parent = path.name().substring(0, path.name().lastIndexOf('.'));
    return mapped.isZonedTime(scope.apply(parent).types());
  }

  /** Replaces a zoned time, or the zoned times of a list, with their instants. */
  static Value toInstants(Value operand) {
    if (operand instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(FilterTranslator::toInstants).toList());
    }
    Value instant = Fields.get(operand, MappedClass.INSTANT);
    return !Missing.is(instant) && isDate(instant) ? instant : operand;
  }

  private static boolean isDate(Value value) {
    return TypedValue.instant(value).isPresent();
  }

  private static boolean isPattern(Value operand) {
    return !Missing.is(Fields.get(operand, "$regularExpression"));
  }

  private static boolean isElementMatches(Value operand) {
    return operand instanceof Value.ListValue list
        && !list.values().isEmpty()
        && !Missing.is(Fields.get(list.values().get(0), "$elemMatch"));
  }

  private List<PathView> viewOf(Path path, boolean isExact) {
    Depth depth = isExact ? Depth.EXACT : Depth.SHALLOW;
    return (isUpdate ? check.inputView(path, depth) : check.view(path, depth))
        .map(List::of)
        .orElse(List.of());
  }

  private Value viewed(String key, Value operand, List<PathView> views) {
    if (!views.isEmpty()) {
      onViews.accept(
          Map.entry(key, operand), views.size() == 1 ? views : views.stream().distinct().toList());
    }
    return entry(key, operand);
  }

  private static Value entry(String key, Value value) {
    return Value.of(Map.of(key, value));
  }
}
