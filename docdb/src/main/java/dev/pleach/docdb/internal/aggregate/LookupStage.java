package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.filter.Distinct;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.Reservation;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Executes {@code $lookup}, which joins each document with documents of another collection. */
public final class LookupStage implements StageExecutor.PerRow {
  private static final MemoryUse VARIABLES =
      new MemoryUse("'let' of $lookup", "use smaller variables");

  private record EqualFields(FieldPath local, FieldPath foreign) {}

  private final String from;
  private final FieldPath as;
  private final Optional<EqualFields> equalFields;
  private final Map<String, Function<Row, Value>> variables = new HashMap<>();
  private final List<StageDefinition> definitions;
  private final QueryContext context;

  /**
   * The pipeline with null for each variable. Without variables, all documents use this pipeline.
   */
  private final Pipeline template;

  private final Optional<JoinCondition> joinCondition;

  public LookupStage(Operand source, List<StageDefinition> definitions, QueryContext context) {
    boolean hasFields =
        source.get("localField").isPresent()
            || source.get("foreignField").isPresent()
            || !source.get("pipeline").isPresent();
    source.options(
        hasFields ? "from localField foreignField as let? pipeline?" : "from as let? pipeline");
    this.from = source.get("from").text();
    this.as = source.get("as").path();
    this.equalFields =
        source
            .optional("localField")
            .map(local -> new EqualFields(local.path(), source.get("foreignField").path()));
    this.definitions = definitions;
    this.context = context;
    Map<String, Value> placeholders = new HashMap<>();
    source
        .optional("let")
        .map(Operand::map)
        .orElse(Document.EMPTY.toValue())
        .entries()
        .forEach(
            (name, expression) -> {
              variables.put(
                  ExpressionParser.requireVariableName(name),
                  new ExpressionParser(context).function(expression));
              placeholders.put(name, Value.NULL);
            });
    this.template = Pipeline.bind(definitions, context.withVariables(placeholders));
    this.joinCondition =
        template.leadingFilters().stream()
            .flatMap(filter -> JoinCondition.find(ApiBridge.filterValue(filter)).stream())
            .findFirst();
  }

  @Override
  public Run start(Consumer<Row> output, Sources sources) {
    Sources foreign = sources.withInput(from);
    if (variables.isEmpty() && equalFields.isEmpty()) {
      Value shared = join(Row.of(Value.NULL), foreign, Reservation.current());
      return Run.streaming(row -> output.accept(row.with(as, shared)));
    }
    Reservation rows = Reservation.current().rowsInProgress();
    return Run.streaming(row -> output.accept(row.with(as, join(row, foreign, rows))));
  }

  /** Joins one row, and adds only the memory of the result to a reservation. */
  private Value join(Row row, Sources foreign, Reservation owner) {
    Reservation rows = owner.rowsInProgress();
    long before = rows.bytes();
    Value joined;
    long bytes;
    try (Reservation temporary = Reservation.open()) {
      joined = temporary.run(() -> join(row, foreign));
      bytes = temporary.bytes() + (definitions.isEmpty() ? rows.bytes() - before : 0);
    }
    rows.shrinkTo(before);
    owner.add(bytes, JoinedCollection.MATCHES);
    return joined;
  }

  private Value join(Row row, Sources foreign) {
    BufferMemory memory = BufferMemory.growing(VARIABLES);
    Map<String, Value> values = new HashMap<>();
    variables.forEach(
        (name, expression) -> {
          Value value = expression.apply(row);
          memory.retain(value);
          values.put(name, value);
        });
    QueryContext inner = values.isEmpty() ? context : context.withVariables(values);
    Pipeline pipeline = values.isEmpty() ? template : Pipeline.bind(definitions, inner);
    return candidates(row, inner, foreign)
        .map(
            found ->
                definitions.isEmpty()
                    ? Value.of(found)
                    : pipeline.run(found, foreign).collecting(JoinedCollection.MATCHES).toList())
        .orElseGet(() -> pipeline.run(foreign).collecting(JoinedCollection.MATCHES).toList());
  }

  /** Returns the input of the pipeline, or empty if the input is the whole collection. */
  private Optional<List<Value>> candidates(Row row, QueryContext inner, Sources foreign) {
    if (equalFields.isPresent()) {
      List<Value> keys = Distinct.of(equalFields.get().local(), Stream.of(row.toDocument()));
      return Optional.of(
          foreign
              .join(from, equalFields.get().foreign(), context.equality())
              .find(keys.isEmpty() ? List.of(Value.NULL) : keys));
    }
    return joinCondition.flatMap(
        join ->
            join.keys(inner)
                .map(keys -> foreign.join(from, join.path(), context.equality()).find(keys)));
  }
}
