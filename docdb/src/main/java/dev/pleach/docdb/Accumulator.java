package dev.pleach.docdb;

import static dev.pleach.docdb.UntypedExpression.sourceOf;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Template;
import dev.pleach.docdb.internal.value.Fields;
import java.util.List;

/**
 * Computes one output field of a {@linkplain Stage#group group stage} from the documents of each
 * group, for example a count or a sum. A {@linkplain Stage#setWindowFields window stage} takes
 * accumulators too.
 *
 * <p>Each factory method takes the name of the output field first. The name must not be {@code _id}
 * and must not contain a dot. A list at a path is treated as a single value; use {@link
 * Stage#unwind} first to accumulate its elements.
 *
 * <p>Immutable.
 */
public sealed interface Accumulator permits AccumulatorImpl {
  private static Accumulator of(String field, String operator, Value operand) {
    return of(field, operator, Template.constant(operand));
  }

  private static Accumulator of(String field, String operator, Template<Value> operand) {
    return new AccumulatorImpl(field, operand.map(value -> Fields.of(operator, value)));
  }

  /**
   * Returns any accumulator in MongoDB syntax, such as {@code {"$maxN": {"input": "$cost", "n":
   * 3}}}. The stage that receives the accumulator validates the syntax.
   */
  static Accumulator parse(String field, Document operator) {
    return new AccumulatorImpl(field, Template.constant(operator.toValue()));
  }

  /** Returns an accumulator that counts the documents of the group. */
  static Accumulator count(String field) {
    return of(field, "$sum", Value.of(1L));
  }

  /**
   * Returns an accumulator that sums the numbers at a path. The sum is 0 if there are no numbers.
   *
   * <p>Integers and decimals are added exactly, up to 34 digits. Their sum is a decimal if any
   * operand is a decimal or if the sum does not fit into 64 bits. Floating-point numbers are added
   * exactly and rounded once, so the result does not depend on their order.
   */
  static Accumulator sum(String field, String path) {
    return sum(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #sum(String, String)} for a computed value. */
  static Accumulator sum(String field, Expression value) {
    return of(field, "$sum", sourceOf(value));
  }

  /**
   * Returns an accumulator that computes the arithmetic mean of the numbers at a path. The mean is
   * a decimal if any of the numbers is a decimal, and null if there are no numbers.
   */
  static Accumulator avg(String field, String path) {
    return avg(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #avg(String, String)} for a computed value. */
  static Accumulator avg(String field, Expression value) {
    return of(field, "$avg", sourceOf(value));
  }

  /**
   * Returns an accumulator that selects the smallest non-null value at a path, in the order of
   * {@link Sort#ofValues}. The result is null if there is no such value.
   */
  static Accumulator min(String field, String path) {
    return min(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #min(String, String)} for a computed value. */
  static Accumulator min(String field, Expression value) {
    return of(field, "$min", sourceOf(value));
  }

  /**
   * Returns an accumulator that selects the largest non-null value at a path, in the order of
   * {@link Sort#ofValues}. The result is null if there is no such value.
   */
  static Accumulator max(String field, String path) {
    return max(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #max(String, String)} for a computed value. */
  static Accumulator max(String field, Expression value) {
    return of(field, "$max", sourceOf(value));
  }

  /**
   * Returns an accumulator that selects the value at a path in the first document of the group. The
   * result is null if that document has no value at the path.
   */
  static Accumulator first(String field, String path) {
    return first(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #first(String, String)} for a computed value. */
  static Accumulator first(String field, Expression value) {
    return of(field, "$first", sourceOf(value));
  }

  /**
   * Returns an accumulator that selects the value at a path in the last document of the group. The
   * result is null if that document has no value at the path.
   */
  static Accumulator last(String field, String path) {
    return last(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #last(String, String)} for a computed value. */
  static Accumulator last(String field, Expression value) {
    return of(field, "$last", sourceOf(value));
  }

  /**
   * Returns an accumulator that collects the values at a path into a list, in the order of the
   * documents. Missing values are omitted.
   */
  static Accumulator push(String field, String path) {
    return push(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #push(String, String)} for a computed value. */
  static Accumulator push(String field, Expression value) {
    return of(field, "$push", sourceOf(value));
  }

  /**
   * Returns an accumulator that collects the distinct values into a list. Missing values are
   * omitted.
   */
  static Accumulator addToSet(String field, Expression value) {
    return of(field, "$addToSet", sourceOf(value));
  }

  /**
   * Returns an accumulator that computes the population standard deviation, or null without
   * numbers.
   */
  static Accumulator stdDevPop(String field, Expression value) {
    return of(field, "$stdDevPop", sourceOf(value));
  }

  /**
   * Returns an accumulator that computes the sample standard deviation, or null with fewer than two
   * numbers.
   */
  static Accumulator stdDevSamp(String field, Expression value) {
    return of(field, "$stdDevSamp", sourceOf(value));
  }

  /** Returns an accumulator that lists a value of each of the first documents in a sort order. */
  static Accumulator topN(String field, int count, Sort order, Expression value) {
    return of(field, "$topN", selection(count, order, value));
  }

  /** Returns an accumulator that lists a value of each of the last documents in a sort order. */
  static Accumulator bottomN(String field, int count, Sort order, Expression value) {
    return of(field, "$bottomN", selection(count, order, value));
  }

  private static Template<Value> selection(int count, Sort order, Expression value) {
    Value sortBy = SortImpl.orderOf(order).toValue();
    return sourceOf(value)
        .map(
            output ->
                Fields.of(
                    List.of("n", "sortBy", "output"), Value.of((long) count), sortBy, output));
  }

  /** Returns the rank in a window stage, with gaps after ties: 1, 2, 2, 4. */
  static Accumulator rank(String field) {
    return of(field, "$rank", Document.EMPTY.toValue());
  }

  /** Returns the rank in a window stage, without gaps after ties: 1, 2, 2, 3. */
  static Accumulator denseRank(String field) {
    return of(field, "$denseRank", Document.EMPTY.toValue());
  }

  /**
   * Returns a copy for a window stage that reads the documents up to the current document, instead
   * of the whole partition.
   */
  @CheckReturnValue
  Accumulator cumulative();

  /**
   * Returns a copy for a window stage that reads the documents between two inclusive offsets from
   * the current document. For example, -6 and 0 select the last seven documents.
   */
  @CheckReturnValue
  Accumulator overDocuments(int from, int to);
}
