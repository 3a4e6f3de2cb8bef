package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.JsonText;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The expression operators by name. A new operator must also be listed in
 * docs/reference/aggregation.md.
 */
final class OperatorTable {
  /** The maximum number of arguments of an operator that takes any number. */
  static final int ANY = Integer.MAX_VALUE;

  static final OperatorTable ALL = create();

  /** Compiles one call. The subject of the operand is the name of the operator. */
  interface Definition {
    Evaluator compile(ExpressionParser parser, Operand call);
  }

  /** Computes the result of an operator from the values of all its arguments. */
  interface Body {
    Value apply(Arguments arguments);
  }

  private final Map<String, Definition> definitions = new HashMap<>();

  private OperatorTable() {}

  private static OperatorTable create() {
    OperatorTable table = new OperatorTable();
    LogicOperators.register(table);
    ArithmeticOperators.register(table);
    StringOperators.register(table);
    RegexOperators.register(table);
    ArrayOperators.register(table);
    IterationOperators.register(table);
    SetOperators.register(table);
    ObjectOperators.register(table);
    DateOperators.register(table);
    ConversionOperators.register(table);
    Accumulators.register(table);
    return table;
  }

  Set<String> names() {
    return definitions.keySet();
  }

  Evaluator compile(ExpressionParser parser, Operand call) {
    String name = call.subject();
    Definition definition = definitions.get(name);
    if (definition == null) {
      throw new InvalidQueryException(
          "unknown operator "
              + name
              + " in an expression; "
              + names().stream()
                  .filter(name::equalsIgnoreCase)
                  .findFirst()
                  .map(known -> "write " + known)
                  .orElse("docs/reference/aggregation.md lists the supported operators"));
    }
    return definition.compile(parser, call);
  }

  /** Defines an operator that controls the evaluation of its arguments. */
  void define(String name, Definition definition) {
    definitions.put(name, definition);
  }

  /** Defines an operator with {@code min} to {@code max} positional arguments. */
  void positional(String name, int min, int max, Body body) {
    define(name, (parser, call) -> invoke(name, List.of(), parser.arguments(call, min, max), body));
  }

  /** Defines an operator that does not read its lists completely, so that they cost no steps. */
  void accessor(String name, int min, int max, Body body) {
    define(
        name,
        (parser, call) -> {
          List<Evaluator> arguments = parser.arguments(call, min, max);
          return evaluation -> {
            Value[] values = new Value[arguments.size()];
            for (int i = 0; i < values.length; i++) {
              values[i] = arguments.get(i).evaluate(evaluation);
            }
            return body.apply(new Arguments(name, List.of(), Arrays.asList(values), evaluation));
          };
        });
  }

  /** Defines an operator with named arguments. See {@link Operand#options} for the signature. */
  void named(String name, String signature, Body body) {
    define(name, (parser, call) -> compileNamed(parser, call, signature, body));
  }

  static Evaluator compileNamed(
      ExpressionParser parser, Operand call, String signature, Body body) {
    Map<String, Value> options = call.options(signature).map().entries();
    return invoke(
        call.subject(),
        List.copyOf(options.keySet()),
        options.values().stream().map(parser::parse).toList(),
        body);
  }

  private static Evaluator invoke(
      String name, List<String> names, List<Evaluator> arguments, Body body) {
    return evaluation -> {
      List<Value> values = Arrays.asList(ExpressionParser.evaluateArguments(arguments, evaluation));
      try {
        return body.apply(new Arguments(name, names, values, evaluation));
      } catch (ArithmeticException | DateTimeException | InvalidDocumentException e) {
        throw evaluation.error(
            name + " failed for " + JsonText.abbreviated(Value.of(values)) + ": " + e.getMessage());
      }
    };
  }

  /** Returns a body whose result is null if any argument is null or missing. */
  static Body nullIfAnyNull(Body body) {
    return arguments -> arguments.hasNull() ? Value.NULL : body.apply(arguments);
  }
}
