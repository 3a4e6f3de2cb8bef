package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.internal.expression.ArrayOperators;
import dev.pleach.docdb.internal.expression.Evaluation;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.LogicOperators;
import dev.pleach.docdb.internal.expression.Numbers;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Missing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Selects and computes the fields that a query or a {@code $project} stage returns. Immutable.
 *
 * @param selected the flags and expressions, each with its path as the subject
 * @param isStage false if the list operators of a find are allowed
 */
public record Projection(List<Operand> selected, List<FieldPath> excluded, boolean isStage) {
  public static final Projection ALL = new Projection(List.of(), List.of(), false);

  private static final FieldPath ID = FieldPath.parse(Document.ID);
  private static final String POSITIONAL = ".$";

  public Projection {
    if (selected.size() + excluded.size() > Update.PATHS_MAX) {
      throw new InvalidQueryException("a projection has at most " + Update.PATHS_MAX + " paths");
    }
  }

  /**
   * Returns a copy that includes only the given paths and {@code _id}. The paths replace the
   * previously included paths.
   */
  public Projection only(String... paths) {
    List<Operand> flags = new ArrayList<>(List.of(new Operand(Document.ID, Value.of(true))));
    Arrays.stream(paths).forEach(path -> flags.add(new Operand(path, Value.of(true))));
    return new Projection(flags, excluded, isStage);
  }

  public Projection without(String... paths) {
    List<FieldPath> extended = new ArrayList<>(excluded);
    Arrays.stream(paths).forEach(path -> extended.add(FieldPath.parse(path)));
    return new Projection(selected, extended, isStage);
  }

  /** Returns a copy with other paths and expressions. A computed field keeps its name. */
  public Projection withPaths(UnaryOperator<String> names, UnaryOperator<Value> expressions) {
    return new Projection(
        selected.stream()
            .map(
                leaf ->
                    isFlag(leaf) || isSlice(leaf) || isElemMatch(leaf)
                        ? new Operand(names.apply(leaf.subject()), leaf.value())
                        : new Operand(leaf.subject(), expressions.apply(leaf.value())))
            .toList(),
        excluded.stream().map(path -> FieldPath.parse(names.apply(path.toString()))).toList(),
        isStage);
  }

  public static Projection parse(Document document) {
    return parse(FieldTree.flatten("", document.toValue()), false);
  }

  public static Projection parseStage(Operand source) {
    if (source.map().entries().isEmpty()) {
      throw source.invalid("at least one path, such as {\"title\": 1}");
    }
    return parse(FieldTree.flattenDisjoint(source), true);
  }

  private static Projection parse(List<Operand> leaves, boolean isStage) {
    List<Operand> selected = new ArrayList<>();
    List<FieldPath> excluded = new ArrayList<>();
    for (Operand leaf : leaves) {
      if (leaf.value().equals(Document.EMPTY.toValue())) {
        throw new InvalidQueryException(
            "at '"
                + leaf.subject()
                + "': a projection takes at least one path, such as {\"title\": 1}");
      }
      if (isFlag(leaf) && !LogicOperators.isTrue(leaf.value())) {
        excluded.add(FieldPath.parse(leaf.subject()));
      } else {
        selected.add(leaf);
      }
    }
    boolean excludesFields = excluded.stream().anyMatch(path -> !path.equals(ID));
    selected.removeIf(leaf -> excludesFields && isFlag(leaf) && leaf.subject().equals(Document.ID));
    Projection projection = new Projection(selected, excluded, isStage);
    if (excludesFields && projection.isInclusion()) {
      throw new InvalidQueryException(
          "a projection cannot mix included and excluded fields, except for _id; got both "
              + selected.stream().map(Operand::subject).toList()
              + " and "
              + excluded);
    }
    return projection;
  }

  private static boolean isFlag(Operand leaf) {
    return leaf.value() instanceof Value.Bool || Numbers.isNumber(leaf.value());
  }

  private boolean isSlice(Operand leaf) {
    return !isStage
        && leaf.optional("$slice")
            .filter(slice -> slice.oneOrMany().stream().allMatch(Projection::isFlag))
            .isPresent();
  }

  private boolean isElemMatch(Operand leaf) {
    return !isStage && leaf.get("$elemMatch").isPresent();
  }

