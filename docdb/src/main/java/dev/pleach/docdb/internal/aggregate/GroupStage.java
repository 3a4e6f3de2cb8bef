package dev.pleach.docdb.internal.aggregate;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.Accumulation;
import dev.pleach.docdb.internal.expression.AccumulatorState;
import dev.pleach.docdb.internal.expression.Accumulators;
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
import dev.pleach.docdb.internal.limit.SizeCounter;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.NonFiniteOrder;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Executes {@code $group}. The stage stores one {@link AccumulatorState} for each group and field,
 * and does not retain documents.
 *
 * @param names the output fields, beginning with {@code _id}
 * @param fields the accumulators of the fields after {@code _id}
 */
record GroupStage(
    Evaluator key, List<String> names, List<Accumulation> fields, QueryContext context)
    implements StageExecutor {
  private static final MemoryUse MEMORY_USE =
      new MemoryUse(
          "a grouping stage ($group, $bucket or $sortByCount)",
          "form fewer groups, collect fewer values in each group");

  static final Value COUNT = Fields.of("$sum", Value.of(1L));

  static GroupStage parse(Operand source, ExpressionParser parser) {
    Map<String, Value> fields = Fields.copy(source.map());
    Value key = fields.remove(Document.ID);
    if (key == null) {
      throw new InvalidQueryException("$group needs an _id: \"$path\", or null for one group");
    }
    if (PathValues.isObject(key)
        && !ExpressionParser.isOperator(key)
        && ((Value.MapValue) key).entries().size() == 1) {
      // As in MongoDB, null and a missing value are one group if the key has a single field.
      Operand only = source.get(Document.ID).onlyField("one field");
      key =
          Fields.of(
              only.subject(), Fields.of("$ifNull", Value.of(List.of(only.value(), Value.NULL))));
    }
    return of(parser.parse(key), Fields.of(fields), parser);
  }

  static GroupStage of(Evaluator key, Value.MapValue accumulators, ExpressionParser parser) {
    List<String> names = new ArrayList<>(List.of(Document.ID));
    List<Accumulation> fields = new ArrayList<>();
    for (String name : Fields.names(accumulators)) {
      names.add(ExpressionParser.requireFieldName(name));
      Operand field = new Operand("a $group", accumulators).get(name);
      if (field.get("window").isPresent()) {
        throw new InvalidQueryException(
            "'" + name + "' has a window, which needs a $setWindowFields stage");
      }
      fields.add(
          Accumulators.parse(
              parser, field.onlyField("one operator, such as {\"$sum\": \"$cost\"}")));
    }
    return new GroupStage(key, names, fields, parser.context());
  }

  @Override
  public OrderDependence orderDependence() {
    // With a collation, the first document determines the spelling of a key.
    return context.hasCollation() || fields.stream().anyMatch(Accumulation::needsOrder)
        ? OrderDependence.REQUIRED
        : OrderDependence.IGNORED;
  }

  @Override
  public Run start(Consumer<Row> output, Sources sources) {
    Map<Value, Group> groups = new TreeMap<>(context.equality());
    BufferMemory memory = BufferMemory.recounting(MEMORY_USE, groups.values());
    return Run.blocking(
        row -> add(groups, row, memory),
        () ->
            groups.values().stream()
                .sorted(
                    Comparator.comparing(
                        group -> group.id,
                        QueryCancellation.checking(new NonFiniteOrder(context.order()))))
                .map(this::result));
  }

  private void add(Map<Value, Group> groups, Row row, BufferMemory memory) {
    Evaluation evaluation = new Evaluation(context, row);
    Value id = Missing.toNull(key.evaluate(evaluation));
    int groupsBefore = groups.size();
    Group group = groups.computeIfAbsent(id, first -> new Group(first, fields));
    if (groups.size() > groupsBefore) {
      memory.retain(group);
    }
    // Among equal keys such as 1 and the decimal 1.0, the choice must not depend on the input
    // order.
    if (!context.hasCollation() && ValueOrder.INSTANCE.compare(id, group.id) < 0) {
      group.id = id;
    }
    for (int i = 0; i < fields.size(); i++) {
      Value input = fields.get(i).input().evaluate(evaluation);
      evaluation.measureOutput(input);
      AccumulatorState state = group.states.get(i);
      state.add(input);
      if (state.mayGrowBy(input)) {
        memory.retain(input);
      }
    }
  }

  private Row result(Group group) {
    return Row.of(
        Fields.of(
            names,
            Stream.concat(Stream.of(group.id), group.states.stream().map(AccumulatorState::result))
                .toArray(Value[]::new)));
  }

  private static final class Group implements SizeCounter.Measurable {
    private final List<AccumulatorState> states;
    private Value id;

    Group(Value id, List<Accumulation> fields) {
      this.id = id;
      this.states = fields.stream().map(field -> field.states().get()).toList();
    }

    @Override
    public long heapBytes(SizeCounter counter) {
      return HeapSize.ENTRY + HeapSize.OBJECT + counter.count(id) + counter.count(states);
    }
  }
}
