package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.internal.expression.OperatorTable.ANY;
import static dev.pleach.docdb.internal.expression.OperatorTable.nullIfAnyNull;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Implements the list operators that define no variables. */
public final class ArrayOperators {
  private ArrayOperators() {}

  static void register(OperatorTable table) {
    table.accessor("$size", 1, 1, in -> Value.of((long) in.get(0).list().size()));
    table.accessor(
        "$arrayElemAt", 2, 2, nullIfAnyNull(in -> element(in.get(0).list(), in.get(1).int32())));
    table.accessor("$first", 1, 1, nullIfAnyNull(in -> element(in.get(0).list(), 0)));
    table.accessor("$last", 1, 1, nullIfAnyNull(in -> element(in.get(0).list(), -1)));
    table.accessor("$slice", 2, 3, nullIfAnyNull(ArrayOperators::slice));
    table.positional("$concatArrays", 0, ANY, ArrayOperators::concat);
    table.positional("$reverseArray", 1, 1, nullIfAnyNull(ArrayOperators::reverse));
    table.positional(
        "$in", 2, 2, in -> Value.of(indexOf(in, in.get(1).list(), in.get(0).value()) >= 0));
    table.positional(
        "$indexOfArray",
        2,
        4,
        in ->
            in.get(0).isNull()
                ? Value.NULL
                : Value.of(indexOf(in, in.get(0).list(), in.get(1).value())));
    table.positional("$range", 2, 3, ArrayOperators::range);
    table.named("$zip", "inputs useLongestLength? defaults?", ArrayOperators::zip);
    table.define("$sortArray", ArrayOperators::sort);
  }

  private static Value element(List<Value> list, int index) {
    int position = index < 0 ? list.size() + index : index;
    return position >= 0 && position < list.size() ? list.get(position) : Missing.VALUE;
  }

  private static Value slice(Arguments in) {
    List<Value> list = in.get(0).list();
    long first = in.get(1).int32();
    List<Value> part =
        in.size() == 2
            ? slice(list, Math.min(first, 0), Math.abs(first))
            : slice(list, first, in.get(2).atLeast(1));
    in.evaluation().spend(part.size());
    in.evaluation().memory().allocate((long) HeapSize.SLOT * part.size());
    return Value.of(part);
  }

  /** Returns at most {@code count} elements. A negative start is counted from the end. */
  public static List<Value> slice(List<Value> list, long start, long count) {
    int from = (int) (start < 0 ? Math.max(0, list.size() + start) : Math.min(start, list.size()));
    return list.subList(from, from + (int) Math.min(count, list.size() - from));
  }

  private static Value concat(Arguments in) {
    List<Value> all = new ArrayList<>();
    for (int i = 0; i < in.size(); i++) {
      if (in.get(i).isNull()) {
        return Value.NULL;
      }
      all.addAll(in.get(i).list());
    }
    return Value.of(all);
  }

  private static Value reverse(Arguments in) {
    List<Value> reversed = new ArrayList<>(in.get(0).list());
    Collections.reverse(reversed);
    return Value.of(reversed);
  }

  private static long indexOf(Arguments in, List<Value> list, Value sought) {
    int start = in.size() > 2 ? in.get(2).atLeast(0) : 0;
    int end = in.size() > 3 ? Math.min(list.size(), in.get(3).atLeast(0)) : list.size();
    for (int i = start; i < end; i++) {
      if (in.context().equality().compare(list.get(i), sought) == 0) {
        return i;
      }
    }
    return -1;
  }

  private static Value range(Arguments in) {
    long start = in.get(0).int32();
    long end = in.get(1).int32();
    long step = in.size() > 2 ? in.get(2).int32() : 1;
    if (step == 0) {
      throw in.get(2).invalid("a step other than 0");
    }
    long count = Math.max(0, (end - start) / step);
    in.evaluation().reserve(count);
    in.evaluation().memory().allocate(count * HeapSize.INTEGER);
    List<Value> numbers = new ArrayList<>();
    for (long number = start; step > 0 ? number < end : number > end; number += step) {
      numbers.add(Value.of(number));
    }
    return Value.of(numbers);
  }

  private static Value zip(Arguments in) {
    boolean usesLongest = LogicOperators.isTrue(in.get("useLongestLength").value());
    List<List<Value>> inputs = new ArrayList<>();
    int length = 0;
    for (Value input : in.get("inputs").list()) {
      if (Missing.isNullOrMissing(input)) {
        return Value.NULL;
      }
      List<Value> list = in.wrap(input).list();
      length =
          usesLongest || inputs.isEmpty()
              ? Math.max(length, list.size())
              : Math.min(length, list.size());
      inputs.add(list);
    }
    List<Value> defaults =
        in.has("defaults")
            ? in.get("defaults").list()
            : Collections.nCopies(inputs.size(), Value.NULL);
    if (defaults.size() != inputs.size() || (in.has("defaults") && !usesLongest)) {
      throw in.get("defaults").invalid("one value for each input, and needs 'useLongestLength'");
    }
    List<Value> tuples = new ArrayList<>();
    long size = 0;
    for (int index = 0; index < length; index++) {
      List<Value> tuple = new ArrayList<>();
      for (int i = 0; i < inputs.size(); i++) {
        tuple.add(index < inputs.get(i).size() ? inputs.get(i).get(index) : defaults.get(i));
      }
      tuples.add(Value.of(tuple));
      in.evaluation().memory().allocate(HeapSize.shallow(tuples.get(index)));
      size = in.evaluation().measure(tuples.get(index), size);
    }
    return Value.of(tuples);
  }

  private static Evaluator sort(ExpressionParser parser, Operand call) {
    Comparator<Value> order =
        SortOrder.ofElements(
            call.options("input sortBy").get("sortBy").value(), parser.context().order());
    Operand input = new Operand(call.subject(), Fields.of("input", call.get("input").value()));
    return OperatorTable.compileNamed(
        parser,
        input,
        "input",
        nullIfAnyNull(
            in ->
                Value.of(
                    in.get("input").list().stream()
                        .sorted(QueryCancellation.checking(order))
                        .toList())));
  }
}
