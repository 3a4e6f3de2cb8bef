package dev.pleach.docdb.internal.expression;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.SortBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** Compiles the accumulators of groups and windows, and their forms as expression operators. */
public final class Accumulators {
  private static final String NAMES =
      "$sum $count $avg $min $max $first $last $push $addToSet $stdDevPop $stdDevSamp $median"
          + " $percentile $top $bottom $topN $bottomN $firstN $lastN $minN $maxN $mergeObjects"
          + " $concatArrays $setUnion";

  private Accumulators() {}

  static void register(OperatorTable table) {
    for (String name : Operand.names("$sum $avg $min $max $stdDevPop $stdDevSamp $mergeObjects")) {
      table.positional(
          name,
          0,
          OperatorTable.ANY,
          in ->
              accumulate(
                  simple(name, in.context()),
                  in.size() == 1 ? elements(in.get(0).value()) : in.values()));
    }
    for (String name : Operand.names("$firstN $lastN $minN $maxN")) {
      table.named(
          name,
          "input n",
          in ->
              accumulate(
                  limited(name, in.get("n").atLeast(1), in.context()), in.get("input").list()));
    }
    for (String name : Operand.names("$median $percentile")) {
      table.define(
          name,
          (parser, call) -> {
            Accumulation percentiles = parse(parser, call);
            return evaluation ->
                accumulate(
                    percentiles.states(),
                    elements(
                        ExpressionParser.evaluateArguments(
                            List.of(percentiles.input()), evaluation)[0]));
          });
    }
  }

  private static List<Value> elements(Value value) {
    return value instanceof Value.ListValue list ? list.values() : List.of(value);
  }

  private static Value accumulate(Supplier<AccumulatorState> states, List<Value> values) {
    AccumulatorState state = states.get();
    values.forEach(state::add);
    return state.result();
  }

  /** Compiles an accumulator of a window. The subject of the call is the name of the operator. */
  public static Accumulation parseForWindow(ExpressionParser parser, Operand call) {
    String name = call.subject();
    return switch (name) {
      case "$min", "$max" ->
          new Accumulation(
              parser.parse(call),
              () -> new AccumulatorState.MovingMinimum(extremeFirst(name, parser.context())),
              false);
      case "$covariancePop", "$covarianceSamp" ->
          new Accumulation(
              parser.parse(call), () -> new CovarianceState(name.endsWith("Samp"), false), false);
      default -> parse(parser, call);
    };
  }

  /** Compiles an accumulator of a group. The subject of the call is the name of the operator. */
  public static Accumulation parse(ExpressionParser parser, Operand call) {
    String name = call.subject();
    QueryContext context = parser.context();
    if (call.value() instanceof Value.ListValue && Operand.names(NAMES).contains(name)) {
      throw call.invalid("one expression");
    }
    return switch (name) {
      case "$count" -> {
        call.requireEmptyMap();
        yield parse(parser, new Operand("$sum", Value.of(1L)));
      }
      case "$top", "$bottom" -> top(parser, call.options("sortBy output"));
      case "$topN", "$bottomN" -> top(parser, call.options("n sortBy output"));
      case "$firstN", "$lastN", "$minN", "$maxN" ->
          new Accumulation(
              parser.parse(call.options("input n").get("input")),
              limited(name, call.get("n").atLeast(1), context),
              List.of("$firstN", "$lastN").contains(name));
      case "$median" -> percentiles(parser, call.options("input method"));
      case "$percentile" -> percentiles(parser, call.options("input p method"));
      default -> {
        Supplier<AccumulatorState> states = simple(name, context);
        yield new Accumulation(
            parser.parse(call),
            states,
            List.of("$first", "$last", "$push", "$mergeObjects", "$concatArrays").contains(name));
      }
    };
  }

  private static Supplier<AccumulatorState> simple(String name, QueryContext context) {
    return switch (name) {
      case "$sum", "$avg" -> () -> new SumState(name.equals("$avg"));
      case "$min", "$max" -> {
        Comparator<Value> order = extremeFirst(name, context);
        yield () -> new AccumulatorState.Minimum(order);
      }
      case "$stdDevPop", "$stdDevSamp" -> () -> new CovarianceState(name.endsWith("Samp"), true);
      case "$first", "$last" -> firstOrLast(name.equals("$last"), 1, Accumulators::onlyElement);
      case "$push", "$concatArrays" ->
          () ->
              new AccumulatorState.Collecting<List<Value>>(
                  new ArrayList<>(), (list, value) -> list.addAll(added(name, value)), Value::of);
      case "$addToSet", "$setUnion" ->
          () ->
              new AccumulatorState.Collecting<Set<Value>>(
                  new TreeSet<>(context.equality()),
                  (set, value) -> set.addAll(added(name, value)),
                  set -> Value.of(List.copyOf(set)));
      case "$mergeObjects" ->
          () ->
              new AccumulatorState.Collecting<Map<String, Value>>(
                  new LinkedHashMap<>(), Accumulators::merge, Fields::of);
      default ->
          throw new InvalidQueryException(
              "unknown operator " + name + " for an accumulator; expected one of " + NAMES);
    };
  }

