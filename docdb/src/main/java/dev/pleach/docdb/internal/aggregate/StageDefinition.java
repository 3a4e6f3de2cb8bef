package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.value.Fields;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * A stage that is not yet bound to the collation and the variables of a run.
 *
 * @param source the stage in MongoDB syntax. A builder omits its sort order and its nested
 *     pipelines, because the syntax cannot express the language of a sort
 * @param binder compiles a source
 * @param facets the pipelines of a {@code $facet} stage
 */
public record StageDefinition(
    Value source,
    BiFunction<Value, QueryContext, List<StageExecutor>> binder,
    Map<String, List<StageDefinition>> facets) {
  public StageDefinition(
      Value source, BiFunction<Value, QueryContext, List<StageExecutor>> binder) {
    this(source, binder, Map.of());
  }

  public static StageDefinition match(Filter filter) {
    return new StageDefinition(
        Fields.of("$match", ApiBridge.filterValue(filter)),
        (_, context) -> List.of(new StageExecutor.Match(ApiBridge.bind(filter, context))));
  }

  public static StageDefinition sort(SortOrder order) {
    return new StageDefinition(
        Fields.of("$sort", Value.NULL),
        (_, context) -> List.of(StageExecutor.Sorting.of(order, context)));
  }

  public static StageDefinition facet(Map<String, List<StageDefinition>> facets) {
    return new StageDefinition(
        Fields.of("$facet", Value.NULL),
        (_, context) -> List.of(FacetStage.bind(facets, context)),
        facets);
  }

  /** Validates the stage, and returns its executors. */
  public List<StageExecutor> bind(QueryContext context) {
    return binder.apply(source, context);
  }

  /** Returns a copy of this stage with other executors. */
  public StageDefinition withBinder(BiFunction<Value, QueryContext, List<StageExecutor>> other) {
    return new StageDefinition(source, other, facets);
  }
}
