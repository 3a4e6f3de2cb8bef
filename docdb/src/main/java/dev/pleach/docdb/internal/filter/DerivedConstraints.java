package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.NonFiniteOrder;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Derives the constraints of {@code $elemMatch} and {@code $expr}, which an index can narrow but
 * not decide.
 */
final class DerivedConstraints {
  private DerivedConstraints() {}

  /** Returns the constraint on a list of which one element satisfies some operators. */
  static Constraint ofElement(FieldPath list, Constraint operators) {
    // The operators also search a nested list, which has only one key.
    KeyRanges nestedLists = KeyBounds.bracketOf(Value.of(List.<Value>of()));
    return new Constraint(
        List.of(
            new PathConstraint(
                list,
                (order, shape) ->
                    KeyBounds.within(
                        shape == PathKeys.Shape.LIST
                            ? intersect(operators.required(), order).union(nestedLists)
                            : KeyRanges.NONE))),
        List.of(),
        false);
  }

  /** Returns the constraint on a list of which one object satisfies a filter. */
  static Constraint ofObject(FieldPath list, Constraint filter) {
    List<PathConstraint> required = new ArrayList<>();
    for (PathConstraint field : filter.required()) {
      List<String> parts = new ArrayList<>(list.parts());
      parts.addAll(field.path().parts());
      required.add(
          new PathConstraint(
              new FieldPath(parts),
              (order, shape) -> {
                boolean isDirectField = field.path().parts().size() == 1;
                if (isDirectField && shape != PathKeys.Shape.LIST) {
                  // The object has one key, which must satisfy all conditions on the field.
                  return KeyBounds.within(
                      intersect(
                          filter.required().stream()
                              .filter(other -> other.path().equals(field.path()))
                              .toList(),
                          order));
                }
                // The keys of other objects replace the placeholder of an object without keys.
                KeyRanges possible = field.bounds(order, PathKeys.Shape.LIST).possible();
                return !isDirectField && possible.containsAll(PathKeys.NO_OBJECTS)
                    ? KeyBounds.UNKNOWN
                    : KeyBounds.within(possible);
              }));
    }
    return new Constraint(
        required,
        filter.choices().stream()
            .map(choice -> choice.stream().map(alternative -> ofObject(list, alternative)).toList())
            .toList(),
        false);
  }

  private static KeyRanges intersect(List<PathConstraint> conditions, QueryOrder order) {
    KeyRanges common = KeyRanges.ALL;
    for (PathConstraint condition : conditions) {
      common = common.intersect(condition.bounds(order, PathKeys.Shape.SINGLE).possible());
    }
    return common;
  }

  /** Returns the constraint of a valid expression that compares paths with constants. */
  static Constraint ofExpression(Value source, QueryOrder order) {
    if (Fields.get(source, "$and") instanceof Value.ListValue parts) {
      List<Constraint> all =
          parts.values().stream().map(part -> ofExpression(part, order)).toList();
      // Any other operator could fail, and an index must not hide the failure.
      return all.contains(Constraint.UNKNOWN) ? Constraint.UNKNOWN : Constraint.and(all);
    }
    for (Map.Entry<String, Comparison> operator : FilterParser.COMPARISONS.entrySet()) {
      if (Fields.get(source, operator.getKey()) instanceof Value.ListValue pair
          && pair.values().get(0) instanceof Value.Text path
          && path.value().lastIndexOf('$') == 0) {
        Value second = pair.values().get(1);
        Value literal = Fields.get(second, "$literal");
        Value operand = Missing.is(literal) ? second : literal;
        if (!(second instanceof Value.Text text && text.value().startsWith("$"))
            && !(operand instanceof Value.ListValue)
            && !PathValues.isObject(operand)) {
          return Constraint.of(
              new PathConstraint(
                  FieldPath.parse(path.value().substring(1)),
                  (keys, shape) -> compare(operator.getValue(), operand, order, keys, shape)),
              false);
        }
      }
    }
    return Constraint.UNKNOWN;
  }

  /**
   * Unlike a filter, an expression compares values of different types, and compares a list as a
   * whole. The keys of NaN and the infinities sort last, although these values compare as numbers.
   */
  private static KeyBounds compare(
      Comparison comparison,
      Value operand,
      QueryOrder order,
      QueryOrder keys,
      PathKeys.Shape shape) {
    KeyRanges sameType = KeyBounds.of(comparison, operand, order, keys).possible();
    if (comparison == Comparison.EQ) {
      return KeyBounds.within(sameType);
    }
    KeyRange bracket = KeyBounds.bracketOf(operand).span();
    KeyRanges otherTypes =
        comparison == Comparison.GT || comparison == Comparison.GTE
            ? KeyRanges.of(new KeyRange(bracket.below(), OrderedKey.ANY.below()))
            : KeyRanges.of(new KeyRange(OrderedKey.ANY.from(), bracket.from()))
                .union(KeyBounds.bracketOf(NonFiniteOrder.INFINITY));
    return shape == PathKeys.Shape.SINGLE && !NonFiniteOrder.isNonFinite(operand)
        ? KeyBounds.within(sameType.union(otherTypes))
        : KeyBounds.UNKNOWN;
  }
}
