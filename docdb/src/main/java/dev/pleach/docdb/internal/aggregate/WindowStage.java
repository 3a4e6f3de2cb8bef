package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.BufferedRow;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.FieldTree;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Executes {@code $setWindowFields}. The output is sorted by the partition and then by the sort.
 */
final class WindowStage implements StageExecutor {
  private static final MemoryUse MEMORY_USE =
      new MemoryUse(
          "a window stage ($setWindowFields or $fill)",
          "pass fewer or smaller documents, use narrower windows");

  private final Function<Row, Value> partitionBy;
  private final SortOrder order;
  private final Map<FieldPath, Function<Partition, List<Value>>> outputs = new LinkedHashMap<>();
  private final QueryContext context;

  WindowStage(Operand source, ExpressionParser parser) {
    Operand output = source.options("partitionBy? sortBy? output").get("output");
    context = parser.context();
    partitionBy = parser.function(source.get("partitionBy").value());
    order =
        source
            .optional("sortBy")
            .map(sort -> SortOrder.parse(sort.value()))
            .orElse(SortOrder.BY_ID)
            .withValues(context.order());
    for (String path : Fields.names(output.map())) {
      outputs.put(FieldPath.parse(path), WindowFunctions.parse(output.get(path), order, parser));
    }
  }

  /** Compiles {@code $fill} to window functions and default values. */
  static List<StageExecutor> fill(Operand source, ExpressionParser parser) {
    boolean hasFields = source.get("partitionByFields").isPresent();
    Operand output =
        source
            .options((hasFields ? "partitionByFields" : "partitionBy?") + " sortBy? output")
            .get("output");
    Map<String, Value> functions = new LinkedHashMap<>();
    Map<String, Value> defaults = new LinkedHashMap<>();
    for (String path : Fields.names(output.map())) {
      Operand rule = output.get(path).options("value? method?").onlyField("'value' or 'method'");
      Value current = Value.of("$" + path);
      if (rule.subject().equals("value")) {
        defaults.put(path, Fields.of("$ifNull", Value.of(List.of(current, rule.value()))));
      } else if (List.of("locf", "linear").contains(rule.text())) {
        functions.put(
            path, Fields.of(rule.text().equals("locf") ? "$locf" : "$linearFill", current));
      } else {
        throw rule.invalid("\"locf\" or \"linear\"");
      }
    }
    Value partition =
        hasFields
            ? Value.of(
                source.get("partitionByFields").list().stream()
                    .map(field -> Value.of("$" + field.text()))
                    .toList())
            : source.get("partitionBy").value();
    Value window =
        Fields.of(
            List.of("partitionBy", "sortBy", "output"),
            partition,
            source.get("sortBy").value(),
            Fields.of(functions));
    StageExecutor setDefaults =
        new Transform(
            FieldTree.addFields(new Operand("$fill", Fields.of(defaults)), parser.context()),
            false);
    return functions.isEmpty()
        ? List.of(setDefaults)
        : List.of(new WindowStage(new Operand("$fill", window), parser), setDefaults);
  }

  @Override
  public Run start(Consumer<Row> output, Sources sources) {
    Map<Value, List<BufferedRow>> partitions = new TreeMap<>(context.equality());
    List<BufferedRow> rows = new ArrayList<>();
    BufferMemory rowMemory = BufferMemory.growing(MEMORY_USE).encoding(rows, true);
    BufferMemory input = BufferMemory.growing(MEMORY_USE);
    BufferMemory computed = BufferMemory.growing(MEMORY_USE);
    BufferMemory temporary = BufferMemory.growing(MEMORY_USE);
    return Run.blocking(
        row -> {
          BufferedRow keyed = order.withKeys(row);
          rows.add(keyed);
          rowMemory.retain(keyed);
          partitions
              .computeIfAbsent(
                  Missing.toNull(partitionBy.apply(row)),
                  key -> {
                    input.add(2L * HeapSize.ENTRY);
                    input.retain(key);
                    return new ArrayList<>();
                  })
              .add(keyed);
        },
        () -> {
          rowMemory.stopEncoding();
          return partitions.entrySet().stream()
              .sorted(Map.Entry.comparingByKey(context.order()))
              .flatMap(partition -> compute(partition.getValue(), computed, temporary).stream());
        });
  }

  /** Computes one partition. The next stage has received all rows of the previous partition. */
  private List<Row> compute(
      List<BufferedRow> buffered, BufferMemory computed, BufferMemory temporary) {
    computed.clear();
    List<BufferedRow> rows = new ArrayList<>();
    for (BufferedRow one : buffered) {
      Row row = one.row();
      if (one.buffered().isEncoded()) {
        computed.retain(row);
      }
      rows.add(new BufferedRow(one.keys(), row));
    }
    rows.sort(
        Comparator.comparing(
            BufferedRow::keys, QueryCancellation.<List<Value>>checking(order::compareKeys)));
    rows.forEach(row -> computed.add(HeapSize.OBJECT + HeapSize.shallow(row.row().value())));
    List<Row> results = new ArrayList<>(rows.stream().map(BufferedRow::row).toList());
    outputs.forEach(
        (path, function) -> {
          temporary.add((long) HeapSize.INTEGER * rows.size());
          List<Value> values = function.apply(new Partition(rows, order, context, temporary));
          long resultBytes = temporary.bytes();
          temporary.clear();
          computed.add(
              HeapSize.atMost(Value.of(values), resultBytes)
                  + rows.size()
                      * (2L * HeapSize.SLOT + (path.parts().size() - 1) * HeapSize.ofMap(1)));
          for (int i = 0; i < results.size(); i++) {
            results.set(i, results.get(i).with(path, Missing.toNull(values.get(i))));
          }
        });
    return results;
  }
}
