package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.value.Fields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Executes {@code $facet}, which passes its input to several pipelines and outputs one document.
 */
public record FacetStage(Map<String, Pipeline> facets) implements StageExecutor {
  private static final MemoryUse MEMORY_USE =
      new MemoryUse("$facet", "end each of its pipelines with $limit, $group or $count");

  public static FacetStage bind(
      Map<String, List<StageDefinition>> definitions, QueryContext context) {
    if (definitions.isEmpty()) {
      throw new InvalidQueryException("$facet takes at least one pipeline");
    }
    Map<String, Pipeline> facets = new LinkedHashMap<>();
    definitions.forEach(
        (name, stages) ->
            facets.put(ExpressionParser.requireFieldName(name), Pipeline.bind(stages, context)));
    return new FacetStage(facets);
  }

  @Override
  public OrderDependence orderDependence() {
    return facets.values().stream().allMatch(Pipeline::acceptsAnyOrder)
        ? OrderDependence.IGNORED
        : OrderDependence.REQUIRED;
  }

  @Override
  public Run start(Consumer<Row> output, Sources sources) {
    List<PipelineRun> runs =
        facets.values().stream()
            .map(facet -> facet.run(List.of(), sources).collecting(MEMORY_USE))
            .toList();
    return Run.blocking(
        row -> runs.forEach(run -> run.push(row)),
        () ->
            Stream.of(
                Row.of(
                    Fields.of(
                        List.copyOf(facets.keySet()),
                        runs.stream().map(PipelineRun::toList).toArray(Value[]::new)))));
  }
}
