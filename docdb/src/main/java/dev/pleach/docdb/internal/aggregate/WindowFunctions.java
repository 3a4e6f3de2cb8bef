package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.Accumulation;
import dev.pleach.docdb.internal.expression.AccumulatorState;
import dev.pleach.docdb.internal.expression.Accumulators;
import dev.pleach.docdb.internal.expression.DateUnit;
import dev.pleach.docdb.internal.expression.Evaluator;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.Numbers;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Compiles the outputs of {@code $setWindowFields}. Each function returns one value for each row.
 */
final class WindowFunctions {
  private static final Value ZERO = Value.of(0L);
  private static final Value ONE = Value.of(1L);
  private static final Value TWO = Value.of(2L);

  private static final List<String> WITHOUT_WINDOW =
      List.of(
          "$rank",
          "$denseRank",
          "$documentNumber",
          "$shift",
          "$locf",
          "$linearFill",
          "$expMovingAvg");

  private WindowFunctions() {}

  static Function<Partition, List<Value>> parse(
      Operand output, SortOrder order, ExpressionParser parser) {
    Operand call =
        new Operand(output.subject(), Fields.with(output.map(), List.of("window"), Missing.VALUE))
            .onlyField("one operator and an optional 'window'");
    String name = call.subject();
    boolean isCalculus = name.equals("$derivative") || name.equals("$integral");
    if (WITHOUT_WINDOW.contains(name) && output.get("window").isPresent()) {
      throw new InvalidQueryException(name + " takes no 'window'");
    }
    if (order.isById() && (isCalculus || WITHOUT_WINDOW.contains(name)) && !name.equals("$locf")) {
      throw new InvalidQueryException(name + " needs a 'sortBy'");
    }
    WindowBounds bounds = WindowBounds.parse(output.get("window"), order);
    return switch (name) {
      case "$rank", "$denseRank", "$documentNumber" -> {
        call.requireEmptyMap();
        yield partition -> ranks(partition, name);
      }
      case "$shift" -> shift(call.options("output by default?"), parser);
      case "$locf", "$linearFill" -> {
        Evaluator input = parser.parse(call);
        yield partition ->
            name.equals("$locf")
                ? carryForward(partition.evaluate(input))
                : interpolate(partition, partition.evaluate(input));
      }
      case "$expMovingAvg" -> exponentialAverage(call, parser);
      case "$derivative", "$integral" -> calculus(call.options("input unit?"), bounds, parser);
      default -> {
        Accumulation accumulation = Accumulators.parseForWindow(parser, call);
        yield partition ->
            accumulate(
                accumulation.states(),
                partition.evaluate(accumulation.input()),
                bounds.frames(partition),
                partition.memory());
      }
    };
  }

  /** Moves one state from frame to frame, and starts again only if the state cannot move. */
  private static List<Value> accumulate(
      Supplier<AccumulatorState> states,
      List<Value> inputs,
      List<WindowBounds.Frame> frames,
      BufferMemory memory) {
    List<Value> results = new ArrayList<>();
    AccumulatorState state = states.get();
    Value result = state.result();
    int from = 0;
    int to = 0;
    for (WindowBounds.Frame frame : frames) {
      if (from != frame.from() || to != frame.to()) {
        while (from < Math.min(frame.from(), to) && state.removeFirst(inputs.get(from))) {
          from++;
        }
        if (from != frame.from() || to > frame.to()) {
          state = states.get();
          from = frame.from();
          to = from;
        }
        while (to < frame.to()) {
          state.add(inputs.get(to++));
        }
        result = state.result();
        // The elements of a list are inputs, which are already counted.
        memory.add(2 * HeapSize.shallow(result));
      }
      results.add(result);
    }
    return results;
  }

  private static List<Value> ranks(Partition partition, String name) {
    List<Value> ranks = new ArrayList<>();
    long rank = 0;
    for (int i = 0; i < partition.size(); i++) {
      if (i == 0
          || name.equals("$documentNumber")
          || partition
                  .order()
                  .compareKeys(partition.rows().get(i - 1).keys(), partition.rows().get(i).keys())
              != 0) {
        rank = name.equals("$denseRank") ? rank + 1 : i + 1L;
      }
      ranks.add(Value.of(rank));
    }
    return ranks;
  }

