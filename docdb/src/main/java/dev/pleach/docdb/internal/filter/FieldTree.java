package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.Evaluation;
import dev.pleach.docdb.internal.expression.Evaluator;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A tree of paths that selects, removes and computes fields. A path that crosses a list applies to
 * each element. Thread-safe after the last call of {@link #put}.
 */
public final class FieldTree {
  /** Returns the new value at the end of a path, or a missing value to remove the field. */
  interface Action {
    Value apply(Value current, Evaluation evaluation);
  }

  private final boolean retainsOtherFields;
  private final Map<String, FieldTree> children = new LinkedHashMap<>();
  private @Nullable Action action;

  /** Whether this subtree also creates fields that the document lacks. */
  private boolean isComputed;

  FieldTree(boolean retainsOtherFields) {
    this.retainsOtherFields = retainsOtherFields;
  }

  /** Compiles the operand of {@code $addFields}. */
  public static UnaryOperator<Row> addFields(Operand source, QueryContext context) {
    FieldTree tree = new FieldTree(true);
    ExpressionParser parser = new ExpressionParser(context);
    flattenDisjoint(source)
        .forEach(leaf -> tree.compute(FieldPath.parse(leaf.subject()), parser.parse(leaf)));
    return row -> row.with(tree.transform(row.value(), new Evaluation(context, row)));
  }

  /** Flattens nested maps. The subject of each resulting operand is its dotted path. */
  static List<Operand> flatten(String prefix, Value.MapValue source) {
    List<Operand> leaves = new ArrayList<>();
    for (String name : Fields.names(source)) {
      Value value = Fields.get(source, name);
      if (PathValues.isObject(value)
          && !ExpressionParser.isOperator(value)
          && !value.equals(Document.EMPTY.toValue())) {
        leaves.addAll(flatten(prefix + name + ".", (Value.MapValue) value));
      } else {
        leaves.add(new Operand(prefix + name, value));
      }
    }
    return leaves;
  }

  static List<Operand> flattenDisjoint(Operand source) {
    List<Operand> leaves = flatten("", source.map());
    FieldPath.requireDisjoint(
        leaves.stream().map(leaf -> FieldPath.parse(leaf.subject())).toList(),
        (one, other) ->
            new InvalidQueryException(
                source.subject()
                    + " names both '"
                    + one
                    + "' and '"
                    + other
                    + "'; remove one of them"));
    return leaves;
  }

  void compute(FieldPath path, Evaluator expression) {
    put(path, true, (_, evaluation) -> expression.evaluate(evaluation));
  }

  /** Adds a path. The action of a path takes precedence over the actions of longer paths. */
  void put(FieldPath path, boolean createsField, Action leafAction) {
    FieldTree node = this;
    isComputed |= createsField;
    for (String part : path.parts()) {
      node = node.children.computeIfAbsent(part, _ -> new FieldTree(retainsOtherFields));
      node.isComputed |= createsField;
    }
    node.action = leafAction;
  }

  /** Applies the tree to a document. */
  Value transform(Value document, Evaluation evaluation) {
    return retainsOtherFields && children.isEmpty() ? document : apply(document, evaluation);
  }

  private Value apply(Value value, Evaluation evaluation) {
    if (action != null) {
      Value result = action.apply(value, evaluation);
      if (isComputed) {
        evaluation.measureOutput(result);
      }
      return result;
    }
    if (value instanceof Value.ListValue list) {
      evaluation.retainOutput(HeapSize.shallow(list));
      return Value.of(
          list.values().stream()
              .map(element -> apply(element, evaluation))
              .filter(element -> !Missing.is(element))
              .toList());
    }
    if (PathValues.isObject(value)) {
      return applyToMap((Value.MapValue) value, evaluation);
    }
    if (isComputed) {
      return applyToMap(Document.EMPTY.toValue(), evaluation);
    }
    return retainsOtherFields ? value : Missing.VALUE;
  }

  private Value applyToMap(Value.MapValue map, Evaluation evaluation) {
    Map<String, Value> fields = new LinkedHashMap<>();
    for (String name : Fields.names(map)) {
      FieldTree child = children.get(name);
      if (child != null && !child.isComputed) {
        Fields.put(fields, name, child.apply(Fields.get(map, name), evaluation));
      } else if (retainsOtherFields) {
        fields.put(name, Fields.get(map, name));
      }
    }
    children.forEach(
        (name, child) -> {
          if (child.isComputed) {
            Fields.put(fields, name, child.apply(Fields.get(map, name), evaluation));
          }
        });
    evaluation.retainOutput(HeapSize.ofMap(fields.size()));
    return Fields.of(fields);
  }
}