  /**
   * Returns the order in which a minimum or a maximum comes first. Without a collation, the order
   * distinguishes equal numbers such as 1 and the decimal 1.0, so that the input order has no
   * effect.
   */
  private static Comparator<Value> extremeFirst(String name, QueryContext context) {
    Comparator<Value> order =
        context.hasCollation()
            ? context.order()
            : context.order().thenComparing(ValueOrder.INSTANCE);
    return name.startsWith("$min") ? order : order.reversed();
  }

  private static List<Value> added(String name, Value value) {
    if (Missing.is(value)) {
      return List.of();
    }
    return name.equals("$push") || name.equals("$addToSet")
        ? List.of(value)
        : new Operand(name, value).list().stream().map(Operand::value).toList();
  }

  private static void merge(Map<String, Value> fields, Value value) {
    if (!Missing.isNullOrMissing(value)) {
      fields.putAll(Fields.copy(new Operand("$mergeObjects", value).map()));
    }
  }

  private static Value onlyElement(List<Value> values) {
    return values.isEmpty() ? Value.NULL : values.get(0);
  }

  private static Supplier<AccumulatorState> limited(String name, long count, QueryContext context) {
    if (name.equals("$firstN") || name.equals("$lastN")) {
      return firstOrLast(name.equals("$lastN"), count, Value::of);
    }
    return () ->
        new AccumulatorState.Collecting<SortBuffer<Value>>(
            new SortBuffer<>(extremeFirst(name, context), count),
            (buffer, value) -> {
              if (!Missing.isNullOrMissing(value)) {
                buffer.add(value);
              }
            },
            buffer -> Value.of(buffer.sorted()));
  }

  private static Supplier<AccumulatorState> firstOrLast(
      boolean isLast, long count, Function<List<Value>, Value> result) {
    return () ->
        new AccumulatorState.Collecting<Deque<Value>>(
            new ArrayDeque<>(1),
            (values, value) -> {
              if (isLast && values.size() == count) {
                values.removeFirst();
              }
              if (values.size() < count) {
                values.add(Missing.toNull(value));
              }
            },
            values -> result.apply(List.copyOf(values)));
  }

  /** Each input is the list of the sort keys, the _id, which breaks ties, and the output. */
  private static Accumulation top(ExpressionParser parser, Operand call) {
    SortOrder sort =
        SortOrder.parse(call.get("sortBy").value())
            .then(new SortOrder.Key(FieldPath.parse(FieldPath.ID), true))
            .withValues(parser.context().order());
    Evaluator output = parser.parse(call.get("output"));
    Optional<Long> count = call.optional("n").map(n -> n.atLeast(1));
    Comparator<List<Value>> order = sort::compareKeys;
    Comparator<List<Value>> retained = call.subject().startsWith("$top") ? order : order.reversed();
    return new Accumulation(
        evaluation -> {
          List<Value> input = new ArrayList<>(sort.withKeys(evaluation.row()).keys());
          input.add(Missing.toNull(output.evaluate(evaluation)));
          return Value.of(input);
        },
        () ->
            new AccumulatorState.Collecting<SortBuffer<List<Value>>>(
                new SortBuffer<>(retained, count.orElse(1L)),
                (buffer, input) -> buffer.add(elements(input)),
                buffer -> {
                  List<Value> outputs =
                      buffer.sorted().stream()
                          .sorted(order)
                          .map(input -> input.get(input.size() - 1))
                          .toList();
                  return count.isPresent() ? Value.of(outputs) : onlyElement(outputs);
                }),
        false);
  }

  private static Accumulation percentiles(ExpressionParser parser, Operand call) {
    if (!call.get("method").text().equals("approximate")) {
      throw call.get("method").invalid("\"approximate\"");
    }
    boolean isMedian = !call.get("p").isPresent();
    List<Double> fractions =
        isMedian
            ? List.of(0.5)
            : call.get("p").list().stream().map(p -> Numbers.toDouble(p.number())).toList();
    if (fractions.isEmpty() || fractions.stream().anyMatch(p -> p < 0 || p > 1)) {
      throw call.get("p").invalid("numbers from 0 to 1");
    }
    return new Accumulation(
        parser.parse(call.get("input")),
        () ->
            new AccumulatorState.Collecting<List<Double>>(
                new ArrayList<>(),
                (numbers, value) -> {
                  if (Numbers.isNumber(value)) {
                    numbers.add(Numbers.toDouble(value));
                  }
                },
                numbers -> {
                  Collections.sort(numbers);
                  List<Value> results =
                      fractions.stream().map(p -> nearestRank(numbers, p)).toList();
                  return isMedian ? results.get(0) : Value.of(results);
                }),
        false);
  }

  private static Value nearestRank(List<Double> sorted, double fraction) {
    int index = Math.max(0, (int) Math.ceil(fraction * sorted.size()) - 1);
    return sorted.isEmpty() ? Value.NULL : Numbers.of(sorted.get(index));
  }
}
