package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.internal.expression.Evaluation;
import dev.pleach.docdb.internal.expression.Evaluator;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.filter.FieldTree;
import dev.pleach.docdb.internal.filter.Projection;
import dev.pleach.docdb.internal.filter.SortReader;
import dev.pleach.docdb.internal.mapping.JsonReader;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.PathValues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses aggregation stages from their document or JSON form. */
public final class StageParser {
  private static final String STAGES =
      "$match $group $lookup $unwind $sort $skip $limit $project $count $addFields $set $unset"
          + " $replaceRoot $replaceWith $facet $bucket $bucketAuto $sortByCount $unionWith $sample"
          + " $graphLookup $setWindowFields $densify $fill";

  private StageParser() {}

  public static List<Stage> read(JsonReader reader) throws IOException {
    require(reader.isArray());
    List<Stage> stages = new ArrayList<>();
    while (reader.next()) {
      require(reader.isObject());
      require(reader.next());
      String name = reader.name();
      boolean isObject = reader.next() && reader.isObject();
      stages.add(
          isObject && name.equals("$sort")
              ? Stage.sort(
                  ApiBridge.newSort(requirePaths(ApiBridge.order(SortReader.read(reader)))))
              : Stage.parse(ApiBridge.mergedDocument(Fields.of(name, reader.value(0)))));
      require(!reader.next());
    }
    return List.copyOf(stages);
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new InvalidJsonException(
          "stages must be a JSON array of objects with one field each, such as"
              + " [{\"$count\": \"all\"}]");
    }
  }

  /** Returns the definition of a stage. The operand is validated when the definition is bound. */
  public static StageDefinition parse(Value stage) {
    Operand source = operandOf(stage);
    if (!source.subject().equals("$facet")) {
      return new StageDefinition(stage, (one, context) -> bind(operandOf(one), context));
    }
    Map<String, List<StageDefinition>> facets = new LinkedHashMap<>();
    Fields.names(source.map()).forEach(name -> facets.put(name, pipeline(source.get(name))));
    return StageDefinition.facet(facets);
  }

  private static Operand operandOf(Value stage) {
    return new Operand("a stage", stage).onlyField("exactly one field, one of " + STAGES);
  }

  private static List<StageExecutor> bind(Operand source, QueryContext context) {
    ExpressionParser parser = new ExpressionParser(context);
    return switch (source.subject()) {
      case "$count" -> count(source.text(), parser);
      case "$sortByCount" ->
          List.of(
              GroupStage.of(
                  parser.parse(requireComputed(source)),
                  Fields.of("count", GroupStage.COUNT),
                  parser),
              StageExecutor.Sorting.of(ApiBridge.order(Sort.descending("count")), context));
      case "$fill" -> WindowStage.fill(source, parser);
      default -> List.of(named(source.subject(), bind(source, parser)));
    };
  }

  /** Adds the name of a stage to the memory failures of the fields that the stage computes. */
  private static StageExecutor named(String name, StageExecutor stage) {
    if (!(stage instanceof StageExecutor.Transform transform)) {
      return stage;
    }
    return new StageExecutor.Transform(
        row -> {
          try {
            return transform.function().apply(row);
          } catch (QueryMemoryException e) {
            throw new QueryMemoryException(
                "in the stage " + name + ": " + e.getMessage(), e.isRetryable());
          }
        },
        transform.omitsOtherFields());
  }

  private static StageExecutor bind(Operand source, ExpressionParser parser) {
    QueryContext context = parser.context();
    return switch (source.subject()) {
      case "$match" -> new StageExecutor.Match(ApiBridge.parseFilter(source.map(), context));
      case "$group" -> GroupStage.parse(source, parser);
      case "$bucket" -> BucketStages.bucket(source, parser);
      case "$bucketAuto" -> BucketStages.bucketAuto(source, parser);
      case "$lookup" -> new LookupStage(source, pipeline(source.get("pipeline")), context);
      case "$graphLookup" -> new GraphLookupStage(source, context);
      case "$unionWith" ->
          new StageExecutor.Union(
              (source.value() instanceof Value.Text
                      ? source
                      : source.options("coll pipeline?").get("coll"))
                  .text(),
              Pipeline.bind(pipeline(source.get("pipeline")), context));

      case "$unwind" -> UnwindStage.parse(source);
      case "$sort" ->
          StageExecutor.Sorting.of(requirePaths(SortOrder.parse(source.value())), context);
      case "$skip" -> new StageExecutor.Range(source.atLeast(0), Long.MAX_VALUE);
      case "$limit" -> new StageExecutor.Range(0, source.atLeast(1));
      case "$sample" ->
          new StageExecutor.Sample(source.options("size").get("size").atLeast(1), context);
      case "$project" -> project(Projection.parseStage(source), context);
      case "$unset" ->
          project(
              Projection.ALL.without(
                  source.oneOrMany().stream().map(Operand::text).toArray(String[]::new)),
              context);
      case "$addFields", "$set" ->
          new StageExecutor.Transform(FieldTree.addFields(source, context), false);
      case "$replaceRoot" -> replaceRoot(source.options("newRoot").get("newRoot"), parser);
      case "$replaceWith" -> replaceRoot(source, parser);
      case "$setWindowFields" -> new WindowStage(source, parser);
      case "$densify" -> new DensifyStage(source, context);
      default ->
          throw new InvalidQueryException(
              "unknown stage " + source.subject() + "; expected one of " + STAGES);
    };
  }

  private static List<StageDefinition> pipeline(Operand stages) {
    return stages.isPresent()
        ? stages.list().stream().map(stage -> parse(stage.value())).toList()
        : List.of();
  }

  /** Rejects a constant, which is usually a path without its $. */
  static Operand requireComputed(Operand expression) {
    if (!PathValues.isObject(expression.value())
        && !(expression.value() instanceof Value.Text text && text.value().startsWith("$"))) {
      throw expression.invalid("a path that begins with $, or an operator");
    }
    return expression;
  }

  private static SortOrder requirePaths(SortOrder order) {
    if (order.isById()) {
      throw new InvalidQueryException("$sort takes at least one path, such as {\"age\": -1}");
    }
    return order;
  }

  private static List<StageExecutor> count(String field, ExpressionParser parser) {
    return List.of(
        GroupStage.of(_ -> Value.NULL, Fields.of(field, GroupStage.COUNT), parser),
        new StageExecutor.Transform(
            row -> Row.of(Fields.of(field, Fields.get(row.value(), field))), true));
  }

  private static StageExecutor project(Projection projection, QueryContext context) {
    return new StageExecutor.Transform(
        projection.bind(context, Condition.ALWAYS), projection.isInclusion());
  }

  private static StageExecutor replaceRoot(Operand source, ExpressionParser parser) {
    Evaluator expression = parser.parse(source);
    return new StageExecutor.Transform(
        row -> {
          Evaluation evaluation = new Evaluation(parser.context(), row);
          Value root = expression.evaluate(evaluation);
          if (!PathValues.isObject(root)) {
            throw evaluation.invalid(source.subject(), "a map", root);
          }
          evaluation.retainOutput(0);
          return row.with(root);
        },
        true);
  }
}
