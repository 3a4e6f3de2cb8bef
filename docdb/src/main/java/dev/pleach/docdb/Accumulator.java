package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.mapping.Template;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.value.Fields;
import java.util.ArrayList;
import java.util.Arrays;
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
public final class Accumulator {
  private final String field;
  private final Template<Value> source;

  private Accumulator(String field, Template<Value> source) {
    this.field = ExpressionParser.requireFieldName(field);
    this.source = source;
  }

  private static Accumulator of(String field, String operator, Value operand) {
    return of(field, operator, Template.constant(operand));
  }

  private static Accumulator of(String field, String operator, Template<Value> operand) {
    return new Accumulator(field, operand.map(value -> Fields.of(operator, value)));
  }

  /**
   * Returns any accumulator in MongoDB syntax, such as {@code {"$maxN": {"input": "$cost", "n":
   * 3}}}. The stage that receives the accumulator validates the syntax.
   */
  public static Accumulator parse(String field, Document operator) {
    return new Accumulator(field, Template.constant(operator.toValue()));
  }

  /** Returns an accumulator that counts the documents of the group. */
  public static Accumulator count(String field) {
    return of(field, "$sum", Value.of(1L));
  }

  /**
   * Returns an accumulator that sums the numbers at a path. The sum is 0 if there are no numbers.
   *
   * <p>Integers and decimals are added exactly, up to 34 digits. Their sum is a decimal if any
   * operand is a decimal or if the sum does not fit into 64 bits. Floating-point numbers are added
   * exactly and rounded once, so the result does not depend on their order.
   */
  public static Accumulator sum(String field, String path) {
    return sum(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #sum(String, String)} for a computed value. */
  public static Accumulator sum(String field, Expression value) {
    return of(field, "$sum", value.template());
  }

  /**
   * Returns an accumulator that computes the arithmetic mean of the numbers at a path. The mean is
   * a decimal if any of the numbers is a decimal, and null if there are no numbers.
   */
  public static Accumulator avg(String field, String path) {
    return avg(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #avg(String, String)} for a computed value. */
  public static Accumulator avg(String field, Expression value) {
    return of(field, "$avg", value.template());
  }

  /**
   * Returns an accumulator that selects the smallest non-null value at a path, in the order of
   * {@link Sort#ofValues}. The result is null if there is no such value.
   */
  public static Accumulator min(String field, String path) {
    return min(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #min(String, String)} for a computed value. */
  public static Accumulator min(String field, Expression value) {
    return of(field, "$min", value.template());
  }

  /**
   * Returns an accumulator that selects the largest non-null value at a path, in the order of
   * {@link Sort#ofValues}. The result is null if there is no such value.
   */
  public static Accumulator max(String field, String path) {
    return max(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #max(String, String)} for a computed value. */
  public static Accumulator max(String field, Expression value) {
    return of(field, "$max", value.template());
  }

  /**
   * Returns an accumulator that selects the value at a path in the first document of the group. The
   * result is null if that document has no value at the path.
   */
  public static Accumulator first(String field, String path) {
    return first(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #first(String, String)} for a computed value. */
  public static Accumulator first(String field, Expression value) {
    return of(field, "$first", value.template());
  }

  /**
   * Returns an accumulator that selects the value at a path in the last document of the group. The
   * result is null if that document has no value at the path.
   */
  public static Accumulator last(String field, String path) {
    return last(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #last(String, String)} for a computed value. */
  public static Accumulator last(String field, Expression value) {
    return of(field, "$last", value.template());
  }

  /**
   * Returns an accumulator that collects the values at a path into a list, in the order of the
   * documents. Missing values are omitted.
   */
  public static Accumulator push(String field, String path) {
    return push(field, Expression.field(path));
  }

  /** Returns an accumulator like {@link #push(String, String)} for a computed value. */
  public static Accumulator push(String field, Expression value) {
    return of(field, "$push", value.template());
  }

  /**
   * Returns an accumulator that collects the distinct values into a list. Missing values are
   * omitted.
   */
  public static Accumulator addToSet(String field, Expression value) {
    return of(field, "$addToSet", value.template());
  }

  /**
   * Returns an accumulator that computes the population standard deviation, or null without
   * numbers.
   */
  public static Accumulator stdDevPop(String field, Expression value) {
    return of(field, "$stdDevPop", value.template());
  }

  /**
   * Returns an accumulator that computes the sample standard deviation, or null with fewer than two
   * numbers.
   */
  public static Accumulator stdDevSamp(String field, Expression value) {
    return of(field, "$stdDevSamp", value.template());
  }

  /** Returns an accumulator that lists a value of each of the first documents in a sort order. */
  public static Accumulator topN(String field, int count, Sort order, Expression value) {
    return of(field, "$topN", selection(count, order, value));
  }

  /** Returns an accumulator that lists a value of each of the last documents in a sort order. */
  public static Accumulator bottomN(String field, int count, Sort order, Expression value) {
    return of(field, "$bottomN", selection(count, order, value));
  }

  private static Template<Value> selection(int count, Sort order, Expression value) {
    Value sortBy = order.order().toValue();
    return value
        .template()
        .map(
            output ->
                Fields.of(
                    List.of("n", "sortBy", "output"), Value.of((long) count), sortBy, output));
  }

  /** Returns the rank in a window stage, with gaps after ties: 1, 2, 2, 4. */
  public static Accumulator rank(String field) {
    return of(field, "$rank", Document.EMPTY.toValue());
  }

  /** Returns the rank in a window stage, without gaps after ties: 1, 2, 2, 3. */
  public static Accumulator denseRank(String field) {
    return of(field, "$denseRank", Document.EMPTY.toValue());
  }

  /**
   * Returns a copy for a window stage that reads the documents up to the current document, instead
   * of the whole partition.
   */
  @CheckReturnValue
  public Accumulator cumulative() {
    return overDocuments(Integer.MIN_VALUE, 0);
  }

  /**
   * Returns a copy for a window stage that reads the documents between two inclusive offsets from
   * the current document. For example, -6 and 0 select the last seven documents.
   */
  @CheckReturnValue
  public Accumulator overDocuments(int from, int to) {
    Value offsets = ValueConverter.of(List.of(from, to));
    return new Accumulator(
        field, source.map(value -> Fields.with(value, List.of("window", "documents"), offsets)));
  }

  /** Returns the template of the map from the output fields to their accumulators. */
  static Template<Value> template(Accumulator... accumulators) {
    List<String> names = new ArrayList<>();
    for (Accumulator one : accumulators) {
      if (one.field.equals(Document.ID) || names.contains(one.field)) {
        throw new InvalidQueryException(
            "the group already has a field '" + one.field + "'; use another name");
      }
      names.add(one.field);
    }
    return Template.all(Arrays.stream(accumulators).map(one -> one.source).toList())
        .map(sources -> Fields.of(names, sources.toArray(new Value[0])));
  }
}
