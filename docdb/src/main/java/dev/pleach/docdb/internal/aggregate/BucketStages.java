package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.BufferedRow;
import dev.pleach.docdb.internal.expression.Evaluation;
import dev.pleach.docdb.internal.expression.Evaluator;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.NonFiniteOrder;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Compiles {@code $bucket} and {@code $bucketAuto} to groups whose key is a range. */
final class BucketStages {
  private static final MemoryUse MEMORY_USE =
      new MemoryUse("$bucketAuto", "use $bucket, remove unused fields with $project");

  private BucketStages() {}

  static StageExecutor bucket(Operand source, ExpressionParser parser) {
    Operand given = source.options("groupBy boundaries default? output?").get("boundaries");
    List<Value> boundaries = given.list().stream().map(Operand::value).toList();
    Comparator<Value> order = new NonFiniteOrder(parser.context().order());
    if (boundaries.size() < 2
        || boundaries.stream().anyMatch(ExpressionParser::isOperator)
        || IntStream.range(1, boundaries.size())
            .anyMatch(i -> order.compare(boundaries.get(i - 1), boundaries.get(i)) >= 0)) {
      throw given.invalid("at least two constants in ascending order");
    }
    Optional<Value> fallback = source.optional("default").map(Operand::value);
    if (fallback
        .filter(
            value ->
                ExpressionParser.isOperator(value)
                    || lowerBound(boundaries, value, order).isPresent())
        .isPresent()) {
      throw source.get("default").invalid("a constant outside the boundaries");
    }
    Evaluator groupBy = parser.parse(StageParser.requireComputed(source.get("groupBy")));
    Evaluator key =
        evaluation -> {
          Value value = groupBy.evaluate(evaluation);
          return lowerBound(boundaries, value, order)
              .or(() -> fallback)
              .orElseThrow(
                  () ->
                      evaluation.invalid(
                          "$bucket without a 'default'", "values within its boundaries", value));
        };
    return GroupStage.of(key, output(source), parser);
  }

  private static Optional<Value> lowerBound(
      List<Value> boundaries, Value value, Comparator<Value> order) {
    int found = Collections.binarySearch(boundaries, value, order);
    int index = found >= 0 ? found : -found - 2;
    return index >= 0 && index < boundaries.size() - 1
        ? Optional.of(boundaries.get(index))
        : Optional.empty();
  }

  private static Value.MapValue output(Operand source) {
    return source.optional("output").map(Operand::map).orElse(Fields.of("count", GroupStage.COUNT));
  }

  static StageExecutor bucketAuto(Operand source, ExpressionParser parser) {
    long count = source.options("groupBy buckets output?").get("buckets").atLeast(1);
    QueryContext context = parser.context();
    GroupStage byValue =
        GroupStage.of(
            parser.parse(StageParser.requireComputed(source.get("groupBy"))),
            output(source),
            parser);
    return (_, sources) -> {
      List<BufferedRow> rows = new ArrayList<>();
      BufferMemory rowMemory = BufferMemory.growing(MEMORY_USE).encoding(rows, true);
      BufferMemory memory = BufferMemory.growing(MEMORY_USE);
      Supplier<Iterator<Row>> buckets =
          () -> {
            List<Value> keys =
                rows.stream()
                    .map(
                        row ->
                            Missing.toNull(
                                byValue.key().evaluate(new Evaluation(context, row.row()))))
                    .peek(memory::retain)
                    .toList();
            memory.add(Math.min(count, keys.size()) * (HeapSize.ENTRY + HeapSize.ofMap(2)));
            TreeMap<Value, Value> ranges = ranges(keys, count, context.order());
            Iterator<Value> nextKey = keys.iterator();
            Evaluator range =
                _ -> Objects.requireNonNull(ranges.floorEntry(nextKey.next())).getValue();
            return new PipelineRun(
                List.of(new GroupStage(range, byValue.names(), byValue.fields(), context)),
                rows.stream().map(BufferedRow::row).iterator(),
                sources);
          };
      return new StageExecutor.Run(
          row -> {
            BufferedRow buffered = new BufferedRow(List.of(), row);
            rows.add(buffered);
            rowMemory.retain(buffered);
          },
          buckets,
          () -> false);
    };
  }

  /** Divides keys into ranges of similar size, and returns each range by its minimum. */
  private static TreeMap<Value, Value> ranges(List<Value> keys, long count, QueryOrder order) {
    List<Value> sorted = keys.stream().sorted(QueryCancellation.checking(order)).toList();
    int size = (int) Math.max(1, Math.round((double) sorted.size() / count));
    TreeMap<Value, Value> ranges = new TreeMap<>(order);
    int start = 0;
    while (start < sorted.size()) {
      int end = ranges.size() == count - 1 ? sorted.size() : start + size;
      while (end < sorted.size() && order.compare(sorted.get(end - 1), sorted.get(end)) == 0) {
        end++;
      }
      Value min = sorted.get(start);
      ranges.put(
          min, Fields.of(List.of("min", "max"), min, sorted.get(Math.min(end, sorted.size() - 1))));
      start = end;
    }
    return ranges;
  }
}
