package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An equality between a path of the joined collection and the variables of a {@code $lookup}. The
 * equality selects the candidates for the pipeline, which would otherwise read the whole collection
 * for each outer document.
 *
 * @param keys an expression for the list of values, one of which the path must have or contain
 */
record JoinCondition(FieldPath path, Value keys) {
  /** Finds an equality that every document must satisfy to match a filter or an expression. */
  static Optional<JoinCondition> find(Value source) {
    Value expression = Fields.get(source, "$expr");
    if (!Missing.is(expression)) {
      return find(expression);
    }
    if (Fields.get(source, "$and") instanceof Value.ListValue parts) {
      return parts.values().stream().flatMap(part -> find(part).stream()).findFirst();
    }
    for (String operator : List.of("$eq", "$in")) {
      if (Fields.get(source, operator) instanceof Value.ListValue pair) {
        Value left = pair.values().get(0);
        Value right = pair.values().get(1);
        return of(left, operator.equals("$in") ? right : Value.of(List.of(right)))
            .or(() -> of(right, Value.of(List.of(left))));
      }
    }
    return Optional.empty();
  }

  private static Optional<JoinCondition> of(Value field, Value keys) {
    boolean dependsOnlyOnVariables =
        contains(keys, text -> text.startsWith("$$"))
            && !contains(keys, JoinCondition::readsDocument);
    return dependsOnlyOnVariables && field instanceof Value.Text path && isPath(path.value())
        ? Optional.of(new JoinCondition(FieldPath.parse(path.value().substring(1)), keys))
        : Optional.empty();
  }

  private static boolean isPath(String text) {
    return text.startsWith("$") && !text.startsWith("$$");
  }

  private static boolean readsDocument(String text) {
    return isPath(text) || text.startsWith("$$ROOT") || text.startsWith("$$CURRENT");
  }

  /** Tests the strings of an expression. The operators with an implicit input count as paths. */
  private static boolean contains(Value expression, Predicate<String> test) {
    if (expression instanceof Value.ListValue list) {
      return list.values().stream().anyMatch(part -> contains(part, test));
    }
    if (expression instanceof Value.MapValue map) {
      return Stream.of("$getField", "$meta", "$rand")
              .filter(map.entries()::containsKey)
              .anyMatch(test)
          || map.entries().values().stream().anyMatch(part -> contains(part, test));
    }
    return expression instanceof Value.Text text && test.test(text.value());
  }

  /** Returns the keys for one outer document, or empty if all documents must be examined. */
  Optional<List<Value>> keys(QueryContext variables) {
    try {
      // A path through a list evaluates to a list that is not stored, and that no key can find.
      return new ExpressionParser(variables).function(keys).apply(Row.of(Value.NULL))
                  instanceof Value.ListValue list
              && list.values().stream().noneMatch(Value.ListValue.class::isInstance)
          ? Optional.of(list.values())
          : Optional.empty();
    } catch (InvalidQueryException _) {
      return Optional.empty(); // An earlier condition of the pipeline may prevent the failure.
    }
  }
}
