package dev.pleach.docdb;

import static dev.pleach.docdb.UntypedExpression.call;
import static dev.pleach.docdb.UntypedExpression.operandLike;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Template;

/**
 * An {@link Expression} whose value is a number. A result is a decimal if an operand is a decimal.
 * Immutable and thread-safe.
 */
public final class NumberExpression implements Expression {
  final Template<Value> source;

  NumberExpression(Template<Value> source) {
    this.source = source;
  }

  /** Returns this number plus another number. */
  public NumberExpression add(NumberExpression other) {
    return call("$add", this, other).asNumber();
  }

  /** Returns this number plus a constant. */
  public NumberExpression add(Number other) {
    return call("$add", this, operandLike(this, other)).asNumber();
  }

  /** Returns this number minus another number. */
  public NumberExpression subtract(NumberExpression other) {
    return call("$subtract", this, other).asNumber();
  }

  /** Returns this number minus a constant. */
  public NumberExpression subtract(Number other) {
    return call("$subtract", this, operandLike(this, other)).asNumber();
  }

  /** Returns this number times another number. */
  public NumberExpression multiply(NumberExpression other) {
    return call("$multiply", this, other).asNumber();
  }

  /** Returns this number times a constant. */
  public NumberExpression multiply(Number other) {
    return call("$multiply", this, other).asNumber();
  }

  /** Returns this number divided by another number, with its fraction. Division by zero fails. */
  public NumberExpression divide(NumberExpression other) {
    return call("$divide", this, other).asNumber();
  }

  /** Returns this number divided by a constant, with its fraction. Division by zero fails. */
  public NumberExpression divide(Number other) {
    return call("$divide", this, other).asNumber();
  }

  /** Returns the remainder of dividing this number by another number. */
  public NumberExpression mod(NumberExpression other) {
    return call("$mod", this, other).asNumber();
  }

  /** Returns the remainder of dividing this number by a constant. */
  public NumberExpression mod(Number other) {
    return call("$mod", this, other).asNumber();
  }

  /** Returns this number rounded to some decimal places, with halves rounded to even. */
  public NumberExpression round(int places) {
    return call("$round", this, places).asNumber();
  }

  /** Returns the absolute value. */
  public NumberExpression abs() {
    return call("$abs", this).asNumber();
  }

  /** Returns this number rounded down to an integer. */
  public NumberExpression floor() {
    return call("$floor", this).asNumber();
  }

  /** Returns this number rounded up to an integer. */
  public NumberExpression ceil() {
    return call("$ceil", this).asNumber();
  }

  @Override
  public NumberExpression ifNull(Object fallback) {
    return Expression.super.ifNull(fallback).asNumber();
  }

  @Override
  public String toString() {
    return UntypedExpression.toJson(source);
  }
}
