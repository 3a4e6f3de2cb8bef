package dev.pleach.docdb;

import static dev.pleach.docdb.UntypedExpression.call;
import static dev.pleach.docdb.UntypedExpression.operandLike;
import static dev.pleach.docdb.UntypedExpression.sourceOf;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Template;
import dev.pleach.docdb.internal.value.Fields;
import java.util.List;
import java.util.function.Function;

/** An {@link Expression} whose value is a list. Immutable and thread-safe. */
public final class ListExpression implements Expression {
  final Template<Value> source;

  ListExpression(Template<Value> source) {
    this.source = source;
  }

  /** Returns the number of elements. A missing list fails, so use {@link #ifNull} first. */
  public NumberExpression size() {
    return call("$size", this).asNumber();
  }

  /** Returns an element, or a missing value. A negative index is counted from the end. */
  public Expression elementAt(int index) {
    return call("$arrayElemAt", this, index);
  }

  /** Returns at most {@code count} elements. A negative start is counted from the end. */
  public ListExpression slice(int start, int count) {
    return call("$slice", this, start, count).asList();
  }

  /** Returns whether an element equals a value. */
  public BooleanExpression contains(Object value) {
    return call("$in", operandLike(this, value), this).asBoolean();
  }

  /** Returns this list followed by another list. */
  public ListExpression concat(ListExpression other) {
    return call("$concatArrays", this, other).asList();
  }

  /** Returns the distinct elements in ascending order. */
  public ListExpression distinct() {
    return call("$setUnion", this).asList();
  }

  /** Returns the sum of the numbers, or 0. */
  public NumberExpression sum() {
    return call("$sum", this).asNumber();
  }

  /** Returns the mean of the numbers, or null. */
  public NumberExpression avg() {
    return call("$avg", this).asNumber();
  }

  /** Returns the smallest element other than null. */
  public Expression min() {
    return call("$min", this);
  }

  /** Returns the largest element other than null. */
  public Expression max() {
    return call("$max", this);
  }

  /**
   * Returns a computed value for each element. The function is called only to build the expression.
   */
  public ListExpression map(Function<Expression, ? extends Expression> element) {
    return iterate("$map", "in", element);
  }

  /**
   * Returns the elements that satisfy a condition. The function is called only to build the
   * expression.
   */
  public ListExpression filter(Function<Expression, BooleanExpression> condition) {
    return iterate("$filter", "cond", condition);
  }

  private ListExpression iterate(
      String operator, String option, Function<Expression, ? extends Expression> body) {
    // The name contains the number of nested loops, so that no nested variable can hide this one.
    String name =
        "element"
            + body.apply(Expression.variable("element")).toString().split("\"as\":", -1).length;
    return new ListExpression(
        source.combine(
            sourceOf(body.apply(Expression.variable(name))),
            (input, result) ->
                Fields.of(
                    operator,
                    Fields.of(List.of("input", "as", option), input, Value.of(name), result))));
  }

  @Override
  public ListExpression ifNull(Object fallback) {
    return Expression.super.ifNull(fallback).asList();
  }

  @Override
  public String toString() {
    return UntypedExpression.toJson(source);
  }
}
