package dev.pleach.docdb;

import static dev.pleach.docdb.UntypedExpression.call;
import static dev.pleach.docdb.UntypedExpression.operand;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Template;

/**
 * An {@link Expression} that is a condition. False, null, a missing value and zero count as false.
 * Immutable and thread-safe.
 */
public final class BooleanExpression implements Expression {
  final Template<Value> source;

  BooleanExpression(Template<Value> source) {
    this.source = source;
  }

  /** Returns whether both conditions are true. */
  public BooleanExpression and(BooleanExpression other) {
    return call("$and", this, other).asBoolean();
  }

  /** Returns whether at least one condition is true. */
  public BooleanExpression or(BooleanExpression other) {
    return call("$or", this, other).asBoolean();
  }

  /** Returns the negation. */
  public BooleanExpression not() {
    return call("$not", this).asBoolean();
  }

  /** Returns one of two values. Only the selected value is evaluated. */
  public Expression cond(Object ifTrue, Object ifFalse) {
    return call("$cond", this, operand(ifTrue), operand(ifFalse));
  }

  @Override
  public BooleanExpression ifNull(Object fallback) {
    return Expression.super.ifNull(fallback).asBoolean();
  }

  @Override
  public String toString() {
    return UntypedExpression.toJson(source);
  }
}
