package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.aggregate.Expression;
import dev.pleach.docdb.internal.aggregate.Fold;
import java.util.Optional;

/**
 * A field of the documents that {@link Stage#group} gives, and how it follows from the documents of
 * a group. Each method takes the name of that field first; it is not {@code _id} and has no dot. A
 * list at a path is one value: {@link Stage#unwind} it to get at its elements. An immutable value.
 */
public final class Accumulator {
  private final String field;
  private final Fold.Kind kind;
  private final Expression expression;

  Accumulator(String field, Fold.Kind kind, Expression expression) {
    this.field = Expression.requireName(field);
    this.kind = kind;
    this.expression = expression;
  }

  /** The number of documents. */
  public static Accumulator count(String field) {
    Optional<Value> one = Optional.of(Value.of(1L));
    return new Accumulator(field, Fold.Kind.SUM, document -> one);
  }

  /**
   * The sum of the numbers at a path; 0 if there are none. It is exact for whole numbers and
   * decimals, up to 34 digits, and a decimal if one of them is or 64 bits do not hold it. Floats
   * are added exactly and rounded once, so their order does not matter.
   */
  public static Accumulator sum(String field, String path) {
    return new Accumulator(field, Fold.Kind.SUM, Expression.path(path));
  }

  /** The mean of the numbers at a path: a decimal if one of them is, null if there are none. */
  public static Accumulator avg(String field, String path) {
    return new Accumulator(field, Fold.Kind.AVG, Expression.path(path));
  }

  /** The least value at a path that is not null, by {@link Sort#ofValues}; null if none is. */
  public static Accumulator min(String field, String path) {
    return new Accumulator(field, Fold.Kind.MIN, Expression.path(path));
  }

  /** As {@link #min}, the greatest. */
  public static Accumulator max(String field, String path) {
    return new Accumulator(field, Fold.Kind.MAX, Expression.path(path));
  }

  /** The value at a path in the first document; null if it is missing there. */
  public static Accumulator first(String field, String path) {
    return new Accumulator(field, Fold.Kind.FIRST, Expression.path(path));
  }

  /** As {@link #first}, in the last document. */
  public static Accumulator last(String field, String path) {
    return new Accumulator(field, Fold.Kind.LAST, Expression.path(path));
  }

  /** The list of the values at a path, in the order of the documents; missing ones are left out. */
  public static Accumulator push(String field, String path) {
    return new Accumulator(field, Fold.Kind.PUSH, Expression.path(path));
  }

  String field() {
    return field;
  }

  Fold.Kind kind() {
    return kind;
  }

  Expression expression() {
    return expression;
  }
}
