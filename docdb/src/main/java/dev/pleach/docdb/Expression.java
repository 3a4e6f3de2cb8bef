package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes a value from a document, for a {@link Stage}, an {@link Accumulator} or {@link
 * Filter#expr}. For example, {@code number("price").multiply(number("quantity"))} computes an
 * amount.
 *
 * <p>Each subclass has the operators of one type. The type of a field is checked when the query
 * runs, and a wrong type causes an {@link InvalidQueryException}. Most operators return null if an
 * input is null or missing. A parameter of type {@code Object} takes an expression, or a constant
 * of a type that {@link Document} accepts. A constant is never interpreted as a path or an
 * operator.
 *
 * <p>{@link #parse} accepts all operators of docs/reference/aggregation.md. Immutable and
 * thread-safe.
 */
public abstract sealed class Expression
    permits Expression.Untyped,
        NumberExpression,
        StringExpression,
        DateExpression,
        BooleanExpression,
        ListExpression {
  /** An expression whose type is not declared. */
  static final class Untyped extends Expression {
    Untyped(Value source) {
      super(source);
    }
  }

  private final Value source;

  Expression(Value source) {
    this.source = source;
  }

  /**
   * Parses an expression in MongoDB syntax, such as {@code {"$sqrt": "$area"}}.
   *
   * @throws InvalidJsonException if the string is not JSON
   * @throws InvalidQueryException if an operator is unknown or has invalid arguments
   */
  public static Expression parse(String json) {
    Value source = Json.parse(json);
    var unused = new ExpressionParser(QueryContext.UNBOUND).parse(source);
    return new Untyped(source);
  }

  /** Returns the value at a dotted path. A path through a list gives a list of values. */
  public static Expression field(String path) {
    return new Untyped(Value.of("$" + FieldPath.parse(path)));
  }

  /** Returns the value at a path as a number. */
  public static NumberExpression number(String path) {
    return field(path).asNumber();
  }

  /** Returns the value at a path as a string. */
  public static StringExpression string(String path) {
    return field(path).asString();
  }

  /** Returns the value at a path as a date. */
  public static DateExpression date(String path) {
    return field(path).asDate();
  }

  /** Returns the value at a path as a boolean. */
  public static BooleanExpression bool(String path) {
    return field(path).asBoolean();
  }

  /** Returns the value at a path as a list. */
  public static ListExpression list(String path) {
    return field(path).asList();
  }

  /** Returns a constant. */
  public static Expression literal(Object value) {
    return new Untyped(Fields.of("$literal", ValueConverter.of(value)));
  }

  /** Returns a variable of a lookup stage, or the whole document for the name ROOT. */
  public static Expression variable(String name) {
    return new Untyped(Value.of("$$" + name));
  }

  /** Returns the time at which the query started. */
  public static DateExpression now() {
    return variable("NOW").asDate();
  }

  /**
   * Returns the relevance of the document in the {@linkplain Filter#text text search} of the query.
   */
  public static NumberExpression textScore() {
    return new NumberExpression(Fields.of("$meta", Value.of("textScore")));
  }

  /**
   * Returns a map of computed fields. A sort compares the fields in the given order.
   *
   * @param more the names and values of the other fields, alternating
   */
  public static Expression object(String name, Object value, Object... more) {
    Object[] fields = more.clone();
    for (int i = 1; i < fields.length; i += 2) {
      fields[i] = sourceOf(fields[i]);
    }
    Document map = Document.of(name, sourceOf(value), fields);
    map.fields().keySet().forEach(ExpressionParser::requireFieldName);
    return new Untyped(map.toValue());
  }

  /** Returns the value at a dotted path within this map. */
  public Expression get(String path) {
    return new Untyped(
        Fields.of(
            "$let",
            Fields.of(
                List.of("vars", "in"),
                Fields.of("map", source),
                Value.of("$$map." + FieldPath.parse(path)))));
  }

  /** Returns whether this value equals another value. A missing value does not equal null. */
  public BooleanExpression eq(Object other) {
    return call("$eq", this, other).asBoolean();
  }

  /** Returns whether this value differs from another value. */
  public BooleanExpression ne(Object other) {
    return call("$ne", this, other).asBoolean();
  }

  /** Returns whether this value sorts after another value. */
  public BooleanExpression gt(Object other) {
    return call("$gt", this, other).asBoolean();
  }

  /** Returns whether this value equals or sorts after another value. */
  public BooleanExpression gte(Object other) {
    return call("$gte", this, other).asBoolean();
  }

  /** Returns whether this value sorts before another value. Null sorts before all numbers. */
  public BooleanExpression lt(Object other) {
    return call("$lt", this, other).asBoolean();
  }

  /** Returns whether this value equals or sorts before another value. */
  public BooleanExpression lte(Object other) {
    return call("$lte", this, other).asBoolean();
  }

  /** Returns this value, or the fallback if this value is null or missing. */
  public Expression ifNull(Object fallback) {
    return call("$ifNull", this, fallback);
  }

  /** Returns this value converted to an integer, without its fraction. */
  public NumberExpression convertToLong() {
    return call("$toLong", this).asNumber();
  }

  /** Returns this value converted to a floating-point number. */
  public NumberExpression convertToDouble() {
    return call("$toDouble", this).asNumber();
  }

  /** Returns this value converted to a decimal. */
  public NumberExpression convertToDecimal() {
    return call("$toDecimal", this).asNumber();
  }

  /** Returns this value converted to a string. */
  public StringExpression convertToString() {
    return call("$toString", this).asString();
  }

  /** Returns this value converted to a date, from ISO 8601 or from milliseconds since 1970. */
  public DateExpression convertToDate() {
    return call("$toDate", this).asDate();
  }

  /** Declares that this value is a number, without converting the value. */
  public NumberExpression asNumber() {
    return new NumberExpression(source);
  }

  /** Declares that this value is a string, without converting the value. */
  public StringExpression asString() {
    return new StringExpression(source);
  }

  /** Declares that this value is a date, without converting the value. */
  public DateExpression asDate() {
    return new DateExpression(source);
  }

  /** Declares that this value is a boolean, without converting the value. */
  public BooleanExpression asBoolean() {
    return new BooleanExpression(source);
  }

  /** Declares that this value is a list, without converting the value. */
  public ListExpression asList() {
    return new ListExpression(source);
  }

  /**
   * Returns this expression in MongoDB syntax, for use in the document of a stage or a projection.
   */
  public Value toValue() {
    return source;
  }

  @Override
  public String toString() {
    return Json.write(source);
  }

  static Expression call(String operator, Object... arguments) {
    return new Untyped(
        Fields.of(operator, Value.of(Arrays.stream(arguments).map(Expression::sourceOf).toList())));
  }

  static Expression callNamed(String operator, List<String> names, Object... arguments) {
    return new Untyped(
        Fields.of(
            operator,
            Fields.of(
                names, Arrays.stream(arguments).map(Expression::sourceOf).toArray(Value[]::new))));
  }

  static Value toValues(Map<String, ? extends Expression> expressions) {
    Map<String, Value> sources = new LinkedHashMap<>();
    expressions.forEach((name, expression) -> sources.put(name, expression.toValue()));
    return Fields.of(sources);
  }

  private static Value sourceOf(Object argument) {
    return (argument instanceof Expression expression ? expression : literal(argument)).source;
  }
}
