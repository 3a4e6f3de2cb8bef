package dev.pleach.docdb;

import static dev.pleach.docdb.UntypedExpression.call;
import static dev.pleach.docdb.UntypedExpression.callNamed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Template;
import java.util.List;

/**
 * An {@link Expression} whose value is a string. Positions count code points. Immutable and
 * thread-safe.
 */
public final class StringExpression implements Expression {
  final Template<Value> source;

  StringExpression(Template<Value> source) {
    this.source = source;
  }

  /** Returns this string followed by another string. */
  public StringExpression concat(StringExpression other) {
    return call("$concat", this, other).asString();
  }

  /** Returns this string followed by a constant. */
  public StringExpression concat(String other) {
    return call("$concat", this, other).asString();
  }

  /** Returns this string with its ASCII letters in lower case. */
  public StringExpression toLower() {
    return call("$toLower", this).asString();
  }

  /** Returns this string with its ASCII letters in upper case. */
  public StringExpression toUpper() {
    return call("$toUpper", this).asString();
  }

  /** Returns the number of code points. */
  public NumberExpression length() {
    return call("$strLenCP", this).asNumber();
  }

  /** Returns at most {@code length} code points from a position. */
  public StringExpression substring(int start, int length) {
    return call("$substrCP", this, start, length).asString();
  }

  /** Returns the parts between the occurrences of a separator. */
  public ListExpression split(String separator) {
    return call("$split", this, separator).asList();
  }

  /** Returns this string without leading and trailing white space. */
  public StringExpression trim() {
    return callNamed("$trim", List.of("input"), this).asString();
  }

  /** Returns this string with each occurrence of a string replaced. */
  public StringExpression replace(String target, String replacement) {
    return callNamed(
            "$replaceAll", List.of("input", "find", "replacement"), this, target, replacement)
        .asString();
  }

  /**
   * Returns whether this string contains a match of a {@linkplain Filter#regex(String, String)
   * regular expression}.
   */
  public BooleanExpression containsMatch(String pattern) {
    return callNamed("$regexMatch", List.of("input", "regex"), this, pattern).asBoolean();
  }

  @Override
  public StringExpression ifNull(Object fallback) {
    return Expression.super.ifNull(fallback).asString();
  }

  @Override
  public String toString() {
    return UntypedExpression.toJson(source);
  }
}