  private static Function<Partition, List<Value>> shift(Operand call, ExpressionParser parser) {
    Evaluator output = parser.parse(call.get("output"));
    Evaluator fallback = parser.parse(call.get("default"));
    long by = call.get("by").offset();
    return partition -> {
      List<Value> values = partition.evaluate(output);
      List<Value> defaults = partition.evaluate(fallback);
      return IntStream.range(0, values.size())
          .mapToObj(
              i ->
                  i + by >= 0 && i + by < values.size() && !Missing.is(values.get((int) (i + by)))
                      ? values.get((int) (i + by))
                      : defaults.get(i))
          .toList();
    };
  }

  private static List<Value> carryForward(List<Value> values) {
    List<Value> filled = new ArrayList<>(values);
    for (int i = 1; i < filled.size(); i++) {
      if (Missing.isNullOrMissing(filled.get(i))) {
        filled.set(i, filled.get(i - 1));
      }
    }
    return filled;
  }

  private static List<Value> interpolate(Partition partition, List<Value> values) {
    List<Value> positions =
        partition.positions(TypedValue.instant(partition.rows().get(0).keys().get(0)).isPresent());
    List<Value> filled = new ArrayList<>(values);
    int previous = -1;
    for (int next = 0; next < values.size(); next++) {
      if (!Missing.isNullOrMissing(values.get(next))) {
        filled.set(next, new Operand("$linearFill", values.get(next)).number());
        for (int i = previous + 1; previous >= 0 && i < next; i++) {
          Value slope =
              Numbers.divide(
                  difference(values, previous, next), difference(positions, previous, next));
          filled.set(
              i,
              Numbers.add(
                  values.get(previous),
                  Numbers.multiply(slope, difference(positions, previous, i))));
        }
        previous = next;
      }
    }
    return filled;
  }

  private static Value difference(List<Value> numbers, int from, int to) {
    return Numbers.subtract(numbers.get(to), numbers.get(from));
  }

  private static Function<Partition, List<Value>> exponentialAverage(
      Operand call, ExpressionParser parser) {
    Value alpha =
        call.get("alpha").isPresent()
            ? call.options("input alpha").get("alpha").number()
            : Numbers.of(2 / (call.options("input N").get("N").atLeast(1) + 1.0));
    if (Numbers.sign(alpha) <= 0 || Numbers.toDouble(alpha) > 1) {
      throw call.get("alpha").invalid("a number between 0 and 1");
    }
    Evaluator input = parser.parse(call.get("input"));
    return partition -> {
      List<Value> averages = new ArrayList<>();
      Value average = Value.NULL;
      for (Value value : partition.evaluate(input)) {
        if (Numbers.isNumber(value)) {
          average =
              Missing.isNullOrMissing(average)
                  ? value
                  : Numbers.add(
                      Numbers.multiply(value, alpha),
                      Numbers.multiply(average, Numbers.subtract(ONE, alpha)));
        }
        averages.add(average);
      }
      return averages;
    };
  }

  private static Function<Partition, List<Value>> calculus(
      Operand call, WindowBounds bounds, ExpressionParser parser) {
    Evaluator input = parser.parse(call.get("input"));
    Optional<DateUnit> unit = call.optional("unit").map(DateUnit::parse);
    Value scale = Value.of((long) unit.map(DateUnit::millis).orElse(1L));
    if (scale.equals(ZERO)) {
      throw call.get("unit").invalid("a week or a shorter unit");
    }
    return partition -> {
      List<Value> x = partition.positions(unit.isPresent());
      List<Value> y =
          partition.evaluate(input).stream()
              .map(value -> new Operand(call.subject(), value).number())
              .toList();
      List<Value> areas = new ArrayList<>(List.of(ZERO));
      for (int i = 1; i < x.size(); i++) {
        Value height = Numbers.divide(Numbers.add(y.get(i - 1), y.get(i)), TWO);
        areas.add(Numbers.add(areas.get(i - 1), Numbers.multiply(height, difference(x, i - 1, i))));
      }
      return bounds.frames(partition).stream()
          .map(
              frame -> {
                int last = frame.to() - 1;
                if (last < frame.from()) {
                  return Value.NULL;
                }
                if (call.subject().equals("$integral")) {
                  return Numbers.divide(difference(areas, frame.from(), last), scale);
                }
                Value width = difference(x, frame.from(), last);
                return Numbers.sign(width) == 0
                    ? Value.NULL
                    : Numbers.multiply(
                        Numbers.divide(difference(y, frame.from(), last), width), scale);
              })
          .toList();
    };
  }
}