  /** Returns true if the fields that this projection does not name are omitted. */
  public boolean isInclusion() {
    boolean excludesFields = excluded.stream().anyMatch(path -> !path.equals(ID));
    return selected.stream()
        .anyMatch(
            leaf ->
                SortOrder.isScore(leaf.value())
                    ? isStage && !excludesFields
                    : isElemMatch(leaf) ? !excludesFields : !isSlice(leaf));
  }

  /** Returns true if this projection may read the text score. */
  public boolean hasExpressions() {
    return !selected.stream().allMatch(Projection::isFlag);
  }

  /**
   * Compiles this projection.
   *
   * @param filter selects the element of a positional path
   */
  public UnaryOperator<Row> bind(QueryContext context, Condition filter) {
    FieldTree removals = new FieldTree(true);
    excluded.forEach(path -> removals.put(path, false, (_, _) -> Missing.VALUE));
    FieldTree selection = new FieldTree(!isInclusion());
    if (isInclusion()
        && selected.stream().noneMatch(leaf -> leaf.subject().startsWith(Document.ID + "."))) {
      selection.put(ID, false, (value, _) -> value);
    }
    selected.forEach(leaf -> add(selection, leaf, context, filter));
    return row -> {
      Evaluation evaluation = new Evaluation(context, row);
      return row.with(removals.transform(selection.transform(row.value(), evaluation), evaluation));
    };
  }

  private void add(FieldTree tree, Operand leaf, QueryContext context, Condition filter) {
    String name = leaf.subject();
    if (isFlag(leaf) && name.endsWith(POSITIONAL)) {
      FieldPath path = FieldPath.parse(name.substring(0, name.length() - POSITIONAL.length()));
      tree.put(path, false, (value, evaluation) -> matchedElement(value, path, filter, evaluation));
    } else if (isFlag(leaf)) {
      tree.put(FieldPath.parse(name), false, (value, _) -> value);
    } else if (isSlice(leaf)) {
      tree.put(FieldPath.parse(name), false, slice(leaf.onlyField("one operator")));
    } else if (isElemMatch(leaf)) {
      Predicate<Value> test =
          FilterParser.elementTest(leaf.onlyField("one operator").map(), context);
      tree.put(FieldPath.parse(name), false, (value, _) -> firstMatch(value, test));
    } else {
      tree.compute(FieldPath.parse(name), new ExpressionParser(context).parse(leaf));
    }
  }

  private static FieldTree.Action slice(Operand slice) {
    List<Operand> bounds = slice.oneOrMany();
    if (slice.value() instanceof Value.ListValue && bounds.size() != 2) {
      throw slice.invalid("a count, or a start and a count");
    }
    long first = bounds.get(0).offset();
    long start = bounds.size() == 2 ? first : Math.min(first, 0);
    long count = bounds.size() == 2 ? bounds.get(1).atLeast(1) : Math.abs(first);
    return (value, _) ->
        value instanceof Value.ListValue list
            ? Value.of(ArrayOperators.slice(list.values(), start, count))
            : value;
  }

  private static Value firstMatch(Value value, Predicate<Value> test) {
    return value instanceof Value.ListValue list
        ? list.values().stream()
            .filter(test)
            .findFirst()
            .map(element -> Value.of(List.of(element)))
            .orElse(Missing.VALUE)
        : Missing.VALUE;
  }

  private static Value matchedElement(
      Value value, FieldPath path, Condition filter, Evaluation evaluation) {
    if (!(value instanceof Value.ListValue) && path.valueIn(evaluation.row().value()).isPresent()) {
      return value;
    }
    List<Condition.ElementCondition> conditions =
        filter.elementConditions().stream().filter(one -> one.appliesToElementsOf(path)).toList();
    Value match =
        firstMatch(
            value,
            element ->
                conditions.stream()
                    .allMatch(one -> one.matchesReplacement(path, Value.of(List.of(element)))));
    if (conditions.isEmpty() || Missing.is(match)) {
      throw evaluation.error(
          "'"
              + path
              + ".$' needs a list at that path with one element that matches the filter; use $elemMatch in the filter");
    }
    return match;
  }
}
