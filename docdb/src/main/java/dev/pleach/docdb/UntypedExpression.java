package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.filter.OperandLists;
import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.mapping.Template;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.value.Fields;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * An {@link Expression} whose type is not declared. The static methods build the sources of all
 * expressions. Immutable and thread-safe.
 */
final class UntypedExpression implements Expression {
  private final Template<Value> source;

  UntypedExpression(Template<Value> source) {
    this.source = source;
  }

  UntypedExpression(Value source) {
    this(Template.constant(source));
  }

  @Override
  public String toString() {
    return toJson(source);
  }

  static String toJson(Template<Value> source) {
    return Json.write(
        source
            .plain()
            .orElseGet(() -> source.get((_, operand) -> ValueConverter.of(operand.toString()))));
  }

  /** Returns the template of an expression in MongoDB syntax. */
  static Template<Value> sourceOf(Expression expression) {
    return switch (expression) {
      case UntypedExpression untyped -> untyped.source;
      case NumberExpression number -> number.source;
      case StringExpression string -> string.source;
      case DateExpression date -> date.source;
      case BooleanExpression bool -> bool.source;
      case ListExpression list -> list.source;
    };
  }

  /** Returns an expression unchanged, or else a constant that a mapping can convert. */
  static Expression operand(Object value) {
    return value instanceof Expression expression ? expression : Expression.literal(value);
  }

  /**
   * Like {@link #operand}, for a value of the same type as an expression. If the expression is a
   * field, the declared type of the field decides whether a mapping converts the constant.
   */
  static Expression operandLike(Expression other, Object value) {
    String path = fieldPath(other);
    OperandLists.requireAllPresent(path, value);
    return path.isEmpty() ? operand(value) : new UntypedExpression(valueOf(operand(value), path));
  }

  /**
   * Returns the source for a field's value. The path applies to a constant that is the result of
   * the expression, also in a branch of a condition, but not to the arguments of other operators.
   */
  static Template<Value> valueOf(Expression value, String path) {
    return sourceOf(value).adapt(operands -> operands.withDefaultPath(path));
  }

  /** Returns the template for a result whose constants are not values of the enclosing field. */
  static Template<Value> computed(Template<Value> source) {
    return source.adapt(operands -> operands.withDefaultPath(OperandConverter.NO_PATH));
  }

  /** Returns the path if an expression only reads a field, or else an empty string. */
  static String fieldPath(Expression expression) {
    return sourceOf(expression).plain().orElse(Value.NULL) instanceof Value.Text text
            && text.value().startsWith("$")
            && !text.value().startsWith("$$")
        ? text.value().substring(1)
        : OperandConverter.NO_PATH;
  }

  /** Applies an operator. No mapping converts an argument that is not an expression. */
  static Expression call(String operator, Object... arguments) {
    Template<Value> result = sourcesOf(arguments).map(all -> Fields.of(operator, Value.of(all)));
    boolean selectsAnArgument = operator.equals("$cond") || operator.equals("$ifNull");
    return new UntypedExpression(selectsAnArgument ? result : computed(result));
  }

  static Expression callNamed(String operator, List<String> names, Object... arguments) {
    return new UntypedExpression(
        sourcesOf(arguments)
            .map(all -> Fields.of(operator, Fields.of(names, all.toArray(new Value[0])))));
  }

  static Template<Value> toValues(Map<String, ? extends Expression> expressions) {
    List<String> names = List.copyOf(expressions.keySet());
    return sourcesOf(expressions.values().toArray())
        .map(all -> Fields.of(names, all.toArray(new Value[0])));
  }

  private static Template<List<Value>> sourcesOf(Object[] arguments) {
    return Template.all(Arrays.stream(arguments).map(UntypedExpression::argumentSource).toList());
  }

  private static Template<Value> argumentSource(Object argument) {
    return argument instanceof Expression expression
        ? sourceOf(expression)
        : Template.constant(Fields.of("$literal", ValueConverter.of(argument)));
  }
}
