package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.aggregate.AccumulatorState;
import dev.pleach.docdb.internal.aggregate.Expression;
import java.util.Optional;

/**
 * Computes one output field of a {@linkplain Stage#group group stage} from the documents of each
 * group, for example a count or a sum.
 *
 * <p>Each factory method takes the name of the output field first. The name must not be {@code _id}
 * and must not contain a dot. A list at a path is treated as a single value; use {@link
 * Stage#unwind} first to accumulate its elements.
 *
 * <p>Immutable.
 */
public final class Accumulator {
  private final String field;
  private final AccumulatorState.Kind kind;
  private final Expression expression;

  Accumulator(String field, AccumulatorState.Kind kind, Expression expression) {
    this.field = Expression.requireName(field);
    this.kind = kind;
    this.expression = expression;
  }

  /** Returns an accumulator that counts the documents of the group. */
  public static Accumulator count(String field) {
    Optional<Value> one = Optional.of(Value.of(1L));
    return new Accumulator(field, AccumulatorState.Kind.SUM, document -> one);
  }

  /**
   * Returns an accumulator that sums the numbers at a path. The sum is 0 if there are no numbers.
   *
   * <p>Integers and decimals are added exactly, up to 34 digits. Their sum is a decimal if any
   * operand is a decimal or if the sum does not fit into 64 bits. Floating-point numbers are added
   * exactly and rounded once, so the result does not depend on their order.
   */
  public static Accumulator sum(String field, String path) {
    return new Accumulator(field, AccumulatorState.Kind.SUM, Expression.path(path));
  }

  /**
   * Returns an accumulator that computes the arithmetic mean of the numbers at a path. The mean is
   * a decimal if any of the numbers is a decimal, and null if there are no numbers.
   */
  public static Accumulator avg(String field, String path) {
    return new Accumulator(field, AccumulatorState.Kind.AVG, Expression.path(path));
  }

  /**
   * Returns an accumulator that selects the smallest non-null value at a path, in the order of
   * {@link Sort#ofValues}. The result is null if there is no such value.
   */
  public static Accumulator min(String field, String path) {
    return new Accumulator(field, AccumulatorState.Kind.MIN, Expression.path(path));
  }

  /**
   * Returns an accumulator that selects the largest non-null value at a path, in the order of
   * {@link Sort#ofValues}. The result is null if there is no such value.
   */
  public static Accumulator max(String field, String path) {
    return new Accumulator(field, AccumulatorState.Kind.MAX, Expression.path(path));
  }

  /**
   * Returns an accumulator that selects the value at a path in the first document of the group. The
   * result is null if that document has no value at the path.
   */
  public static Accumulator first(String field, String path) {
    return new Accumulator(field, AccumulatorState.Kind.FIRST, Expression.path(path));
  }

  /**
   * Returns an accumulator that selects the value at a path in the last document of the group. The
   * result is null if that document has no value at the path.
   */
  public static Accumulator last(String field, String path) {
    return new Accumulator(field, AccumulatorState.Kind.LAST, Expression.path(path));
  }

  /**
   * Returns an accumulator that collects the values at a path into a list, in the order of the
   * documents. Missing values are omitted.
   */
  public static Accumulator push(String field, String path) {
    return new Accumulator(field, AccumulatorState.Kind.PUSH, Expression.path(path));
  }

  String field() {
    return field;
  }

  AccumulatorState.Kind kind() {
    return kind;
  }

  Expression expression() {
    return expression;
  }
}
