package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.DateUnit;
import dev.pleach.docdb.internal.expression.Numbers;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.expression.Zone;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.QueryOrder;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Executes {@code $densify}, which adds a document for each absent step of a number or a date. */
final class DensifyStage implements StageExecutor {
  /** The maximum number of documents that one stage adds, as in MongoDB. */
  static final int GENERATED_MAX = 500_000;

  private static final MemoryUse MEMORY_USE =
      new MemoryUse("$densify", "use a larger step or narrower bounds, pass fewer documents");

  private static final Comparator<Value> ORDER = DocumentOrder.INSTANCE;

  private final FieldPath field;
  private final List<FieldPath> partitionFields;
  private final Value step;
  private final Optional<DateUnit> unit;
  private final boolean spansAllPartitions;

  /**
   * The inclusive lower and the exclusive upper bound, or an empty list to use the input's bounds.
   */
  private final List<Value> bounds;

  private final QueryOrder partitionOrder;

  DensifyStage(Operand source, QueryContext context) {
    Operand range =
        source.options("field partitionByFields? range").get("range").options("step unit? bounds");
    field = source.get("field").path();
    partitionFields =
        source.optional("partitionByFields").map(Operand::list).orElse(List.of()).stream()
            .map(Operand::path)
            .toList();
    partitionOrder = context.order();
    unit = range.optional("unit").map(DateUnit::parse);
    step = unit.isPresent() ? Value.of(range.get("step").integer()) : range.get("step").number();
    if (Numbers.sign(step) <= 0) {
      throw range.get("step").invalid("a positive number");
    }
    Operand given = range.get("bounds");
    spansAllPartitions = given.value().equals(Value.of("full"));
    boolean isDerived = spansAllPartitions || given.value().equals(Value.of("partition"));
    bounds = isDerived ? List.of() : given.oneOrMany().stream().map(Operand::value).toList();
    if (!isDerived && (bounds.size() != 2 || ORDER.compare(bounds.get(0), bounds.get(1)) > 0)) {
      throw given.invalid("\"full\", \"partition\", or a lower and an upper bound");
    }
    bounds.forEach(this::requireType);
  }

  private void requireType(Value value) {
    if (unit.isPresent() ? TypedValue.instant(value).isEmpty() : !Numbers.isNumber(value)) {
      throw new Operand("$densify", value).invalid("only numbers, or only dates and a 'unit'");
    }
  }

  @Override
  public Run start(Consumer<Row> output, Sources sources) {
    List<Row> rows = new ArrayList<>();
    BufferMemory memory = BufferMemory.growing(MEMORY_USE);
    return Run.blocking(
        row -> {
          if (Missing.isNullOrMissing(row.get(field))) {
            output.accept(row);
          } else {
            requireType(row.get(field));
            rows.add(row);
            memory.add(HeapSize.ENTRY);
            memory.retain(row);
          }
        },
        () -> densify(rows, memory));
  }

  /** An input row, or a generated row that is built only when the next stage needs the row. */
  private record Output(Value position, Row base, boolean isGenerated) {}

  private Stream<Row> densify(List<Row> rows, BufferMemory memory) {
    Comparator<Value> order = QueryCancellation.checking(ORDER);
    rows.sort(Comparator.comparing(row -> row.get(field), order));
    Map<Value, List<Row>> partitions = new TreeMap<>(partitionOrder);
    if (partitionFields.isEmpty() && !bounds.isEmpty()) {
      partitions.put(Document.EMPTY.toValue(), new ArrayList<>());
    }
    rows.forEach(
        row ->
            partitions
                .computeIfAbsent(
                    partitionOf(row),
                    key -> {
                      memory.add(2L * HeapSize.ENTRY);
                      memory.retain(key);
                      return new ArrayList<>();
                    })
                .add(row));
    List<Output> results = new ArrayList<>();
    int remaining = GENERATED_MAX;
    for (Map.Entry<Value, List<Row>> partition : partitions.entrySet()) {
      List<Row> members = partition.getValue();
      List<Value> absent =
          absentValues(members, spansAllPartitions ? rows : members, remaining, memory);
      remaining -= absent.size();
      Row key = Row.of(partition.getKey());
      List<Output> outputs = new ArrayList<>();
      members.forEach(row -> outputs.add(new Output(row.get(field), row, false)));
      absent.forEach(value -> outputs.add(new Output(value, key, true)));
      outputs.sort(Comparator.comparing(Output::position, order));
      results.addAll(outputs);
    }
    return results.stream()
        .map(row -> row.isGenerated() ? row.base().with(field, row.position()) : row.base());
  }

  private Value partitionOf(Row row) {
    Row key = Row.of(Document.EMPTY.toValue());
    for (FieldPath path : partitionFields) {
      key = key.with(path, row.get(path));
    }
    return key.value();
  }

  private List<Value> absentValues(
      List<Row> members, List<Row> span, int countMax, BufferMemory memory) {
    Set<Value> present = new TreeSet<>(ORDER);
    members.forEach(row -> present.add(row.get(field)));
    Value value = bounds.isEmpty() ? span.get(0).get(field) : bounds.get(0);
    Value last = bounds.isEmpty() ? span.get(span.size() - 1).get(field) : bounds.get(1);
    List<Value> absent = new ArrayList<>();
    while (ORDER.compare(value, last) < (bounds.isEmpty() ? 1 : 0)) {
      if (!present.remove(value)) {
        absent.add(value);
        memory.add(HeapSize.OBJECT + HeapSize.SLOT);
        memory.retain(value);
      }
      if (absent.size() > countMax) {
        throw new InvalidQueryException(
            "$densify adds more than "
                + GENERATED_MAX
                + " documents; use a larger step or narrower bounds");
      }
      value = next(value);
    }
    return absent;
  }

  private Value next(Value value) {
    return unit.isPresent()
        ? TypedValue.date(
            unit.get()
                .add(
                    TypedValue.instant(value).orElseThrow().toEpochMilli(),
                    ((Value.Int) step).int64(),
                    Zone.UTC))
        : Numbers.add(value, step);
  }
}
