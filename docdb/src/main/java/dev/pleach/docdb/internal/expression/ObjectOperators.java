package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.internal.expression.OperatorTable.nullIfAnyNull;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Implements the operators that read and build maps. */
final class ObjectOperators {
  private static final List<String> PAIR = List.of("k", "v");

  private ObjectOperators() {}

  static void register(OperatorTable table) {
    table.positional("$objectToArray", 1, 1, nullIfAnyNull(ObjectOperators::toPairs));
    table.positional("$arrayToObject", 1, 1, nullIfAnyNull(ObjectOperators::fromPairs));
    table.define("$getField", ObjectOperators::getField);
    table.named("$setField", "field input value", ObjectOperators::setField);
    table.named("$unsetField", "field input", ObjectOperators::setField);
  }

  private static Value toPairs(Arguments in) {
    in.evaluation()
        .memory()
        .allocate(HeapSize.ofMap(PAIR.size()) * in.get(0).map().entries().size());
    List<Value> pairs = new ArrayList<>();
    Fields.copy(in.get(0).map())
        .forEach((name, value) -> pairs.add(Fields.of(PAIR, Value.of(name), value)));
    return Value.of(pairs);
  }

  private static Value fromPairs(Arguments in) {
    Map<String, Value> fields = new LinkedHashMap<>();
    for (Value pair : in.get(0).list()) {
      if (pair instanceof Value.ListValue list && list.values().size() == 2) {
        fields.put(in.wrap(list.values().get(0)).text(), list.values().get(1));
      } else if (pair instanceof Value.MapValue map
          && List.copyOf(map.entries().keySet()).equals(PAIR)) {
        fields.put(in.wrap(Fields.get(map, "k")).text(), Fields.get(map, "v"));
      } else {
        throw in.wrap(pair)
            .invalid("elements of the form [name, value] or {\"k\": name, \"v\": value}");
      }
    }
    return Fields.of(fields);
  }

  private static Evaluator getField(ExpressionParser parser, Operand call) {
    boolean hasOptions =
        PathValues.isObject(call.value()) && !ExpressionParser.isOperator(call.value());
    Evaluator field = parser.parse(hasOptions ? call.options("field input?").get("field") : call);
    Evaluator input =
        parser.parse(call.optional("input").map(Operand::value).orElse(Value.of("$$ROOT")));
    return evaluation -> {
      String name =
          new Argument("$getField", "field", field.evaluate(evaluation), evaluation).text();
      Value map = input.evaluate(evaluation);
      if (Missing.isNullOrMissing(map)) {
        return map;
      }
      return PathValues.isObject(map) ? Fields.get(map, name) : Missing.VALUE;
    };
  }

  private static Value setField(Arguments in) {
    return in.get("input").isNull()
        ? Value.NULL
        : Fields.with(
            in.get("input").map(), List.of(in.get("field").text()), in.get("value").value());
  }
}
