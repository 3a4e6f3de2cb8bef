package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.List;

/**
 * One evaluated argument of an operator. Each accessor throws an {@link InvalidQueryException} if
 * the value has another type.
 *
 * @param name the name of the argument, or an empty string for a positional argument
 */
record Argument(String operator, String name, Value value, Evaluation evaluation) {
  /** Returns true if the value is null or missing. */
  boolean isNull() {
    return Missing.isNullOrMissing(value);
  }

  boolean isDate() {
    return TypedValue.type(value) == TypedValue.Type.DATE;
  }

  Value number() {
    if (!Numbers.isNumber(value)) {
      throw invalid(
          value instanceof Value.Text ? "a number ($toDouble converts a string)" : "a number");
    }
    return value;
  }

  long int64() {
    return TypedValue.exactLong(value).orElseThrow(() -> invalid("an integer"));
  }

  int int32() {
    return between(Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  int atLeast(int min) {
    return between(min, Integer.MAX_VALUE);
  }

  int between(int min, int max) {
    long integer = int64();
    if (integer < min || integer > max) {
      throw invalid("an integer from " + min + " to " + max);
    }
    return (int) integer;
  }

  String text() {
    if (value instanceof Value.Text text) {
      return text.value();
    }
    throw invalid(isNull() ? "a string" : "a string ($toString converts other values)");
  }

  /** Returns a string, a number or a date as a string, and an empty string for null. */
  String coercedText() {
    return isNull()
        ? ""
        : isDate() || Numbers.isNumber(value) ? ConversionOperators.toText(value) : text();
  }

  List<Value> list() {
    if (value instanceof Value.ListValue list) {
      return list.values();
    }
    throw invalid("a list");
  }

  Value.MapValue map() {
    if (!PathValues.isObject(value)) {
      throw invalid("a map");
    }
    return (Value.MapValue) value;
  }

  /** Returns a date, or the creation time of an ObjectId, in milliseconds since 1970. */
  long millis() {
    return ConversionOperators.millis(value)
        .orElseThrow(() -> invalid("a date ($toDate converts a string or a number)"));
  }

  InvalidQueryException invalid(String expected) {
    return evaluation.invalid(
        name.isEmpty() ? operator : "'" + name + "' of " + operator, expected, value);
  }
}
