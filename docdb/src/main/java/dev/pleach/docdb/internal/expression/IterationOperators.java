package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.value.Missing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Implements the operators that define local variables. */
final class IterationOperators {
  private IterationOperators() {}

  static void register(OperatorTable table) {
    table.define("$let", (parser, call) -> let(parser, call.options("vars in")));
    table.define("$map", (parser, call) -> map(parser, call.options("input as? in")));
    table.define(
        "$filter", (parser, call) -> filter(parser, call.options("input as? cond limit?")));
    table.define(
        "$reduce", (parser, call) -> reduce(parser, call.options("input initialValue in")));
  }

  private static Evaluator let(ExpressionParser parser, Operand call) {
    Map<String, Value> variables = call.get("vars").map().entries();
    List<Evaluator> values = variables.values().stream().map(parser::parse).toList();
    Evaluator body = parser.declare(List.copyOf(variables.keySet())).parse(call.get("in"));
    return evaluation ->
        evaluation.withVariables(body, ExpressionParser.evaluateAll(values, evaluation));
  }

  private static Evaluator map(ExpressionParser parser, Operand call) {
    Evaluator body = declareElement(parser, call).parse(call.get("in"));
    return overInput(
        parser,
        call,
        (elements, evaluation) -> {
          evaluation.memory().allocate((long) HeapSize.SLOT * elements.size());
          List<Value> results = new ArrayList<>();
          long size = 0;
          for (Value element : elements) {
            Value result = Missing.toNull(evaluation.withVariables(body, element));
            size = evaluation.measure(result, size);
            results.add(result);
          }
          return Value.of(results);
        });
  }

  private static Evaluator filter(ExpressionParser parser, Operand call) {
    Evaluator condition = declareElement(parser, call).parse(call.get("cond"));
    Evaluator limit = parser.parse(call.get("limit"));
    return overInput(
        parser,
        call,
        (elements, evaluation) -> {
          Argument given = new Argument("$filter", "limit", limit.evaluate(evaluation), evaluation);
          int count = given.isNull() || elements.isEmpty() ? elements.size() : given.atLeast(1);
          evaluation.memory().allocate((long) HeapSize.SLOT * elements.size());
          List<Value> results = new ArrayList<>();
          long before = evaluation.memory().bytes();
          for (int i = 0; i < elements.size() && results.size() < count; i++) {
            evaluation.memory().retainOnly(Value.NULL, before);
            if (LogicOperators.isTrue(evaluation.withVariables(condition, elements.get(i)))) {
              results.add(elements.get(i));
            }
          }
          return Value.of(results);
        });
  }

  private static Evaluator reduce(ExpressionParser parser, Operand call) {
    Evaluator initial = parser.parse(call.get("initialValue"));
    Evaluator body = parser.declare(List.of("value", "this")).parse(call.get("in"));
    return overInput(
        parser,
        call,
        (elements, evaluation) -> {
          ExpressionMemory memory = evaluation.memory();
          long before = memory.bytes();
          long retained = 0;
          Value result = initial.evaluate(evaluation);
          for (Value element : elements) {
            result = evaluation.withVariables(body, result, element);
            // Measuring the result after each element would take quadratic time.
            if (memory.bytes() - before > retained + retained / 4) {
              memory.retainOnly(result, before);
              retained = memory.bytes() - before;
            }
          }
          return result;
        });
  }

  private static ExpressionParser declareElement(ExpressionParser parser, Operand call) {
    return parser.declare(List.of(call.optional("as").map(Operand::text).orElse("this")));
  }

  private static Evaluator overInput(
      ExpressionParser parser, Operand call, BiFunction<List<Value>, Evaluation, Value> loop) {
    Evaluator input = parser.parse(call.get("input"));
    return evaluation -> {
      Argument list = new Argument(call.subject(), "input", input.evaluate(evaluation), evaluation);
      return list.isNull() ? Value.NULL : loop.apply(list.list(), evaluation);
    };
  }
}
