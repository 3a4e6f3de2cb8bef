package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.internal.expression.OperatorTable.ANY;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.NonFiniteOrder;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Implements comparisons, boolean operators, conditions, and the operators without inputs. */
public final class LogicOperators {
  private LogicOperators() {}

  static void register(OperatorTable table) {
    table.positional("$cmp", 2, 2, in -> Value.of((long) Integer.signum(compare(in))));
    table.positional("$eq", 2, 2, in -> Value.of(areEqual(in)));
    table.positional("$ne", 2, 2, in -> Value.of(!areEqual(in)));
    comparison(table, "$gt", order -> order > 0);
    comparison(table, "$gte", order -> order >= 0);
    comparison(table, "$lt", order -> order < 0);
    comparison(table, "$lte", order -> order <= 0);
    table.define("$and", (parser, call) -> shortCircuit(parser.arguments(call, 0, ANY), false));
    table.define("$or", (parser, call) -> shortCircuit(parser.arguments(call, 0, ANY), true));
    table.accessor("$not", 1, 1, in -> Value.of(!isTrue(in.get(0).value())));
    table.define("$cond", LogicOperators::condition);
    table.define("$ifNull", (parser, call) -> firstNonNull(parser.arguments(call, 2, ANY)));
    table.define("$switch", LogicOperators::firstBranch);
    table.define("$literal", (_, call) -> _ -> call.value());
    table.define("$meta", LogicOperators::metadata);
    table.define("$rand", LogicOperators::random);
  }

  /** Returns false for false, null, a missing value and zero, and true for every other value. */
  public static boolean isTrue(Value value) {
    if (value instanceof Value.Bool bool) {
      return bool.value();
    }
    return Numbers.isNumber(value) ? Numbers.sign(value) != 0 : !Missing.isNullOrMissing(value);
  }

  private static void comparison(OperatorTable table, String name, IntPredicate test) {
    table.positional(name, 2, 2, in -> Value.of(test.test(compare(in))));
  }

  private static boolean areEqual(Arguments in) {
    return in.context().equality().compare(in.get(0).value(), in.get(1).value()) == 0;
  }

  private static int compare(Arguments in) {
    return areEqual(in)
        ? 0
        : new NonFiniteOrder(in.context().order()).compare(in.get(0).value(), in.get(1).value());
  }

  private static Evaluator shortCircuit(List<Evaluator> operands, boolean decisive) {
    return evaluation -> {
      evaluation.spend(operands.size());
      for (Evaluator operand : operands) {
        if (isTrue(operand.evaluate(evaluation)) == decisive) {
          return Value.of(decisive);
        }
      }
      return Value.of(!decisive);
    };
  }

  private static Evaluator condition(ExpressionParser parser, Operand call) {
    List<Evaluator> parts =
        PathValues.isObject(call.value())
            ? Stream.of("if", "then", "else")
                .map(call.options("if then else")::get)
                .map(parser::parse)
                .toList()
            : parser.arguments(call, 3, 3);
    return evaluation ->
        parts.get(isTrue(parts.get(0).evaluate(evaluation)) ? 1 : 2).evaluate(evaluation);
  }

  private static Evaluator firstNonNull(List<Evaluator> operands) {
    return evaluation -> {
      evaluation.spend(operands.size());
      Value value = Value.NULL;
      for (int i = 0; i < operands.size() && Missing.isNullOrMissing(value); i++) {
        value = operands.get(i).evaluate(evaluation);
      }
      return value;
    };
  }

  private static Evaluator firstBranch(ExpressionParser parser, Operand call) {
    List<Evaluator> cases = new ArrayList<>();
    List<Evaluator> results = new ArrayList<>();
    for (Operand branch : call.options("branches default?").get("branches").list()) {
      cases.add(parser.parse(branch.options("case then").get("case")));
      results.add(parser.parse(branch.get("then")));
    }
    if (cases.isEmpty()) {
      throw call.invalid("at least one branch");
    }
    Optional<Evaluator> fallback = call.optional("default").map(parser::parse);
    return evaluation -> {
      evaluation.spend(cases.size());
      for (int i = 0; i < cases.size(); i++) {
        if (isTrue(cases.get(i).evaluate(evaluation))) {
          return results.get(i).evaluate(evaluation);
        }
      }
      return fallback
          .orElseThrow(() -> evaluation.error("no branch of $switch matches; add a 'default'"))
          .evaluate(evaluation);
    };
  }

  private static Evaluator metadata(ExpressionParser parser, Operand call) {
    if (!call.text().equals("textScore")) {
      throw call.invalid("\"textScore\"");
    }
    return evaluation -> evaluation.row().requireScore();
  }

  private static Evaluator random(ExpressionParser parser, Operand call) {
    call.requireEmptyMap();
    return parser
        .context()
        .random()
        .<Evaluator>map(source -> _ -> Numbers.of(source.getAsDouble()))
        .orElseGet(() -> parser.unavailable("$rand is available only in an aggregation"));
  }
}
