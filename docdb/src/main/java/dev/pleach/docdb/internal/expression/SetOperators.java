package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.internal.expression.OperatorTable.ANY;
import static dev.pleach.docdb.internal.expression.OperatorTable.nullIfAnyNull;

import dev.pleach.dag.Value;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** Implements the operators that treat lists as sets. */
final class SetOperators {
  private SetOperators() {}

  static void register(OperatorTable table) {
    table.positional("$setUnion", 0, ANY, in -> combine(in, Set::addAll));
    table.positional("$setIntersection", 0, ANY, in -> combine(in, Set::retainAll));
    table.positional("$setDifference", 2, 2, nullIfAnyNull(SetOperators::difference));
    table.positional(
        "$setIsSubset", 2, 2, in -> Value.of(set(in, 1).containsAll(in.get(0).list())));
    table.positional("$setEquals", 2, ANY, SetOperators::areEqual);
    table.positional(
        "$anyElementTrue",
        1,
        1,
        in -> Value.of(in.get(0).list().stream().anyMatch(LogicOperators::isTrue)));
    table.positional(
        "$allElementsTrue",
        1,
        1,
        in -> Value.of(in.get(0).list().stream().allMatch(LogicOperators::isTrue)));
  }

  private static Set<Value> set(Arguments in, int index) {
    Set<Value> set = new TreeSet<>(in.context().equality());
    set.addAll(in.get(index).list());
    return set;
  }

  private static Value combine(Arguments in, BiConsumer<Set<Value>, Set<Value>> operation) {
    Set<Value> result = new TreeSet<>(in.context().equality());
    for (int i = 0; i < in.size(); i++) {
      if (in.get(i).isNull()) {
        return Value.NULL;
      }
      if (i == 0) {
        result.addAll(in.get(i).list());
      } else {
        operation.accept(result, set(in, i));
      }
    }
    return Value.of(result.stream().sorted(in.context().order()).toList());
  }

  private static Value difference(Arguments in) {
    Set<Value> seen = set(in, 1);
    return Value.of(in.get(0).list().stream().filter(seen::add).toList());
  }

  private static Value areEqual(Arguments in) {
    Set<Value> first = set(in, 0);
    return Value.of(IntStream.range(1, in.size()).allMatch(index -> first.equals(set(in, index))));
  }
}
