package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests one clause of a filter on the values that a mapped class reads from a document. */
record ViewedCondition(Condition clause, List<PathView> views) implements Condition {
  @Override
  public boolean matches(Value root) {
    return clause.matches(PathView.readAll(views, root));
  }

  @Override
  public Map<FieldPath, Value> equalities() {
    return clause.equalities();
  }

  @Override
  public List<ElementCondition> elementConditions() {
    return clause.elementConditions();
  }

  @Override
  public boolean needsContext() {
    return clause.needsContext();
  }

  @Override
  public Constraint constraint(boolean isNegated) {
    return onStoredValues(clause.constraint(isNegated));
  }

  private Constraint onStoredValues(Constraint constraint) {
    List<PathConstraint> required = new ArrayList<>();
    for (PathConstraint given : constraint.required()) {
      PathConstraint widened = given;
      for (PathView view : views) {
        widened = view.path().equals(given.path()) ? widen(widened, view) : widened;
      }
      required.add(widened);
    }
    List<List<Constraint>> choices = new ArrayList<>();
    for (List<Constraint> choice : constraint.choices()) {
      choices.add(choice.stream().map(this::onStoredValues).toList());
    }
    return new Constraint(required, choices, constraint.isComplete());
  }

  private static PathConstraint widen(PathConstraint constraint, PathView view) {
    // The planner asks several times for the bounds of single values.
    KeyBounds usual = widen(constraint, view, QueryOrder.SIMPLE, PathKeys.Shape.SINGLE);
    return new PathConstraint(
        view.path(),
        (order, shape) ->
            shape == PathKeys.Shape.SINGLE && order.equals(QueryOrder.SIMPLE)
                ? usual
                : widen(constraint, view, order, shape));
  }

  /** A replaced value can match if its substitute can, and its own key proves no match. */
  private static KeyBounds widen(
      PathConstraint constraint, PathView view, QueryOrder order, PathKeys.Shape shape) {
    KeyBounds bounds = constraint.bounds(order, shape);
    if (shape == PathKeys.Shape.SINGLE && view.replaced() == PathView.Replaced.NOTHING_ELSE) {
      return bounds;
    }
    KeyRanges replaced = view.replacedKeys(order);
    // A substitute may be a list, and the bounds of lists accept the most keys.
    boolean mayMatch =
        view.defaults() == PathView.Defaults.COMPUTED
            || view.maySubstitute(constraint.bounds(order, PathKeys.Shape.LIST).possible(), order);
    return new KeyBounds(
        mayMatch ? bounds.possible().union(replaced) : bounds.possible(),
        bounds.certain().intersect(replaced.complement()));
  }
}
